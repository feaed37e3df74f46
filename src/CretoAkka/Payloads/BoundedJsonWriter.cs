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

    // The room for the JSON that follows a large array.
    private const int TailBytes = 512;

    [ThreadStatic]
    private static BoundedJsonWriter? _idle;

    [ThreadStatic]
    private static BoundedJsonWriter? _current;

    private readonly Utf8JsonWriter _json;
    private readonly byte[] _own = new byte[MinBuffer]; // Most messages need no other buffer.
    private byte[] _buffer;
    private bool _isRented;
    private int _written;
    private int _maxBytes;

    private BoundedJsonWriter(JsonSerializerOptions options)
    {
        _buffer = _own;
        _json = new(this, new() { Encoder = options.Encoder, MaxDepth = options.MaxDepth, SkipValidation = true });
    }

    /// <summary>Returns the JSON of a message. It may still be somewhat larger than the limit.</summary>
    /// <exception cref="InternalBufferOverflowException">The message is larger than the limit.</exception>
    public static ReadOnlyMemory<byte> Write(object message, JsonTypeInfo type, int maxBytes)
    {
        var (writer, outer) = (_idle ?? new(type.Options), _current); // A getter may send another message.
        (_idle, _current, writer._maxBytes) = (null, writer, maxBytes);
        try
        {
            JsonSerializer.Serialize(writer._json, message, type);
            var written = writer._buffer.AsMemory(0, writer._written);
            return writer._isRented || writer._buffer == writer._own ? written.ToArray() : written;
        }
        finally
        {
            writer._json.Reset();
            writer.Replace(writer._own, isRented: false);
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
        if (_written + (long)bytes.Length > _maxBytes)
            throw new InternalBufferOverflowException();
        // Most large messages are one array with a few fields. It goes straight into the buffer that is returned.
        if (bytes.Length >= MinBuffer && _written < MinBuffer)
            MoveTo(GC.AllocateUninitializedArray<byte>(_written + bytes.Length + TailBytes), isRented: false);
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
            MoveTo(ArrayPool<byte>.Shared.Rent(Math.Max(MinBuffer, checked(_written + sizeHint + 1))), isRented: true);
        return _buffer.AsMemory(_written);
    }

    private void MoveTo(byte[] larger, bool isRented)
    {
        _buffer.AsSpan(0, _written).CopyTo(larger);
        Replace(larger, isRented);
    }

    private void Replace(byte[] buffer, bool isRented)
    {
        if (_isRented)
        {
            _buffer.AsSpan(0, _written).Clear();
            ArrayPool<byte>.Shared.Return(_buffer);
        }
        (_buffer, _isRented) = (buffer, isRented);
    }
}
