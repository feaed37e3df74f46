using CretoAkka.Core.Sessions;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// Decides which messages in the frames of one session are delivered, and acknowledges them. Not thread-safe.
/// </summary>
internal abstract class Inbox(NodeContext node, SessionPolicy policy)
{
    // Until when the acknowledgement waits for a frame that the peer has announced; null: it does not wait.
    private TimeSpan? _heldUntil;

    /// <summary>When the next acknowledgement must leave; null if there is nothing to acknowledge.</summary>
    public TimeSpan? AckDueAt => _heldUntil ?? ReceiverDueAt;

    /// <summary>
    /// The number of the next delivery. The next session goes on from it, so that a late confirmation cannot confirm
    /// one of its messages.
    /// </summary>
    public abstract long NextDelivery { get; }

    /// <summary>Whether the target confirms each message.</summary>
    protected bool NeedsConfirmation { get; } = node.Settings.Session.AcknowledgeProcessed;

    protected abstract TimeSpan? ReceiverDueAt { get; }

    /// <summary>Returns whether a frame has the form of this session's wire version.</summary>
    public abstract bool CanRead(Frame frame);

    /// <summary>Handles a frame.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="dispatcher">Gives messages to their target.</param>
    /// <param name="timeout">How long messages wait for a target that does not exist.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether the frame had a message that was new.</returns>
    public bool Deliver(Frame frame, TargetDispatcher dispatcher, TimeSpan timeout, TimeSpan now)
    {
        var mayWait = frame is { IsFollowed: true, Marker: 0, IsBulk: false } && !NeedsConfirmation;
        _heldUntil = mayWait ? AckDueAt ?? now + policy.AckWithin : null;
        return OnFrame(frame, dispatcher, timeout, now);
    }

    /// <summary>Handles the confirmation that the target has processed a delivery.</summary>
    public abstract void Confirm(long delivery, TimeSpan now);

    /// <summary>Returns when <see cref="Expire"/> has something to do; null: never.</summary>
    public virtual TimeSpan? NextExpiry(TimeSpan timeout) => null;

    /// <summary>Ends the deliveries that were not confirmed in time, and returns their number.</summary>
    public virtual int Expire(TimeSpan timeout, TimeSpan now) => 0;

    /// <summary>Reads the target's mailbox, if that is due.</summary>
    /// <returns>When it is due again; null: with the next frame.</returns>
    public virtual TimeSpan? CheckMailbox(TimeSpan now) => null;

    /// <summary>Creates an acknowledgement of everything that has arrived, and clears <see cref="AckDueAt"/>.</summary>
    public Acknowledgement CreateAck()
    {
        _heldUntil = null;
        return OnAckDue();
    }

    /// <summary>Frees what the session holds of the node's memory, because it has ended.</summary>
    public virtual void Close()
    {
    }

    protected abstract bool OnFrame(Frame frame, TargetDispatcher dispatcher, TimeSpan timeout, TimeSpan now);

    protected abstract Acknowledgement OnAckDue();
}
