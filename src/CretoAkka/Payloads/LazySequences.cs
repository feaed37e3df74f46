using System.Collections;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// What the present thread knows about the lazy sequences of the message that it writes. Such a sequence may be
/// enumerated only once, because a second pass may give other elements.
/// </summary>
internal readonly struct LazySequences : IDisposable
{
    [ThreadStatic]
    private static State _state;

    private readonly State _outer; // A getter of the message may send another message.

    /// <summary>Begins to write a message of at most a size.</summary>
    public LazySequences(int maxBytes) => (_outer, _state) = (_state, new() { MaxBytes = maxBytes });

    /// <summary>The number of sequences that have been enumerated.</summary>
    public static int Used => _state.Used;

    /// <summary>Whether the elements must be read back, as their message must.</summary>
    public static bool NeedReadBack { get => _state.NeedReadBack; set => _state.NeedReadBack = value; }

    /// <summary>Returns whether a sequence may compute its elements while it is enumerated.</summary>
    public static bool IsLazy<T>(IEnumerable<T> sequence) => sequence is not (IReadOnlyCollection<T> or ICollection<T>);

    /// <summary>Judges the copy of a lazy sequence, which may be used up. Null if both can be compared.</summary>
    public static bool? HasArrived(object sent, object copy)
    {
        if (Used == 0 || !IsLazy(sent.GetType()))
            return null;
        // If it was written, the copy is a list that was read, or a query that a getter makes of such a list.
        return _state.Copies?.Contains(copy) == true || IsLazy(copy.GetType());
    }

    /// <summary>Returns whether a sequence is lazy and was not written, so that its copy may be any other.</summary>
    public static bool IsLeftBehind(object? sent, object? copy) =>
        Used > 0 && sent is IEnumerable and not string && sent != copy && IsLazy(sent.GetType())
        && !(copy is not null && _state.Copies?.Contains(copy) == true);

    /// <summary>Records a sequence that was read, if this thread is checking what it has written.</summary>
    public static void OnRead(object? copy)
    {
        if (Used > 0 && copy is not null)
            (_state.Copies ??= new(ReferenceEqualityComparer.Instance)).Add(copy);
    }

    /// <summary>Keeps the reason why a message was not written, if a second attempt could not find it again.</summary>
    public static void KeepFailure(Exception failure) => _state.Failure = Used > 0 ? failure : null;

    /// <summary>Throws the failure that was kept, once.</summary>
    public static void ThrowFailure()
    {
        (var failure, _state.Failure) = (_state.Failure, null);
        if (failure is not null)
            ExceptionDispatchInfo.Throw(failure);
    }

    /// <summary>Checks and writes each element as it comes, because a sequence may use one buffer for all.</summary>
    public static void Write<T>(Utf8JsonWriter writer, IEnumerable<T> sequence, MessageShape element)
    {
        var (outerDepth, maxBytes) = (_state.Depth, _state.MaxBytes > 0 ? _state.MaxBytes : int.MaxValue);
        writer.WriteStartArray();
        (_state.Used, _state.Depth) = (_state.Used + 1, outerDepth + writer.CurrentDepth);
        try
        {
            if (_state.Depth > MessageJson.MaxDepth)
                throw new JsonException("Its sequences are nested too deeply.");
            foreach (var one in sequence)
            {
                writer.WriteRawValue(one is null ? "null"u8 : MessageJson.Write(one, element, maxBytes).Span, true);
                if (writer.BytesCommitted + writer.BytesPending > maxBytes)
                    throw new InternalBufferOverflowException();
            }
        }
        finally
        {
            _state.Depth = outerDepth;
        }
        writer.WriteEndArray();
    }

    public void Dispose() => _state = _outer;

    private static bool IsLazy(Type sequence) => !Array.Exists(
        sequence.GetInterfaces(),
        one => one.IsGenericType && one.GetGenericTypeDefinition() is var open
            && (open == typeof(IReadOnlyCollection<>) || open == typeof(ICollection<>)));

    private record struct State(
        int MaxBytes, int Used, int Depth, bool NeedReadBack, Exception? Failure, HashSet<object>? Copies);
}

/// <summary>Writes an <see cref="IEnumerable{T}"/>, which may be lazy.</summary>
internal sealed class SequenceConverters : JsonConverterFactory
{
    public static bool Handle(Type type) =>
        type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);

    public override bool CanConvert(Type typeToConvert) => Handle(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert.GenericTypeArguments))!;

    private sealed class Of<T> : JsonConverter<IEnumerable<T>>
    {
        private readonly Action<object>? _check = MemberCheck.OfValue(typeof(T));

        public override IEnumerable<T>? Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var list = JsonSerializer.Deserialize<List<T>>(ref reader, options);
            LazySequences.OnRead(list);
            return list;
        }

        public override void Write(Utf8JsonWriter writer, IEnumerable<T> value, JsonSerializerOptions options)
        {
            if (LazySequences.IsLazy(value))
                LazySequences.Write(writer, value, ShapeOf(options.GetTypeInfo<T>()));
            else
                JsonSerializer.Serialize(writer, value as IReadOnlyCollection<T> ?? [.. value], options);
        }

        private MessageShape ShapeOf(JsonTypeInfo element) =>
            new("", element, Obstacles.None, LazySequences.NeedReadBack) { Check = _check };
    }
}
