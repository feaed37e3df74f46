using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>Picks the message that each stream of a session sends next. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// A stream sends the messages of its class in order, replies included. But the peer may be unable to go on without a
/// reply: its target may await the reply in a handler, or may be created only after the reply has arrived. So a reply
/// to an Ask passes the messages before it while they are blocked. A reply to another actor does so while the target is
/// stuck or slow to confirm, or its mailbox takes no more.
/// </para>
/// <para>
/// Such a reply travels in the <em>bypass</em>, which is the critical stream unless that one is blocked too. The reply
/// keeps its class in the queue, and so is back in order if the block ends before the reply has left.
/// </para>
/// </remarks>
/// <param name="outbox">The queue and the circuit.</param>
/// <param name="streams">The streams, from the highest class to the lowest.</param>
/// <param name="isWindowFull">Returns whether a stream lacks room for the next message of its class.</param>
/// <param name="hasRoomForChunk">Returns whether a stream has room for a segment of any size.</param>
internal sealed class MessagePicker<TItem>(
    Outbox<TItem> outbox,
    OutboundStream<TItem>[] streams,
    Func<OutboundStream<TItem>, bool> isWindowFull,
    Func<OutboundStream<TItem>, bool> hasRoomForChunk)
{
    /// <summary>The state of the target actor's mailbox, as the peer last reported it.</summary>
    public MailboxState Mailbox { get; set; }

    /// <summary>The stream for replies that pass blocked messages. Null if all streams are blocked.</summary>
    public OutboundStream<TItem>? Bypass =>
        IsClear(streams[0]) ? streams[0] : IsClear(streams[1]) ? streams[1] : IsClear(streams[2]) ? streams[2] : null;

    /// <summary>
    /// Whether the circuit is not closed while the peer's target holds up its messages: the target is stuck, or has not
    /// confirmed them. The target may then be waiting for a reply.
    /// </summary>
    public bool IsCutOffByTarget => !IsClosed && (Mailbox == MailboxState.Stuck || HasUnconfirmed);

    /// <summary>Whether the peer refuses messages, because those in its mailboxes take too much memory.</summary>
    public bool IsAtMailboxLimit =>
        Mailbox != MailboxState.Normal && Array.Exists(streams, static stream => stream.Deferral == Deferral.NoTarget);

    /// <summary>Whether this node is stopping, and so gives a stuck target all the messages that wait for it.</summary>
    public bool IsFlushing =>
        Mailbox == MailboxState.Stuck && outbox.Circuit is { IsStopping: true, Mode: CircuitMode.Automatic };

    private OutboundQueue<TItem> Queue => outbox.Queue;

    private bool HasUnconfirmed => Array.Exists(streams, static stream => stream.HasUnconfirmed);

    private bool MayAwaitActor => IsCutOffByTarget || outbox.Circuit.Target.IsSlow || IsAtMailboxLimit;

    private bool MayProbeWithBulk => outbox.Circuit.NeedsProbeMessage || outbox.Circuit.SendsFreely;

    private bool IsClosed => outbox.Circuit.IsClosed;

    /// <summary>Returns the message whose bytes a stream sends next, or null if it may send none.</summary>
    public Pending<TItem>? Next(OutboundStream<TItem> stream) => stream.Partial
        ?? (NextOf(stream.Class) is { } own && MayCarry(stream, own) ? own : null)
        ?? (stream == Bypass ? NextPassingReply(stream) : null);

    /// <summary>Returns whether a stream may carry the next reply to an actor, of a class.</summary>
    /// <remarks>
    /// Such replies must arrive in order. So they change streams only when the earlier ones have arrived.
    /// </remarks>
    public bool MayCarryReplyToActor(OutboundStream<TItem> stream, MessageClass of)
    {
        foreach (var other in streams)
        {
            if (other != stream && other.CarriesReplyToActor(of))
                return false;
        }
        return true;
    }

    /// <summary>Takes the replies out of the streams that cannot go on, and returns them to the queue.</summary>
    public void WithdrawBlockedReplies(TimeSpan now)
    {
        var isBlocked = false;
        foreach (var stream in streams)
        {
            isBlocked |= IsBlocked(stream) || (stream.Class == MessageClass.Bulk && !IsClosed);
            if (!isBlocked || stream == Bypass || CanFinishPartial(stream))
                continue;
            outbox.Withdraw(stream.Withdraw(stream.IsAtRest && IsAtMailboxLimit ? IsReply : MayChangeStreams), now);
        }
        // If all streams wait for the target, the lowest makes way. The receiver has discarded its messages.
        if (Bypass is null && streams[^1].IsAtRest && Array.Exists(streams, HasReplyToAsk))
            outbox.Withdraw(streams[^1].Withdraw(static (_, _) => true), now);
    }

    // A begun reply waits for no confirmations, so it need not start again in the bypass. Behind an unconfirmed
    // message, the receiver would not even learn that it was given up, and would keep its memory.
    private bool CanFinishPartial(OutboundStream<TItem> stream) => stream.Partial is not null
        && (stream.Deferral == Deferral.None ? IsClosed || HasUnconfirmed : IsClosed && !IsBlocked(stream));

    // An Ask ignores a second reply, but an actor would get both.
    private bool MayChangeStreams(Pending<TItem> message, bool isWhollySent) =>
        message.Reply == ReplyKind.ToAsk || (message.Reply == ReplyKind.ToActor && MayAwaitActor && !isWhollySent);

    // A stream at rest has learned that the receiver has discarded all its messages. If a reply to an actor stayed
    // among them, a target that waits for that actor would never make room for it.
    private static bool IsReply(Pending<TItem> message, bool isWhollySent) => message.Reply != ReplyKind.None;

    private bool HasReplyToAsk(OutboundStream<TItem> stream) =>
        Queue.FirstReply(stream.Class, includesActors: false) is not null;

    // While the circuit is not closed, bulk messages leave only if a probe may depend on them, and the most important
    // normal messages are sent first. If a stuck target has opened the circuit, both classes wait, because they would
    // only fill the mailbox.
    private Pending<TItem>? NextOf(MessageClass of)
    {
        if (outbox.Circuit.HoldsMessages && !IsFlushing)
            return null;
        if (of != MessageClass.Critical && !IsClosed && !IsFlushing)
        {
            if (Mailbox == MailboxState.Stuck || (of == MessageClass.Bulk && !MayProbeWithBulk))
                return null;
            if (of == MessageClass.Normal && !Queue.IsHolding)
                return Queue.RateLimitedHead;
        }
        return Queue.HeadOf(of) is { } head && !Queue.HoldOf(of).Holds(head) ? head : null;
    }

    // A blocked stream blocks the lower classes too.
    private Pending<TItem>? NextPassingReply(OutboundStream<TItem> bypass)
    {
        var isBlocked = !IsClosed;
        foreach (var stream in streams)
        {
            isBlocked |= IsBlocked(stream);
            if (!isBlocked || Queue.FirstReply(stream.Class, includesActors: MayAwaitActor) is not { } first)
                continue;
            var reply = KeepsOrder(first, bypass) ? first : Queue.FirstReply(stream.Class, includesActors: false);
            if (reply is not null)
                return reply;
        }
        return null;
    }

    private bool MayCarry(OutboundStream<TItem> stream, Pending<TItem> own) =>
        own.Reply == ReplyKind.None ? !IsOutranked(stream) : KeepsOrder(own, stream);

    private bool KeepsOrder(Pending<TItem> message, OutboundStream<TItem> stream) =>
        message.Reply != ReplyKind.ToActor || MayCarryReplyToActor(stream, message.Class);

    private bool IsBlocked(OutboundStream<TItem> stream) =>
        stream.Deferral == Deferral.NoTarget || (stream.HasUnconfirmed && isWindowFull(stream));

    // Replies stay in a window behind an unconfirmed message. They can fill it although its own class is not waiting.
    private bool IsClear(OutboundStream<TItem> stream) =>
        !IsBlocked(stream) && (!stream.HasUnconfirmed || hasRoomForChunk(stream));

    // Returns whether the messages of a higher class are blocked. A stream below them may then send only replies.
    private bool IsOutranked(OutboundStream<TItem> stream)
    {
        for (var i = 0; i < stream.Class.Index; i++)
        {
            if (IsBlocked(streams[i]))
                return true;
        }
        return false;
    }
}
