using System.Globalization;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;
using CretoAkka.Payloads;
using CretoAkka.References;

namespace CretoAkka.Sessions;

/// <summary>
/// Reassembles large messages from the chunks of one stream. The chunks of a message have consecutive sequence numbers.
/// An invalid chunk is refused with a status, not an exception, because a malicious peer can send such chunks at will.
/// Not thread-safe.
/// </summary>
internal sealed class ChunkJoiner(NodeContext node)
{
    private Reassembly? _message;
    private (int Serializer, string Manifest) _type = (0, "");
    private long _nextNumber;

    /// <summary>Whether the unfinished message is a reply.</summary>
    public bool IsJoiningReply => _message is not null && RouteEnvelope.IsReply(_type.Serializer, _type.Manifest);

    /// <summary>Adds the next chunk of the stream.</summary>
    /// <param name="payload">The sequence number and the bytes of the chunk.</param>
    /// <param name="chunk">The position of the chunk in its message.</param>
    /// <param name="arrival">Provides the current time, and the dispatcher that reports a refused message.</param>
    /// <param name="whole">The reassembled message if this chunk completes it; otherwise null.</param>
    /// <param name="status">Delivered if the chunk was accepted; otherwise the reason for the refusal.</param>
    /// <returns>
    /// False if the chunk is the first of a message, and this node has no memory free to reassemble that message.
    /// </returns>
    public bool TryAdd(
        in Payload payload, Chunk chunk, in Arrival arrival, out Payload? whole, out DeliveryStatus status)
    {
        (whole, status) = (null, DeliveryStatus.Delivered);
        if (chunk is { Offset: 0, Total: > 0 })
        {
            Release();
            (_type, _nextNumber) = ((payload.Serializer, payload.Manifest), payload.Number);
            var envelope = payload.Serializer == RouteEnvelope.Number ? RouteEnvelope.Characters : 0;
            if (chunk.Total - envelope > node.Codec.MaxMessageBytes - payload.Manifest.Length)
            {
                status = DeliveryStatus.TooLarge;
                arrival.Dispatcher.ReportUnreadable(payload.Manifest, string.Create(
                    CultureInfo.InvariantCulture,
                    $"its {chunk.Total} bytes are more than {PayloadCodec.MessageSizeKey}"));
            }
            else if ((_message = node.Reassemblies.TryBegin(this, chunk.Total, arrival.Now)) is null)
                return false;
        }
        var isNext = payload.Number == _nextNumber;
        _nextNumber = payload.Number + 1;
        if (isNext && _message is null) // The rest of a message that was refused.
            status = status == DeliveryStatus.TooLarge ? status : DeliveryStatus.Unreadable;
        else if (!isNext || !TryAppend(payload, chunk, arrival.Now, out whole))
            status = Refuse(arrival);
        return true;
    }

    /// <summary>
    /// Discards the unfinished message if the stream has already moved past the sequence number of the message's next
    /// chunk. Such a message can never be completed.
    /// </summary>
    public void ReleaseIfPassed(long received)
    {
        if (received >= _nextNumber)
            Release();
    }

    /// <summary>Releases the reassembly memory. Call this method when the session has ended.</summary>
    public void Close()
    {
        Release();
        node.Reassemblies.StopWaiting(this);
    }

    private void Release()
    {
        if (_message is not null)
            node.Reassemblies.Release(_message);
        _message = null;
    }

    private bool TryAppend(in Payload payload, Chunk chunk, TimeSpan now, out Payload? whole)
    {
        whole = null;
        if (chunk.Total != _message!.Total || chunk.Offset != _message.Length
            || payload.Data.Length > chunk.Total - chunk.Offset
            || !node.Reassemblies.TryAppend(_message, payload.Data.Span, now, out var data))
            return false;
        if (data is not null)
        {
            whole = new(payload.Number, _type.Serializer, _type.Manifest, data) { IsUnshared = true };
            _message = null;
        }
        return true;
    }

    private DeliveryStatus Refuse(in Arrival arrival)
    {
        Release();
        arrival.Dispatcher.ReportUnreadable(
            _type.Manifest, "its chunks do not fit together, or took too long while other messages needed the memory");
        return DeliveryStatus.Unreadable;
    }
}
