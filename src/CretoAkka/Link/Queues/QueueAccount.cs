using CretoAkka.Payloads;

namespace CretoAkka.Queues;

/// <summary>One queue's part of the <see cref="QueueBudget"/>. Not thread-safe.</summary>
internal sealed class QueueAccount(QueueBudget budget)
{
    private QueueUsage _reported;
    private TimeSpan? _crowdedSince;

    // The bytes of a broadcast count once: the first queue that gets them adds them, and the last queue that gives them
    // up subtracts them. These are the running corrections, for all queues and for those of closed peers.
    private long _sharedWithAny;
    private long _sharedWithClosed;

    /// <summary>Whether the queue gives way to the queues of closed peers.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>Whether the peer has been cut off for less than <see cref="QueueBudget.ShortPause"/>.</summary>
    public bool IsInShortPause { get; private set; }

    /// <summary>Whether the budget has been crowded for so long that this queue no longer keeps a quarter.</summary>
    public bool HasMadeRoom { get; private set; }

    /// <summary>The bytes of the messages that may be dropped, with their overhead.</summary>
    public long Droppable { get; private set; }

    /// <summary>Whether the queue has messages that may be dropped.</summary>
    public bool HasDroppable => Droppable > 0;

    /// <summary>Whether the queue must drop a message. Call <see cref="Update"/> first.</summary>
    public bool IsExceeded => budget.IsExceededBy(this, _reported.Messages);

    /// <summary>Records that a droppable message has entered or left the queue.</summary>
    public void Share(Outgoing message, bool isWaiting)
    {
        if (message.Holders is not { } holders)
            return;
        _sharedWithAny += Correction(ref holders.All, message, isWaiting);
        if (!IsCutOff)
            _sharedWithClosed += Correction(ref holders.Closed, message, isWaiting);
    }

    /// <summary>Records how long the peer has been cut off, and returns whether to call <see cref="Switch"/>.</summary>
    /// <param name="cutOffFor">Null if the peer is not cut off.</param>
    /// <param name="now">The current time.</param>
    public bool Observe(TimeSpan? cutOffFor, TimeSpan now)
    {
        var givesWay = cutOffFor is not null && !budget.IsFlooded(now);
        _crowdedSince = givesWay && budget.IsCrowded ? _crowdedSince ?? now : null;
        IsInShortPause = cutOffFor < QueueBudget.ShortPause;
        HasMadeRoom = now - _crowdedSince >= QueueBudget.ShortPause;
        return IsCutOff != givesWay;
    }

    /// <summary>Changes <see cref="IsCutOff"/> to its opposite.</summary>
    /// <param name="waiting">The droppable messages in the queue.</param>
    public void Switch(IEnumerable<Outgoing> waiting)
    {
        IsCutOff = !IsCutOff;
        foreach (var message in waiting)
        {
            if (message.Holders is { } holders)
                _sharedWithClosed += Correction(ref holders.Closed, message, isWaiting: !IsCutOff);
        }
    }

    /// <summary>Reports the size of the queue to the budget.</summary>
    /// <param name="footprint">The bytes of all waiting messages, with their overhead.</param>
    /// <param name="reserved">The part of them that belongs to <c>SendAsync</c>.</param>
    /// <param name="messages">The number of messages that may be dropped.</param>
    public void Update(long footprint, long reserved, int messages)
    {
        Droppable = footprint - reserved;
        var usage = new QueueUsage(
            Droppable - _sharedWithAny,
            (IsCutOff ? 0 : Droppable) - _sharedWithClosed,
            reserved,
            Queues: footprint > 0 ? 1 : 0,
            ClosedQueues: HasDroppable && !IsCutOff ? 1 : 0,
            CutOffQueues: HasDroppable && IsCutOff ? 1 : 0,
            messages,
            ClosedMessages: IsCutOff ? 0 : messages);
        if (usage != _reported)
            budget.Change(this, _reported, usage);
        _reported = usage;
    }

    private static long Correction(ref int holders, Outgoing message, bool isWaiting)
    {
        var others = isWaiting ? Interlocked.Increment(ref holders) - 1 : Interlocked.Decrement(ref holders);
        return others == 0 ? 0 : isWaiting ? message.Bytes : -message.Bytes;
    }
}
