using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Links.Inbound;

/// <summary>
/// Reassembles large messages from the chunks of one stream. The chunks of a message have consecutive sequence numbers.
/// An invalid chunk is refused with a status, not an exception, because a malicious peer can send such chunks at will.
/// Not thread-safe.
/// </summary>
internal sealed class ChunkJoiner<TPart>(MessageClass of, ReassemblyBudget budget)
    where TPart : struct, IFramePart<TPart>
{
    private Reassembly? _message;
    private TPart? _first; // Without its bytes.
    private ReplyKind _reply;
    private long _nextNumber;

    // The chunk that found its message revoked, until another message has begun. A delayed copy of that chunk must not
    // be accepted, or the messages behind it would arrive under both their old and their new numbers.
    private long? _revokedNumber;

    /// <summary>Whether a message is unfinished.</summary>
    public bool IsJoining => _message is not null;

    /// <summary>Whom the unfinished message answers.</summary>
    public ReplyKind Reply => IsJoining ? _reply : ReplyKind.None;

    /// <summary>Adds the next chunk of the stream.</summary>
    /// <param name="part">The sequence number and the bytes of the chunk.</param>
    /// <param name="chunk">The place of the chunk in its message.</param>
    /// <param name="checks">Limits the size of a message, and reports a refused one.</param>
    /// <param name="arrival">Provides the current time.</param>
    public Joined<TPart> Add(in TPart part, Chunk chunk, IChunkChecks<TPart> checks, in Arrival arrival)
    {
        if (part.Number == _revokedNumber)
            return new() { Deferral = Deferral.Revoked };
        var joined = chunk is { Offset: 0, Total: > 0 } ? Begin(part, chunk.Total, checks, arrival.Now) : default;
        if (joined is { Deferral: Deferral.None, Status: DeliveryStatus.Delivered })
            joined = Continue(part, chunk, checks, arrival);
        if (joined.Deferral == Deferral.None)
            _nextNumber = part.Number + 1;
        return joined;
    }

    /// <summary>Takes back the last chunk of a message that cannot be read yet. The message keeps its memory.</summary>
    public void TakeBack(in TPart chunk)
    {
        _message!.Length -= chunk.Data.Length;
        _nextNumber = chunk.Number;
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

    /// <inheritdoc cref="ReassemblyBudget.OnDisplaced"/>
    public void OnDisplaced()
    {
        if (_message is not null)
            budget.OnDisplaced(_message);
    }

    /// <summary>Releases the reassembly memory. Call this method when the session has ended.</summary>
    public void Close()
    {
        Release();
        budget.StopWaiting(this);
    }

    /// <summary>Releases the memory of the current message.</summary>
    public void Release()
    {
        if (_message is not null)
            budget.Release(_message);
        _message = null;
    }

    private Joined<TPart> Begin(in TPart part, int total, IChunkChecks<TPart> checks, TimeSpan now)
    {
        Release();
        (_first, _reply, _nextNumber) = (part.WithData(default), checks.ReplyKindOf(part), part.Number);
        var isAccepted = checks.AcceptsSize(part, total);
        if (isAccepted && (_message = budget.TryBegin(this, total, now, _revokedNumber is not null)) is null)
            return new() { Deferral = Deferral.NoRoom };
        _revokedNumber = null;
        return new() { Status = isAccepted ? DeliveryStatus.Delivered : DeliveryStatus.TooLarge };
    }

    private Joined<TPart> Continue(in TPart part, Chunk chunk, IChunkChecks<TPart> checks, in Arrival arrival)
    {
        if (part.Number == _nextNumber && _message is null) // The rest of a message that was refused.
            return new() { Status = DeliveryStatus.Unreadable };
        if (part.Number == _nextNumber
            && chunk.Total == _message!.Total
            && chunk.Offset == _message.Length
            && part.Data.Length <= chunk.Total - chunk.Offset)
            return Append(part, checks, arrival);
        Release();
        checks.ReportMisfit(_first ?? part);
        return new() { Status = DeliveryStatus.Unreadable };
    }

    private Joined<TPart> Append(in TPart part, IChunkChecks<TPart> checks, in Arrival arrival)
    {
        var first = _first!.Value;
        try
        {
            if (budget.TryAppend(_message!, part.Data.Span, arrival.Now, out var data))
                return new() { Whole = data is null ? null : first.WithData(data) };
            _revokedNumber = part.Number; // The message's memory has gone to another message.
            return new() { Deferral = Deferral.Revoked };
        }
        catch (OutOfMemoryException) // The buffer could not grow.
        {
            if (checks.WaitsForMemory(first.WithData(part.Data), of, arrival.Timeout))
                return new() { Deferral = Deferral.NoRoom };
            Release();
            return new() { Status = DeliveryStatus.NoMemory };
        }
    }
}

/// <summary>The result of adding a chunk. The default value means that it was added, and more must follow.</summary>
/// <param name="Whole">
/// The message if the chunk has completed it. Follow it with <see cref="ChunkJoiner{TPart}.Release"/> or
/// <see cref="ChunkJoiner{TPart}.TakeBack"/>.
/// </param>
/// <param name="Status">Delivered, or why the chunk was refused.</param>
/// <param name="Deferral">Why the stream must not accept the chunk's sequence number yet, or <c>None</c>.</param>
internal readonly record struct Joined<TPart>(TPart? Whole, DeliveryStatus Status, Deferral Deferral)
    where TPart : struct;
