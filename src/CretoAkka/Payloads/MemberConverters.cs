using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>Writes a <see cref="PeerId"/> as its name.</summary>
internal sealed class PeerIdConverter : JsonConverter<PeerId>
{
    public override PeerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString() is { Length: > 0 } name ? new PeerId(name) : default;

    public override void Write(Utf8JsonWriter writer, PeerId value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);

    public override PeerId ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, PeerId value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.Value);
}

/// <summary>
/// Writes a <see cref="BigInteger"/> as its bytes in Base64. Parsing decimal digits takes more than linear time, so a
/// peer could stall this node with a very long number.
/// </summary>
internal sealed class BigIntegerConverter : JsonConverter<BigInteger>
{
    public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetBytesFromBase64());

    public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WriteBase64StringValue(value.ToByteArray());

    public override BigInteger ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(Convert.FromBase64String(reader.GetString()!));

    public override void WriteAsPropertyName(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
        writer.WritePropertyName(Convert.ToBase64String(value.ToByteArray()));
}

/// <summary>
/// Writes a <see cref="Uri"/> as its original text. That text does not say how it was parsed: "/data" may be a file, or
/// relative. A value that the receiver would parse differently is refused.
/// </summary>
internal sealed class UriConverter : JsonConverter<Uri>
{
    public override Uri Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString()) ?? throw new JsonException();

    public override void Write(Utf8JsonWriter writer, Uri value, JsonSerializerOptions options)
    {
        // Uri.Equals is true for two values of the same string object, even if only one of them is absolute.
        if (Parse(value.OriginalString) is not { } copy || copy.IsAbsoluteUri != value.IsAbsoluteUri || copy != value)
            throw new ObstacleException(
                new Flaw("it has a Uri that would arrive changed", "use a string instead") { DefeatsAkka = true });
        writer.WriteStringValue(value.OriginalString);
    }

    private static Uri? Parse(string? text) =>
        Uri.TryCreate(text, UriKind.RelativeOrAbsolute, out var uri) ? uri : null;
}

/// <summary>Writes a type that has only one instance as an empty object.</summary>
internal sealed class SingletonConverter<T>(T instance) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.StartObject && reader.TrySkip() ? instance : throw new JsonException();

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WriteEndObject();
    }
}

/// <summary>Writes a native integer as a number. A node with smaller integers refuses one that does not fit.</summary>
internal sealed class NativeIntegerConverter<T> : JsonConverter<T>
    where T : IBinaryInteger<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TryGetInt64(out var signed) ? T.CreateChecked(signed) : T.CreateChecked(reader.GetUInt64());

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(decimal.CreateChecked(value));
}

/// <summary>
/// Writes a member of an abstract type as <c>{"Name.Of.Subtype": {...}}</c>. The reader looks the name up only in the
/// <see cref="MessageTable"/>, so a peer cannot name any other type.
/// </summary>
internal sealed class SubtypeConverters(MessageJson json) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => MemberTypes.HasSubtypes(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert), json)!;

    private sealed class Of<T>(MessageJson json) : JsonConverter<T>
    {
        private static string Name => TypeNames.Of(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartObject
                || !reader.Read()
                || reader.TokenType != JsonTokenType.PropertyName)
                throw new JsonException($"It does not say which {Name} it has.");
            var name = reader.GetString()!;
            var shape = ShapeOf(json.Table.Find(name) ?? throw new JsonException(
                $"It has a {name}, which this node does not know. Add it with RegisterMessage."));
            reader.Read();
            return JsonSerializer.Deserialize(ref reader, shape.Json!) is T value
                && reader.Read()
                && reader.TokenType == JsonTokenType.EndObject
                    ? value
                    : throw new JsonException($"It does not have exactly one {Name} there.");
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            var shape = ShapeOf(value!.GetType());
            writer.WriteStartObject();
            writer.WritePropertyName(shape.Name);
            JsonSerializer.Serialize(writer, value, shape.Json!);
            writer.WriteEndObject();
        }

        private MessageShape ShapeOf(Type type)
        {
            if (!type.IsAssignableTo(typeof(T)) || !MessageTable.IsSubtype(type))
                throw new ObstacleException(new Flaw($"it has a {TypeNames.Of(type)} in place of a {Name}"));
            var shape = json.Inspect(type);
            return shape.Obstacles.IsEmpty ? shape : throw new ObstacleException(shape.Obstacles);
        }
    }
}
