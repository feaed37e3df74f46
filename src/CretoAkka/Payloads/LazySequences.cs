using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Enumerates each lazy sequence of a message only once, because a second pass may give other elements. While a message
/// is checked, written and compared with its copy, this object keeps the elements for the present thread.
/// </summary>
internal readonly struct LazySequences : IDisposable
{
    [ThreadStatic]
    private static Dictionary<object, IEnumerable>? _taken;

    [ThreadStatic]
    private static int _maxBytes;

    // A getter of the message may send another message.
    private readonly (Dictionary<object, IEnumerable>? Taken, int MaxBytes) _outer;

    /// <summary>Begins to write a message of at most a size.</summary>
    public LazySequences(int maxBytes) => (_outer, _taken, _maxBytes) = ((_taken, _maxBytes), null, maxBytes);

    /// <summary>Whether a sequence of the present message has been enumerated.</summary>
    public static bool HasTaken => _taken is not null;

    /// <summary>Returns the elements of a sequence.</summary>
    /// <exception cref="InternalBufferOverflowException">They cannot fit into the message.</exception>
    public static IEnumerable<T> Take<T>(IEnumerable<T> sequence)
    {
        if (sequence is IReadOnlyCollection<T> || _maxBytes == 0)
            return sequence;
        if (!(_taken ??= new(ReferenceEqualityComparer.Instance)).TryGetValue(sequence, out var elements))
        {
            var maxCount = _maxBytes / "0,".Length;
            var list = sequence.Take(maxCount + 1).ToList();
            _taken[sequence] = elements = list.Count <= maxCount ? list : throw new InternalBufferOverflowException();
        }
        return elements as IEnumerable<T> ?? elements.Cast<T>();
    }

    /// <summary>Returns the elements that <see cref="Take"/> has found, or else the sequence itself.</summary>
    public static IEnumerable Taken(IEnumerable sequence) => _taken?.GetValueOrDefault(sequence) ?? sequence;

    public void Dispose() => (_taken, _maxBytes) = _outer;
}

/// <summary>Writes an <see cref="IEnumerable{T}"/> with the elements from <see cref="LazySequences"/>.</summary>
internal sealed class SequenceConverters : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsConstructedGenericType && typeToConvert.GetGenericTypeDefinition() == typeof(IEnumerable<>);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert.GenericTypeArguments))!;

    private sealed class Of<T> : JsonConverter<IEnumerable<T>>
    {
        public override IEnumerable<T>? Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<List<T>>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, IEnumerable<T> value, JsonSerializerOptions options)
        {
            var elements = LazySequences.Take(value);
            JsonSerializer.Serialize(writer, elements as IReadOnlyCollection<T> ?? [.. elements], options);
        }
    }
}
