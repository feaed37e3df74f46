using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Writes a union as <c>{"Name.Of.Case": ...}</c>, and an empty one as <c>{}</c>. The reader looks the name up only
/// among the declared cases.
/// </summary>
/// <remarks>System.Text.Json would write the value alone, which loses the case if two have the same fields.</remarks>
internal sealed class UnionConverters(MessageJson json) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => Unions.Contains(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert), json)!;

    private sealed class Of<T>(MessageJson json) : JsonConverter<T>
        where T : struct, IUnion
    {
        // A case of a concrete class would lose the fields of a subclass. So the abstract cases come first, and among
        // them the most derived.
        private readonly Case[] _cases =
        [
            .. from one in Unions.CasesOf(typeof(T))
               orderby !one.Type.IsAbstract, MemberTypes.SupertypesOf(one.Type).Count() descending
               select new Case(one, json),
        ];

        private static string Name => TypeNames.Of(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartObject || !reader.Read())
                throw new JsonException($"It does not say which case of {Name} it has.");
            if (reader.TokenType == JsonTokenType.EndObject)
            {
                CheckMayBeEmpty();
                return default;
            }
            var union = Find(ref reader).Read(ref reader)
                ?? throw new JsonException($"Its {Name} has a case without a value.");
            reader.Read(); // System.Text.Json refuses a converter that ends anywhere but at the end of its object.
            return (T)union;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            writer.WriteStartObject();
            if (value.Value is { } content)
                Find(content.GetType()).Write(writer, content);
            else
                CheckMayBeEmpty();
            writer.WriteEndObject();
        }

        private Case Find(ref Utf8JsonReader reader)
        {
            foreach (var one in _cases)
            {
                if (reader.ValueTextEquals(one.Name))
                    return one;
            }
            throw new JsonException($"It has a {reader.GetString()}, which is not a case of {Name} on this node.");
        }

        private Case Find(Type type) =>
            Array.Find(_cases, one => one.Type == type) ?? _cases.First(one => type.IsAssignableTo(one.Type));

        // A switch over the cases would throw for an empty union.
        private void CheckMayBeEmpty()
        {
            if (!Array.Exists(_cases, one => one.MayBeNull))
                throw new ObstacleException(new Flaw($"it has an empty {Name}", "give that union a value"));
        }
    }

    private sealed class Case(UnionCase declared, MessageJson json)
    {
        public Type Type => declared.Type;

        public string Name { get; } = MessageTable.NameOf(declared.Type);

        public bool MayBeNull { get; } = declared.MayBeNull;

        // Found on first use, because a case may contain its own union.
        private Obstacles Obstacles => field ??= MessageRules.ObstaclesOf(declared, json);

        private Action<object> Check => field ??=
            MemberCheck.Of(Type, new NullabilityInfoContext().Create(declared.Declaration)) ?? (static _ => { });

        public object? Read(ref Utf8JsonReader reader)
        {
            ThrowIfBlocked();
            if (JsonSerializer.Deserialize(ref reader, json.TypeOf(Type)) is not { } value)
                return null;
            Check(value);
            return declared.Create(value);
        }

        public void Write(Utf8JsonWriter writer, object value)
        {
            ThrowIfBlocked();
            Check(value);
            writer.WritePropertyName(Name);
            JsonSerializer.Serialize(writer, value, json.TypeOf(Type));
        }

        private void ThrowIfBlocked()
        {
            if (!Obstacles.IsEmpty)
                throw new ObstacleException(Obstacles);
        }
    }
}
