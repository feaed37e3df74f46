namespace CretoAkka.Core.Queues;

/// <summary>
/// Counts what happened to every message that a queue accepted. Immutable. Ledgers of several queues can be added.
/// </summary>
public readonly record struct PendingLedger
{
    /// <summary>The number of accepted messages.</summary>
    public long Accepted { get; init; }

    /// <summary>The number of refused messages. They are not included in <see cref="Accepted"/>.</summary>
    public long Refused { get; init; }

    /// <summary>The number of messages that wait.</summary>
    public long Queued { get; init; }

    /// <summary>The number of messages that were dequeued for sending and have no outcome yet.</summary>
    public long InFlight { get; init; }

    /// <summary>The number of messages that were delivered to their target.</summary>
    public long Delivered { get; init; }

    /// <summary>
    /// The number of messages that were dropped because a newer version or a watermark made them obsolete.
    /// </summary>
    public long Superseded { get; init; }

    /// <summary>The number of messages that expired.</summary>
    public long Expired { get; init; }

    /// <summary>The number of messages that a full queue dropped.</summary>
    public long Overflowed { get; init; }

    /// <summary>The number of messages that were forwarded to another peer.</summary>
    public long Forwarded { get; init; }

    /// <summary>The number of messages that used up their retries, or that the peer could not deliver.</summary>
    public long Exhausted { get; init; }

    /// <summary>The number of messages that ended because their peer was removed.</summary>
    public long Removed { get; init; }

    /// <summary>The number of messages that ended because the system shut down.</summary>
    public long ShutDown { get; init; }

    /// <summary>The number of messages that have not ended.</summary>
    public long Pending => Queued + InFlight;

    /// <summary>The number of messages that have ended.</summary>
    public long Ended =>
        Delivered + Superseded + Expired + Overflowed + Forwarded + Exhausted + Removed + ShutDown;

    /// <summary>
    /// Whether <see cref="Accepted"/> equals <see cref="Pending"/> plus <see cref="Ended"/>. This invariant always
    /// holds for the ledger of a queue; the property lets tests assert it.
    /// </summary>
    public bool Balances => Accepted == Pending + Ended;

    /// <summary>The number of messages that ended with one outcome.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="outcome"/> is not a defined value.</exception>
    public long this[PendingOutcome outcome] => outcome switch
    {
        PendingOutcome.Delivered => Delivered,
        PendingOutcome.Superseded => Superseded,
        PendingOutcome.Expired => Expired,
        PendingOutcome.Overflowed => Overflowed,
        PendingOutcome.Forwarded => Forwarded,
        PendingOutcome.Exhausted => Exhausted,
        PendingOutcome.Removed => Removed,
        PendingOutcome.ShutDown => ShutDown,
        _ => throw new ArgumentOutOfRangeException(nameof(outcome), outcome, "not a way to end"),
    };

    /// <summary>Adds the numbers of two ledgers.</summary>
    /// <param name="left">The first ledger.</param>
    /// <param name="right">The second ledger.</param>
    public static PendingLedger operator +(PendingLedger left, PendingLedger right) => Add(left, right);

    /// <summary>Adds the numbers of two ledgers.</summary>
    /// <param name="left">The first ledger.</param>
    /// <param name="right">The second ledger.</param>
    public static PendingLedger Add(PendingLedger left, PendingLedger right) => new()
    {
        Accepted = left.Accepted + right.Accepted,
        Refused = left.Refused + right.Refused,
        Queued = left.Queued + right.Queued,
        InFlight = left.InFlight + right.InFlight,
        Delivered = left.Delivered + right.Delivered,
        Superseded = left.Superseded + right.Superseded,
        Expired = left.Expired + right.Expired,
        Overflowed = left.Overflowed + right.Overflowed,
        Forwarded = left.Forwarded + right.Forwarded,
        Exhausted = left.Exhausted + right.Exhausted,
        Removed = left.Removed + right.Removed,
        ShutDown = left.ShutDown + right.ShutDown,
    };

    internal PendingLedger Count(PendingOutcome outcome) => outcome switch
    {
        PendingOutcome.Delivered => this with { Delivered = Delivered + 1 },
        PendingOutcome.Superseded => this with { Superseded = Superseded + 1 },
        PendingOutcome.Expired => this with { Expired = Expired + 1 },
        PendingOutcome.Overflowed => this with { Overflowed = Overflowed + 1 },
        PendingOutcome.Forwarded => this with { Forwarded = Forwarded + 1 },
        PendingOutcome.Exhausted => this with { Exhausted = Exhausted + 1 },
        PendingOutcome.Removed => this with { Removed = Removed + 1 },
        PendingOutcome.ShutDown => this with { ShutDown = ShutDown + 1 },
        _ => throw new ArgumentOutOfRangeException(nameof(outcome), outcome, "not a way to end"),
    };
}

/// <summary>How an accepted message ended. Each message ends exactly once.</summary>
public enum PendingOutcome
{
    /// <summary>The message was delivered to its target.</summary>
    Delivered,

    /// <summary>A newer version replaced the message, or the watermark of its lane reached its instance.</summary>
    Superseded,

    /// <summary>The message exceeded the queue's maximum age or its own expiry time.</summary>
    Expired,

    /// <summary>The message was dropped to make room in a full queue.</summary>
    Overflowed,

    /// <summary>The message was forwarded to another peer.</summary>
    Forwarded,

    /// <summary>The message used up its retries, or the peer could not deliver it.</summary>
    Exhausted,

    /// <summary>The message's peer was removed.</summary>
    Removed,

    /// <summary>The system shut down.</summary>
    ShutDown,
}
