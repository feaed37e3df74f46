namespace CretoAkka.Core.Mailboxes;

/// <summary>Estimates which of one peer's messages are still in a mailbox. Not thread-safe.</summary>
/// <remarks>
/// A mailbox usually says only how many messages wait, and how many its actor has taken. The estimate therefore assumes
/// an order. If the mailbox counts the peer's messages, those counters are used instead.
/// </remarks>
/// <param name="isServedFirst">
/// False assumes the order of arrival. True assumes that the peer's messages pass all others, which gives the least
/// that can be waiting in any mailbox.
/// </param>
internal sealed class MailboxShare(bool isServedFirst = false)
{
    // A batch has left the mailbox once _left reaches its Position.
    private readonly Queue<(long Position, int Messages, long Bytes, TimeSpan At)> _batches = [];
    private long _left;
    private long _lastPosition;
    private int? _taken;

    public int Messages { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>When the oldest waiting message was added. Null if none waits.</summary>
    public TimeSpan? OldestAt => _batches.TryPeek(out var oldest) ? oldest.At : null;

    /// <summary>Takes a new reading, and returns how many of the peer's bytes have left since the last one.</summary>
    /// <param name="reading">The mailbox's current counters.</param>
    /// <param name="added">The messages that the peer has added since the last reading.</param>
    /// <param name="now">The current monotonic time.</param>
    public long Update(MailboxReading reading, (int Messages, long Bytes) added, TimeSpan now)
    {
        var first = Math.Max(_lastPosition, _left) + added.Messages; // The position if nothing else is ahead.
        var (taken, waiting) = reading.OfPeer ?? (reading.Taken, reading.Waiting);
        _left += (taken - (_taken ?? taken)) & int.MaxValue;
        _lastPosition = Math.Min(_left + waiting, isServedFirst ? first : long.MaxValue);
        _taken = taken;
        if (added.Messages > 0)
        {
            _batches.Enqueue((_lastPosition, added.Messages, added.Bytes, now));
            (Messages, Bytes) = (Messages + added.Messages, Bytes + added.Bytes);
        }
        var before = Bytes;
        while (_batches.TryPeek(out var oldest) && (oldest.Position <= _left || waiting == 0))
        {
            _batches.Dequeue();
            (Messages, Bytes) = (Messages - oldest.Messages, Bytes - oldest.Bytes);
        }
        return before - Bytes;
    }
}

/// <summary>A snapshot of a mailbox's counters.</summary>
/// <param name="Taken">
/// The number of messages that the actor has dequeued. It wraps around to 0 after <see cref="int.MaxValue"/>.
/// </param>
/// <param name="Waiting">The number of messages in the mailbox.</param>
/// <param name="OfPeer">The same counters for one peer's messages. Null unless the mailbox has them.</param>
internal readonly record struct MailboxReading(int Taken, int Waiting, (int Taken, int Waiting)? OfPeer = null);
