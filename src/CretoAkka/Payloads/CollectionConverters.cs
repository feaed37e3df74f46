using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Reads sets and dictionaries in a time that a peer's choice of keys cannot stretch. Their JSON is the usual one: an
/// array for a set, and an object for a dictionary.
/// </summary>
internal sealed class CollectionConverters : JsonConverterFactory
{
    /// <summary>
    /// Up to this size, a collection has the default comparer, and so the same order of enumeration as at its sender.
    /// </summary>
    public const int MaxSmallCount = 1024;

    // .NET already hashes strings with a random key.
    public override bool CanConvert(Type typeToConvert) => MemberTypes.KeyOf(typeToConvert) is { } key
        && (MemberTypes.IsSet(typeToConvert)
            ? MemberTypes.IsSetElement(key)
            : MemberTypes.IsKey(key) && (key != typeof(string) || MemberTypes.IsSorted(typeToConvert)));

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var converter = MemberTypes.IsSet(typeToConvert) ? typeof(OfSet<,>) : typeof(OfDictionary<,,>);
        return (JsonConverter)Activator.CreateInstance(
            converter.MakeGenericType([typeToConvert, .. typeToConvert.GenericTypeArguments]))!;
    }

    private static KeyedComparer<T>? ComparerFor<T>(int count) =>
        count > MaxSmallCount && typeof(T) != typeof(string) ? KeyedComparer<T>.Instance : null;

    private static bool Accepts<T>(Type declared) => declared.IsAssignableFrom(typeof(T));

    // The default order of strings depends on the culture, so two keys of the sender can be one key here.
    private static TCollection Whole<TCollection, T>(ICollection<T> read, int count) =>
        read.Count == count ? (TCollection)read : throw new JsonException("It has two keys that are equal.");

    private sealed class OfSet<TSet, T> : JsonConverter<TSet>
        where TSet : IEnumerable<T>
    {
        private readonly bool _isSorted = MemberTypes.IsSorted(typeof(TSet));

        public override TSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var items = JsonSerializer.Deserialize<List<T>>(ref reader, options)!;
            return Whole<TSet, T>(Create(typeToConvert, items), items.Count);
        }

        public override void Write(Utf8JsonWriter writer, TSet value, JsonSerializerOptions options)
        {
            Comparers.Note<T>(value, _isSorted);
            JsonSerializer.Serialize<IEnumerable<T>>(writer, value, options);
        }

        private static ICollection<T> Create(Type type, List<T> items) => type switch
        {
            _ when Accepts<HashSet<T>>(type) => new HashSet<T>(items, ComparerFor<T>(items.Count)),
            _ when Accepts<ImmutableHashSet<T>>(type) => items.ToImmutableHashSet(ComparerFor<T>(items.Count)),
            _ when Accepts<SortedSet<T>>(type) => new SortedSet<T>(items),
            _ => items.ToImmutableSortedSet(),
        };
    }

    private sealed class OfDictionary<TMap, TKey, TValue> : JsonConverter<TMap>
        where TMap : IEnumerable<KeyValuePair<TKey, TValue>>
        where TKey : notnull
    {
        private readonly bool _isSorted = MemberTypes.IsSorted(typeof(TMap));

        public override TMap Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var entries = JsonSerializer.Deserialize<Entries<TKey, TValue>>(ref reader, options)!;
            return Whole<TMap, KeyValuePair<TKey, TValue>>(Create(typeToConvert, entries), entries.Count);
        }

        // The wrapper is no type of this factory, so System.Text.Json writes it itself.
        public override void Write(Utf8JsonWriter writer, TMap value, JsonSerializerOptions options)
        {
            Comparers.Note<TKey>(value, _isSorted);
            var entries = value as IDictionary<TKey, TValue> ?? value.ToDictionary(KeyedComparer<TKey>.Instance);
            JsonSerializer.Serialize(writer, new ReadOnlyDictionary<TKey, TValue>(entries), options);
        }

        private static IDictionary<TKey, TValue> Create(Type type, Entries<TKey, TValue> entries) => type switch
        {
            _ when Accepts<Dictionary<TKey, TValue>>(type) => entries.ToDictionary(ComparerFor<TKey>(entries.Count)),
            _ when Accepts<ImmutableDictionary<TKey, TValue>>(type) =>
                entries.ToImmutableDictionary(ComparerFor<TKey>(entries.Count)),
            _ when Accepts<SortedDictionary<TKey, TValue>>(type) => new SortedDictionary<TKey, TValue>(entries),
            _ when Accepts<SortedList<TKey, TValue>>(type) => new SortedList<TKey, TValue>(entries),
            _ => entries.ToImmutableSortedDictionary(),
        };
    }

    // Holds the entries until their number is known.
    private sealed class Entries<TKey, TValue>() : Dictionary<TKey, TValue>(KeyedComparer<TKey>.Instance)
        where TKey : notnull;
}
