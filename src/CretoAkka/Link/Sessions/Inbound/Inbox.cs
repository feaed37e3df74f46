using Akka.Actor;
using CretoAkka.Core.Sessions;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Decides which messages in the frames of one session are delivered, and acknowledges them. Not thread-safe.
/// </summary>
internal abstract class Inbox(NodeContext node, SessionPolicy policy)
{
    // If the peer has announced that another frame follows, the acknowledgement is delayed until this time, so that it
    // can cover both frames. Null if the acknowledgement is not delayed.
    private TimeSpan? _heldUntil;

    /// <summary>The highest marker of an authenticated frame, by which replays are recognized.</summary>
    public long HighestMarker { get; set; }

    /// <summary>When the next acknowledgement must be sent. Null if there is nothing to acknowledge.</summary>
    public TimeSpan? AckDueAt => _heldUntil ?? ReceiverDueAt;

    /// <summary>
    /// The number of the next delivery. The next session continues from this number, so that a late confirmation from
    /// an old session cannot confirm a message of the new session.
    /// </summary>
    public abstract long NextDelivery { get; }

    /// <summary>Whether the sender looks for acknowledgements in the frames that it receives.</summary>
    public virtual bool AcksMayRide => false;

    /// <summary>Whether the next acknowledgement is the first to answer a marker. False before version 4.</summary>
    public virtual bool OwesAnswer => false;

    /// <summary>Whether the target actor must confirm each message by answering with <c>Processed</c>.</summary>
    protected bool NeedsConfirmation { get; } = node.Settings.Session.AcknowledgeProcessed;

    protected abstract TimeSpan? ReceiverDueAt { get; }

    /// <summary>Returns whether a frame has the form of this session's wire version.</summary>
    public abstract bool CanRead(Frame frame);

    /// <summary>Returns whether a frame has the next message of its stream. False before version 4.</summary>
    public virtual bool Awaits(Frame frame) => false;

    /// <summary>Delivers the new messages of a frame, and schedules their acknowledgement.</summary>
    /// <param name="frame">The frame that was received from the peer.</param>
    /// <param name="dispatcher">Gives messages to their target.</param>
    /// <param name="timeout">How long messages may wait for their target actor to be created.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether the frame contained a new message.</returns>
    public bool Deliver(Frame frame, TargetDispatcher dispatcher, TimeSpan timeout, TimeSpan now)
    {
        var mayWait = frame is { IsFollowed: true, Marker: 0, IsBulk: false } && !NeedsConfirmation;
        _heldUntil = mayWait ? AckDueAt ?? now + policy.AckWithinFor(frame.Position?.Ack ?? default) : null;
        return OnFrame(frame, dispatcher, timeout, now);
    }

    /// <summary>Handles the confirmation that the target has processed a delivery.</summary>
    public abstract void Confirm(long delivery, TimeSpan now);

    /// <summary>Returns when <see cref="Expire"/> must be called next, or null if no delivery can expire.</summary>
    public virtual TimeSpan? NextExpiry(TimeSpan timeout) => null;

    /// <summary>Ends the deliveries that were not confirmed in time, and returns their number.</summary>
    public virtual int Expire(TimeSpan timeout, TimeSpan now) => 0;

    /// <summary>Restarts the timeouts of unconfirmed deliveries, because this process was paused.</summary>
    public virtual void OnLocalPause(TimeSpan now)
    {
    }

    /// <summary>Checks whether the target has stopped, and the backlog in its mailbox if that is due.</summary>
    /// <returns>The time of the next check, or null if no check is needed before the next frame.</returns>
    public virtual TimeSpan? CheckMailbox(TimeSpan now) => null;

    /// <summary>Checks at once whether a stuck target has gone on. If so, an acknowledgement becomes due.</summary>
    public virtual void CheckStuckTarget(TimeSpan now)
    {
    }

    /// <summary>Creates an acknowledgement of everything that has arrived, and clears <see cref="AckDueAt"/>.</summary>
    public Acknowledgement CreateAck(TimeSpan now)
    {
        _heldUntil = null;
        return OnAckDue(now);
    }

    /// <summary>
    /// Releases the memory that the session has reserved. Call this method when the session has ended.
    /// </summary>
    public virtual void Close()
    {
    }

    /// <summary>Offers the session's reserved memory to others, because another process has displaced it.</summary>
    public virtual void OnDisplaced()
    {
    }

    protected abstract bool OnFrame(Frame frame, TargetDispatcher dispatcher, TimeSpan timeout, TimeSpan now);

    protected abstract Acknowledgement OnAckDue(TimeSpan now);
}

/// <summary>The target and the arrival time of the messages in one frame.</summary>
/// <param name="Dispatcher">Delivers the messages to the target.</param>
/// <param name="Target">The target actor. Null if there is no actor at the frame's target path.</param>
/// <param name="Now">The current time.</param>
internal readonly record struct Arrival(TargetDispatcher Dispatcher, IActorRef? Target, TimeSpan Now);
