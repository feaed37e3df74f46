using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// Decides which messages of one session go into the next frame, and ends them when they are acknowledged. Not
/// thread-safe.
/// </summary>
internal abstract class FrameBuilder<TItem>(Outbox<TItem> outbox, long incarnation)
{
    /// <summary>Identifies the peer's process.</summary>
    public long Incarnation => incarnation;

    public abstract MarkerSchedule Markers { get; }

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public abstract int Outstanding { get; }

    /// <summary>Whether the peer has yet to acknowledge a number, even one that was given up.</summary>
    public virtual bool HasUnacknowledged => Outstanding > 0;

    /// <summary>The bytes that have left the window so far.</summary>
    public long AcknowledgedBytes { get; protected set; }

    /// <summary>What the peer last said about the mailbox of its target.</summary>
    public MailboxState Mailbox { get; protected set; }

    /// <summary>Whether the window has room for all waiting messages.</summary>
    public abstract bool HasRoomForAll { get; }

    /// <summary>Whether a closed circuit could send a waiting message, but for the pace of a recovery.</summary>
    public abstract bool CanSendNew { get; }

    /// <summary>Whether <see cref="BuildBatch"/> would send or end a message.</summary>
    public abstract bool HasBatch { get; }

    /// <summary>Whether new messages wait until a marker has shown which of the earlier ones were lost.</summary>
    public bool AwaitsLossReport { get; protected set; }

    protected Outbox<TItem> Outbox => outbox;

    protected OutboundQueue<TItem> Queue => outbox.Queue;

    protected SessionPolicy Policy => outbox.Circuit.Policy.Session;

    protected bool IsClosed => outbox.Circuit.IsClosed;

    /// <summary>The most messages in a frame. A probe carries as many as its receiver acknowledges together.</summary>
    protected int MaxFrameMessages => IsClosed ? Policy.FrameMessages : Math.Min(Policy.FrameMessages, Policy.AckEvery);

    /// <summary>How many frames that leave together share an acknowledgement.</summary>
    protected abstract int FramesPerAck { get; }

    public virtual void ApplySettings(SessionPolicy changed)
    {
    }

    /// <summary>Records that messages in flight may be lost, for example with a connection.</summary>
    public virtual void AwaitLossReport()
    {
    }

    /// <summary>Records that the circuit has opened.</summary>
    public virtual void OnTrip(TimeSpan now)
    {
    }

    /// <summary>Records that new messages of the peer arrived. Its acknowledgements may wait behind more.</summary>
    public virtual void OnPeerData(TimeSpan now)
    {
    }

    /// <summary>Ends a message that is partly sent, if it is no longer worth sending.</summary>
    public abstract void GiveUpUseless(TimeSpan now);

    /// <summary>Returns the next frames, with lost messages before waiting ones; null if nothing leaves.</summary>
    public abstract List<LinkFrame<TItem>>? Build(int maxFrames, TimeSpan now);

    /// <summary>Returns the frames of a rate-limited batch. A first message that is too large leaves alone.</summary>
    public abstract List<LinkFrame<TItem>> BuildBatch(int maxBytes, TimeSpan now, out int bytes);

    /// <summary>Returns when the session's schedule asks for the next marker.</summary>
    public abstract TimeSpan MarkerDueAt(TimeSpan timeout);

    /// <summary>Adds a marker to the last frame, and returns its number.</summary>
    public long Mark(List<LinkFrame<TItem>> frames, TimeSpan timeout, TimeSpan now)
    {
        var number = AddMarker(timeout, now);
        if (frames.Count == 0 || frames[^1].IsBulk)
            frames.Add(EmptyFrame()); // The marker must arrive even if the bulk message is lost.
        frames[^1] = frames[^1] with { Marker = number };
        return number;
    }

    /// <summary>Hands frames to the transport, and announces those that may share an acknowledgement.</summary>
    public void Send(List<LinkFrame<TItem>> frames)
    {
        for (var i = 1; i <= frames.Count; i++)
        {
            // A frame with a single message may be of any size, so it never announces the next one.
            var frame = frames[i - 1];
            var isFollowed = i < frames.Count && frame.Messages.Length > 1 && i % FramesPerAck != 0;
            outbox.Transport.Tell(isFollowed ? frame with { IsFollowed = true } : frame);
        }
    }

    /// <summary>Checks an acknowledgement, and ends the messages that it covers.</summary>
    public abstract AckOutcome OnAck(in Acknowledgement acknowledgement, TimeSpan now);

    /// <summary>Returns all unacknowledged messages to the queue, because the session has ended.</summary>
    public abstract void Requeue(TimeSpan now);

    protected abstract long AddMarker(TimeSpan timeout, TimeSpan now);

    protected abstract LinkFrame<TItem> EmptyFrame();

    /// <summary>Returns whether a normal message should wait for more room in the window.</summary>
    /// <remarks>
    /// A small frame costs about as much as a full one. It is also acknowledged alone, which makes room for just
    /// another small one. So no frame begins in the last quarter of the window if the remaining room would make it
    /// shorter (as in TCP: RFC 1122, 4.2.3.4). The next acknowledgement makes room.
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

/// <summary>What an acknowledgement changed.</summary>
/// <param name="Verdict">How it was judged.</param>
/// <param name="Markers">The markers that it acknowledged.</param>
/// <param name="HasDelivered">Whether it acknowledged a message for the first time.</param>
internal readonly record struct AckOutcome(AckVerdict Verdict, IReadOnlyList<SettledMarker> Markers, bool HasDelivered);
