using System.Globalization;
using System.Numerics;
using System.Text;
using Akka.Serialization;
using Newtonsoft.Json;

namespace CretoAkka.Payloads;

/// <summary>
/// Writes what Akka's JSON serializer writes, but refuses a message with a value that this serializer reads back empty.
/// The declaration of a message would not show such a value in a field of type object.
/// </summary>
internal static class AkkaJsonWriter
{
    /// <summary>Returns whether the serializer loses the values of a type, because it predates the type.</summary>
    public static bool Loses(Type type) => Unions.Contains(type) || type == typeof(BFloat16)
        || type == typeof(Decimal32) || type == typeof(Decimal64) || type == typeof(Decimal128);

    /// <exception cref="LostValueException">The message would lose a value.</exception>
    public static byte[] Write(NewtonSoftJsonSerializer akka, object message)
    {
        var serializer = JsonSerializer.CreateDefault(akka.Settings);
        serializer.Formatting = Formatting.None;
        serializer.Converters.Add(new Guard()); // Last, so that a converter of the application can carry the value.
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        serializer.Serialize(text, message);
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private sealed class Guard : JsonConverter
    {
        public override bool CanConvert(Type objectType) => Loses(objectType);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
            throw new LostValueException(value!.GetType());

        public override object ReadJson(
            JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
            throw new NotSupportedException("The guard only writes.");
    }
}

/// <summary>Akka's JSON serializer would lose a value of a message.</summary>
internal sealed class LostValueException(Type type)
    : NotSupportedException($"Akka's JSON serializer would lose its {TypeNames.Of(type)}.");
