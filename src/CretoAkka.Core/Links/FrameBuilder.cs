using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// Decides which messages of one session go into the next frame, and completes messages when the peer acknowledges
/// them. Not thread-safe.
/// </summary>
internal abstract class FrameBuilder<TItem>(Outbox<TItem> outbox, long incarnation)
{
    /// <summary>Identifies the peer's process.</summary>
    public long Incarnation => incarnation;

    public abstract MarkerSchedule Markers { get; }

    /// <summary>Whether the peer discards a message that arrives before an earlier message of its class.</summary>
    public virtual bool KeepsOrder => false;

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public abstract int Outstanding { get; }

    /// <summary>
    /// Whether any sequence number is unacknowledged, including numbers of messages that were given up.
    /// </summary>
    public virtual bool HasUnacknowledged => Outstanding > 0;

    /// <summary>Whether the peer has received messages that its target has not confirmed.</summary>
    public virtual bool HasUnconfirmed => false;

    /// <summary>Whether a large message is only partly sent.</summary>
    public virtual bool HasPartial => false;

    /// <summary>The total number of bytes that acknowledgements have removed from the send window.</summary>
    public long AcknowledgedBytes { get; protected set; }

    /// <summary>The state of the target actor's mailbox, as the peer last reported it.</summary>
    public virtual MailboxState Mailbox => MailboxState.Normal;

    /// <summary>Whether the peer defers messages, because it has no target or is stopping.</summary>
    public virtual bool LacksTarget => false;

    /// <summary>Whether the window has room for all waiting messages.</summary>
    public abstract bool HasRoomForAll { get; }

    /// <summary>
    /// Whether a waiting message could be sent now, if the rate limit that follows a recovery (<see cref="DrainPace"/>)
    /// is ignored.
    /// </summary>
    public abstract bool CanSendNew { get; }

    /// <summary>
    /// Whether the next rate-limited batch (<see cref="BuildBatch"/>) has a message to send or to drop.
    /// </summary>
    public abstract bool HasBatch { get; }

    /// <summary>
    /// Whether new messages are held back until an acknowledged marker shows which earlier messages were lost.
    /// </summary>
    public bool AwaitsLossReport { get; protected set; }

    /// <summary>When to call <see cref="UpdateProbes"/> again, or null if only events can change anything.</summary>
    public virtual TimeSpan? NextDue => null;

    /// <summary>What the acknowledgements have shown so far. Empty before wire version 4.</summary>
    public virtual LinkProgress Progress => default;

    protected Outbox<TItem> Outbox => outbox;

    protected OutboundQueue<TItem> Queue => outbox.Queue;

    protected SessionPolicy Policy => outbox.Circuit.Policy.Session;

    protected bool IsClosed => outbox.Circuit.IsClosed;

    /// <summary>
    /// The maximum number of messages in a frame. While the circuit is not closed, a frame is also limited to the
    /// number of messages that the receiver covers with one acknowledgement.
    /// </summary>
    protected int MaxFrameMessages => IsClosed ? Policy.FrameMessages : Math.Min(Policy.FrameMessages, Policy.AckEvery);

    /// <summary>The number of consecutive frames that share one acknowledgement.</summary>
    protected abstract int FramesPerAck { get; }

    public virtual void ApplySettings(SessionPolicy changed)
    {
    }

    /// <summary>Records that messages in flight may be lost, for example because the connection broke.</summary>
    public virtual void AwaitLossReport()
    {
    }

    /// <summary>Prepares to send all unacknowledged messages again, because frames take another path now.</summary>
    public virtual void OnNewPath(TimeSpan now)
    {
    }

    /// <summary>Records that the circuit has opened.</summary>
    public virtual void OnTrip(TimeSpan now)
    {
    }

    /// <summary>
    /// Records that new messages arrived from the peer. The peer's acknowledgements may be queued behind more of its
    /// messages, and so arrive late.
    /// </summary>
    public virtual void OnPeerData(TimeSpan now)
    {
    }

    /// <summary>Lets a message pass a window that unconfirmed deliveries have filled for too long.</summary>
    public virtual void UpdateProbes(TimeSpan now)
    {
    }

    /// <summary>Drops a partly sent message if it has expired or is no longer needed.</summary>
    public abstract void DropObsoletePartial(TimeSpan now);

    /// <summary>
    /// Returns the next frames to send, with retransmissions before new messages. Returns null if nothing can be sent.
    /// </summary>
    public abstract List<LinkFrame<TItem>>? Build(int maxFrames, TimeSpan now);

    /// <summary>
    /// Returns the frames of one batch for the rate-limited sending while the circuit is not closed. If the first
    /// message exceeds <paramref name="maxBytes"/>, the batch contains only that message.
    /// </summary>
    public abstract List<LinkFrame<TItem>> BuildBatch(int maxBytes, TimeSpan now, out int bytes);

    /// <summary>
    /// Returns the frames that need not wait for the rate limit, because it is the peer's target that has opened the
    /// circuit and not the link. Returns null if there are none.
    /// </summary>
    public virtual List<LinkFrame<TItem>>? BuildUnthrottled(TimeSpan now) => null;

    /// <summary>Returns the frames that leave because of <see cref="LinkCircuit.SendsFreely"/>, or null.</summary>
    public virtual List<LinkFrame<TItem>>? BuildFreely(TimeSpan now) => null;

    /// <summary>Returns the time at which the next marker is scheduled.</summary>
    public abstract TimeSpan MarkerDueAt(TimeSpan timeout);

    /// <summary>Adds a marker to the last frame, or to a new empty frame, and returns the marker's number.</summary>
    public long Mark(List<LinkFrame<TItem>> frames, TimeSpan timeout, TimeSpan now)
    {
        if (frames.Count == 0 || frames[^1].IsBulk)
            frames.Add(EmptyFrame()); // The marker must arrive even if the bulk message is lost.
        frames[^1] = AddMarker(frames[^1], timeout, now);
        return frames[^1].Marker;
    }

    /// <summary>
    /// Passes frames to the transport. Sets <see cref="LinkFrame{TItem}.IsFollowed"/> on each frame that may share an
    /// acknowledgement with the next frame.
    /// </summary>
    public void Send(List<LinkFrame<TItem>> frames)
    {
        for (var i = 1; i <= frames.Count; i++)
        {
            // IsFollowed lets the receiver delay its acknowledgement. It is never set on a frame with a single message,
            // because such a frame may be very large.
            var frame = frames[i - 1];
            var isFollowed = i < frames.Count && frame.Messages.Length > 1 && i % FramesPerAck != 0;
            outbox.Transport.Tell(isFollowed ? frame with { IsFollowed = true } : frame);
        }
    }

    /// <summary>Validates an acknowledgement, and completes the messages that it covers.</summary>
    public abstract AckOutcome OnAck(in Acknowledgement acknowledgement, TimeSpan now);

    /// <summary>Returns all unacknowledged messages to the queue, because the session has ended.</summary>
    public abstract void Requeue(TimeSpan now);

    protected abstract LinkFrame<TItem> AddMarker(LinkFrame<TItem> frame, TimeSpan timeout, TimeSpan now);

    protected abstract LinkFrame<TItem> EmptyFrame();

    /// <summary>Returns whether a normal message should wait for more room in the window.</summary>
    /// <remarks>
    /// A small frame costs about as much as a full frame. Its acknowledgement also frees only a little room, which
    /// leads to another small frame (TCP's silly window syndrome, RFC 1122, 4.2.3.4). So sending waits for the next
    /// acknowledgement if less than a quarter of the window is free and the next frame would have to be cut short to
    /// fit.
    /// </remarks>
    protected bool WouldBeCutShort(int frameBytes, (int Room, int Size) messages, (int Room, int Size) bytes)
    {
        var waiting = Queue.Stats(MessageClass.Normal);
        var count = Math.Min(waiting.Waiting, Policy.FrameMessages);
        return IsCutShort(count, messages)
            || IsCutShort(Math.Min(waiting.WaitingBytes * count / waiting.Waiting, frameBytes), bytes);
    }

    private static bool IsCutShort(long frame, (int Room, int Size) window) =>
        window.Room < frame && window.Room < window.Size / 4;
}

/// <summary>What the acknowledgements of a session have shown so far.</summary>
/// <param name="Arrivals">A number that grows whenever a message or a marker is first known to have arrived.</param>
/// <param name="Losses">How often messages had to be sent again.</param>
/// <param name="LastMarker">The last marker that was sent.</param>
/// <param name="ArrivedMarker">The last marker that is known to have arrived, or that took an earlier path.</param>
/// <param name="RoundTrip">The round-trip time, or zero if it is unknown.</param>
internal readonly record struct LinkProgress(
    long Arrivals, long Losses, long LastMarker, long ArrivedMarker, TimeSpan RoundTrip)
{
    public bool AwaitsMarker => LastMarker > ArrivedMarker;
}

/// <summary>The result of handling an acknowledgement.</summary>
/// <param name="Verdict">Whether the acknowledgement was accepted, or why it was rejected.</param>
/// <param name="Markers">The markers that were acknowledged.</param>
/// <param name="HasDelivered">Whether any message was acknowledged for the first time.</param>
/// <param name="HasConfirmed">Whether the target confirmed a waiting message of this session, or one ahead.</param>
internal readonly record struct AckOutcome(
    AckVerdict Verdict, IReadOnlyList<SettledMarker> Markers, bool HasDelivered, bool HasConfirmed = false);
