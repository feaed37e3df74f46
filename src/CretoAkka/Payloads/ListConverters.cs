using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Reads two lists that System.Text.Json gets wrong: it cannot create a <see cref="ReadOnlyCollection{T}"/>, and it
/// reverses a <see cref="Stack{T}"/>.
/// </summary>
internal sealed class ListConverters : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsConstructedGenericType
        && typeToConvert.GetGenericTypeDefinition() is var list
        && (list == typeof(ReadOnlyCollection<>) || list == typeof(Stack<>));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(
            typeof(Of<,>).MakeGenericType([typeToConvert, .. typeToConvert.GenericTypeArguments]))!;

    private sealed class Of<TList, T> : JsonConverter<TList>
        where TList : class, IReadOnlyCollection<T>
    {
        public override TList? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var items = JsonSerializer.Deserialize<List<T>>(ref reader, options)!;
            return items.AsReadOnly() as TList ?? new Stack<T>(Enumerable.Reverse(items)) as TList;
        }

        public override void Write(Utf8JsonWriter writer, TList value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize<IReadOnlyCollection<T>>(writer, value, options);
    }
}
