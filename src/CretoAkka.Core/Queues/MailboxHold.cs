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

    /// <summary>Whether messages are held back. Turning it off clears <see cref="TakenAlong"/>.</summary>
    public bool IsOn
    {
        readonly get;
        set => (field, TakenAlong) = (value, value ? TakenAlong : default);
    }

    /// <summary>The messages that would still be held back, if no later message had taken them along.</summary>
    public (int Messages, long Bytes) TakenAlong { readonly get; private set; }

    /// <summary>Whether the latest message of the class is held back, if it still waits.</summary>
    public readonly bool HoldsLast => IsOn && _last > _lastUnheld;

    public readonly bool Holds<TItem>(Pending<TItem> message) => IsOn && message.Position > _lastUnheld;

    public void OnAccepted<TItem>(Pending<TItem> message)
    {
        _last = message.Sequence;
        if (!GainsByWaiting(message))
            _lastUnheld = message.Sequence;
    }

    /// <summary>Lets the messages that are held now leave, as if a later message took them along.</summary>
    public void Release() => _lastUnheld = _last;

    public void OnSent<TItem>(Pending<TItem> message)
    {
        if (IsOn && GainsByWaiting(message))
            TakenAlong = (TakenAlong.Messages + 1, TakenAlong.Bytes + message.Bytes);
    }

    private static bool GainsByWaiting<TItem>(Pending<TItem> message) =>
        !message.IsSimple && message.Label is { Reply: ReplyKind.None } and ({ Key: not null } or { IsReserved: true });
}
