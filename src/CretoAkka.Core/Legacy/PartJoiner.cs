using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// Reassembles a large message from its parts. A session receives the parts of only one message at a time.
/// </summary>
/// <remarks>
/// <para>
/// A correct sender sends a part only after the previous part was acknowledged, so the parts arrive in order. But parts
/// come from the network and may be malicious. Therefore no method throws, at most one message of the maximum size is
/// stored, and memory grows with the data that has arrived, not with the announced size.
/// </para>
/// <para>
/// Mutable and not thread-safe.
/// </para>
/// </remarks>
/// <param name="maxBytes">The size of the largest message, in bytes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PartJoiner(int maxBytes)
{
    // The first sequence number of the latest message that was begun or abandoned. Parts of older messages are ignored.
    private long _first;

    // The part that must come next. Null if the message is complete, invalid or abandoned.
    private MessagePart? _next;
    private byte[] _buffer = [];

    /// <summary>The number of bytes received so far for the incomplete message.</summary>
    public int Bytes { get; private set; }

    /// <summary>Adds a part.</summary>
    /// <param name="number">The sequence number of the part.</param>
    /// <param name="part">Which message the part belongs to, and its position in that message.</param>
    /// <param name="data">The bytes of the part.</param>
    /// <param name="message">The whole message if this part completes it; otherwise null.</param>
    /// <returns>
    /// False if the part is not the expected next part or makes the message too large; the incomplete message is then
    /// discarded. Also false for a part of an older message, which is ignored.
    /// </returns>
    public bool TryAdd(long number, MessagePart part, ReadOnlySpan<byte> data, out byte[]? message)
    {
        message = null;
        if (part.First < _first)
            return false; // A late part of an older message does not affect the current message.
        if (part is { Index: 0, Count: >= 2 } && part.First == number && number > _first)
        {
            Abandon(number);
            _next = part;
        }
        if (part != _next || data.Length > maxBytes - Bytes)
        {
            Abandon(part.First);
            return false;
        }
        Append(data, part.IsLast);
        _next = part.Next();
        if (part.IsLast)
        {
            message = _buffer;
            Abandon(part.First);
        }
        return true;
    }

    /// <summary>
    /// Discards the parts of a message that its sender has given up. Further parts of that message or of older messages
    /// are ignored.
    /// </summary>
    /// <param name="first">The sequence number of the first part of the message.</param>
    public void Abandon(long first)
    {
        if (first >= _first)
        {
            _first = first;
            _next = null;
            _buffer = [];
            Bytes = 0;
        }
    }

    private void Append(ReadOnlySpan<byte> data, bool isLast)
    {
        var length = Bytes + data.Length;
        if (isLast)
            Array.Resize(ref _buffer, length);
        else if (length > _buffer.Length)
            Array.Resize(ref _buffer, Math.Min(maxBytes, Math.Max(length, 2 * _buffer.Length)));
        data.CopyTo(_buffer.AsSpan(Bytes));
        Bytes = length;
    }
}

/// <summary>Identifies one part of a large message. All parts of a message have nearly the same size.</summary>
/// <param name="First">The sequence number of the message's first part, which identifies the message.</param>
/// <param name="Index">The position of this part, from 0.</param>
/// <param name="Count">The number of parts of the message. At least 2.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MessagePart(long First, int Index, int Count)
{
    /// <summary>Whether this is the last part.</summary>
    public bool IsLast => Index == Count - 1;

    /// <summary>Returns the part that follows this one.</summary>
    public MessagePart Next() => this with { Index = Index + 1 };

    /// <summary>Returns the bytes of this part.</summary>
    /// <param name="message">The whole message.</param>
    public ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> message) =>
        message[StartOf(Index, message.Length)..StartOf(Index + 1, message.Length)];

    /// <summary>Returns the size of this part in bytes.</summary>
    /// <param name="bytes">The size of the whole message.</param>
    public int SizeIn(int bytes) => StartOf(Index + 1, bytes) - StartOf(Index, bytes);

    private int StartOf(int index, int bytes) => (int)((long)bytes * index / Count);
}
