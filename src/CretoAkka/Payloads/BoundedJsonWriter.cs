using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>Writes a message as JSON, and gives up as soon as it is certain to be too large.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The JSON writer holds nothing but this buffer.")]
internal sealed class BoundedJsonWriter : IBufferWriter<byte>
{
    // The JSON writer asks for three bytes for each character of a text, and for some room beyond it.
    private const int MaxBytesPerCharacter = 3;
    private const int MinBuffer = 16 * 1024;

    [ThreadStatic]
    private static BoundedJsonWriter? _idle;

    [ThreadStatic]
    private static BoundedJsonWriter? _current;

    private readonly Utf8JsonWriter _json;
    private byte[] _buffer = [];
    private int _written;
    private int _maxBytes;

    private BoundedJsonWriter(JsonSerializerOptions options) =>
        _json = new(this, new() { Encoder = options.Encoder, MaxDepth = options.MaxDepth, SkipValidation = true });

    /// <summary>Returns the JSON of a message. It may still be somewhat larger than the limit.</summary>
    /// <exception cref="InternalBufferOverflowException">The message is larger than the limit.</exception>
    public static byte[] Write(object message, JsonTypeInfo type, int maxBytes)
    {
        var (writer, outer) = (_idle ?? new(type.Options), _current);
        (_idle, _current, writer._maxBytes) = (null, writer, maxBytes); // A getter of the message may send another message.
        try
        {
            JsonSerializer.Serialize(writer._json, message, type);
            var written = GC.AllocateUninitializedArray<byte>(writer._written);
            writer._buffer.AsSpan(0, written.Length).CopyTo(written);
            return written;
        }
        finally
        {
            writer._json.Reset();
            writer.Replace([]);
            writer._written = 0;
            (_idle, _current) = (writer, outer);
        }
    }

    /// <summary>Returns the buffer behind a JSON writer, or null if that writer is another one's.</summary>
    public static BoundedJsonWriter? Of(Utf8JsonWriter json) => _current is { } own && own._json == json ? own : null;

    /// <summary>Adds bytes behind the JSON that has been written so far.</summary>
    /// <exception cref="InternalBufferOverflowException">The message is larger than the limit.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        _json.Flush();
        bytes.CopyTo(GetSpan(bytes.Length));
        Advance(bytes.Length);
    }

    public void Advance(int count) => _written += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_written + (long)Math.Max(0, sizeHint - MinBuffer) / MaxBytesPerCharacter > _maxBytes)
            throw new InternalBufferOverflowException();
        if (_buffer.Length - _written <= sizeHint)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(MinBuffer, checked(_written + sizeHint + 1)));
            _buffer.AsSpan(0, _written).CopyTo(larger);
            Replace(larger);
        }
        return _buffer.AsMemory(_written);
    }

    private void Replace(byte[] buffer)
    {
        _buffer.AsSpan(0, _written).Clear();
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = buffer;
    }
}
