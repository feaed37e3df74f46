using CretoAkka.Payloads;

namespace CretoAkka.Queues;

/// <summary>Counts the queued bytes of all peers of a node. Thread-safe.</summary>
/// <remarks>
/// When the total exceeds the limit, only the queues that hold more than an equal share must drop messages. So one
/// peer's backlog never causes losses in a queue that is within its share. The total can temporarily reach twice the
/// limit, because an oversized queue drops messages only when its own actor next checks the limit.
/// </remarks>
internal sealed class QueueBudget(long maxBytes)
{
    private long _bytes;
    private int _queues;

    /// <summary>The number of queued bytes.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>
    /// Returns whether a queue of <paramref name="queue"/> bytes must drop messages: all queues together exceed the
    /// limit, and this queue holds more than an equal share.
    /// </summary>
    public bool IsExceededBy(long queue) =>
        Bytes > maxBytes && queue > maxBytes / Math.Max(1, Volatile.Read(ref _queues));

    /// <summary>
    /// Returns by how many bytes a queue that holds <paramref name="queue"/> bytes may grow before it must drop
    /// messages.
    /// </summary>
    public long RoomFor(long queue) =>
        Math.Max(
            maxBytes - Bytes, (maxBytes / Math.Max(1, Volatile.Read(ref _queues) + (queue == 0 ? 1 : 0))) - queue);

    /// <summary>
    /// Corrects the total so that the bytes of a broadcast count once, however many queues hold the message.
    /// </summary>
    /// <param name="message">A message that enters or leaves one queue.</param>
    /// <param name="isWaiting">True if the message enters the queue, false if it leaves.</param>
    public void Share(Outgoing message, bool isWaiting)
    {
        if (message.Holders is not { } holders)
            return;
        var others = isWaiting
            ? Interlocked.Increment(ref holders.Value) - 1
            : Interlocked.Decrement(ref holders.Value);
        if (others > 0)
            Interlocked.Add(ref _bytes, isWaiting ? -message.Bytes : message.Bytes);
    }

    /// <summary>Updates the total after the size of one queue, in bytes, has changed.</summary>
    public void Change(long before, long after)
    {
        Interlocked.Add(ref _bytes, after - before);
        if (before == 0 && after > 0)
            Interlocked.Increment(ref _queues);
        else if (before > 0 && after == 0)
            Interlocked.Decrement(ref _queues);
    }
}
