namespace CretoAkka.Core.Queues;

/// <summary>
/// Decides which waiting messages of one class are held back while the target's mailbox is full. Not thread-safe.
/// </summary>
/// <remarks>
/// Only two kinds of message gain by waiting at their sender: a message with a key may be replaced by a newer version,
/// and a reserved message slows its sender down. Any other message is safer in the mailbox, which drops nothing. It
/// leaves at once, and takes the earlier messages along so that the order holds.
/// </remarks>
internal struct MailboxHold
{
    // The sequence numbers of the latest message, and of the latest message that is never held back.
    private long _last;
    private long _lastUnheld;
    private TimeSpan _agesCheckedAt;

    /// <summary>Whether messages are held back. Turning it off clears <see cref="ReleasedEarly"/>.</summary>
    public bool IsOn
    {
        readonly get;
        set
        {
            field = value;
            if (!value)
                ReleasedEarly = default;
        }
    }

    /// <summary>The messages that were released early, because a later message had to be sent.</summary>
    public (int Messages, long Bytes) ReleasedEarly { readonly get; private set; }

    /// <summary>Whether the latest message of the class is held back, if it still waits.</summary>
    public readonly bool HoldsLast => IsOn && _last > _lastUnheld;

    public readonly bool Holds<TItem>(Pending<TItem> message) => IsOn && message.Position > _lastUnheld;

    public void OnAccepted<TItem>(Pending<TItem> message)
    {
        _last = message.Sequence;
        if (!GainsByWaiting(message))
            _lastUnheld = message.Sequence;
    }

    /// <summary>Returns whether to check the ages of the waiting messages now. A check visits all of them.</summary>
    public bool TryBeginAgeCheck(TimeSpan maxAge, TimeSpan now)
    {
        if (!HoldsLast || now - _agesCheckedAt < maxAge / 32)
            return false;
        _agesCheckedAt = now;
        return true;
    }

    /// <summary>Lets a message leave before the hold makes it expire. It takes the earlier messages along.</summary>
    public void ReleaseIfOld<TItem>(Pending<TItem> message, TimeSpan age, TimeSpan maxAge)
    {
        if (age >= maxAge * 0.75)
            _lastUnheld = Math.Max(_lastUnheld, message.Position);
    }

    public void OnSent<TItem>(Pending<TItem> message)
    {
        if (IsOn && GainsByWaiting(message))
            ReleasedEarly = (ReleasedEarly.Messages + 1, ReleasedEarly.Bytes + message.Bytes);
    }

    private static bool GainsByWaiting<TItem>(Pending<TItem> message) =>
        !message.IsSimple && message.Label is { Reply: ReplyKind.None } and ({ Key: not null } or { IsReserved: true });
}
