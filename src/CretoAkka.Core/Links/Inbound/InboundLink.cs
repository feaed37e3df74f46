using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Links.Inbound;

/// <summary>
/// Delivers the messages of one session, each class in order, and acknowledges them. It discards a message if an
/// earlier message is missing, if the target actor does not exist yet, or if this node has no room or is stopping. The
/// sender still has the discarded message, and retransmits it. Not thread-safe.
/// </summary>
/// <remarks>
/// If frames overtake each other, a bulk message for a missing target can be delivered twice, and so can a reply to an
/// actor whose node takes no more messages. That never happens on a single TCP connection.
/// </remarks>
/// <typeparam name="TPart">A serialized message, or a chunk of one.</typeparam>
/// <typeparam name="TMessage">A message that has been read.</typeparam>
/// <param name="node">What all sessions of the receiving node share.</param>
/// <param name="policy">The settings of the session.</param>
/// <param name="nonce">The nonce of the session.</param>
/// <param name="firstDelivery">The lowest number for a delivery that the target must confirm.</param>
internal sealed class InboundLink<TPart, TMessage>(
    ReceivingNode node, SessionPolicy policy, ulong nonce, long firstDelivery = 1)
    where TPart : struct, IFramePart<TPart>
{
    private readonly StreamReceiver _receiver = new(policy, nonce, node.Incarnation, node.Confirmations);

    // One joiner for each message class, created when the first chunk of that class arrives.
    private readonly ChunkJoiner<TPart>?[] _joiners = new ChunkJoiner<TPart>?[MessageClass.Bulk.Index + 1];

    // Null if stuck-timeout is off, or if confirmations already show whether the target keeps up.
    private readonly TargetWatch? _watch =
        node is { StuckTimeout.Ticks: > 0, Confirmations: null } ? new(policy, node.StuckTimeout) : null;

    private ITargetActor? _confirmer; // The target that got the latest delivery to confirm.
    private TimeSpan? _targetMissingSince;
    private bool _isAtLimit;
    private long _roomProgress;

    // If the peer has announced that another frame follows, the acknowledgement is delayed until this time, so that it
    // can cover both frames. Null if the acknowledgement is not delayed.
    private TimeSpan? _heldUntil;

    /// <summary>
    /// The number of the next delivery. The next session continues from this number, so that a late confirmation from
    /// an old session cannot confirm a message of the new session.
    /// </summary>
    public long NextDelivery { get; private set; } = firstDelivery;

    /// <summary>Whether the next acknowledgement is the first to answer a marker.</summary>
    public bool OwesAnswer => _receiver.OwesAnswer;

    /// <summary>The number of the peer's sessions. Many of them share the room of a few.</summary>
    public int Sessions { get; set; } = 1;

    /// <summary>Whether some chunks of a message have arrived, and others have not.</summary>
    public bool IsJoining => Array.Exists(_joiners, static joiner => joiner is { IsJoining: true });

    /// <summary>When the next acknowledgement must be sent. Null if there is nothing to acknowledge.</summary>
    public TimeSpan? AckDueAt => _heldUntil ?? _receiver.AckDueAt;

    /// <summary>When <see cref="Advance"/> must be called next. Null if nothing is due before the next frame.</summary>
    public TimeSpan? NextDue(TimeSpan timeout) => Times.Earliest(_watch?.NextReading, NextExpiry(timeout));

    /// <summary>Returns whether a frame has the next message of its stream.</summary>
    public bool Awaits(in InboundFrame<TPart> frame) =>
        frame is { IsWellFormed: true, Position: var position, Parts: [.., var last] }
        && _receiver[position.Class].IsInOrder(position.After)
        && _receiver[position.Class].IsNew(last.Number);

    /// <summary>Handles the confirmation that the target has processed a delivery.</summary>
    public void Confirm(long delivery, TimeSpan now) => _receiver.Confirm(delivery, now);

    /// <summary>Restarts the timeouts of unconfirmed deliveries, because this process was paused.</summary>
    public void OnLocalPause(TimeSpan now) => _receiver.OnLocalPause(now);

    /// <summary>Ends the deliveries that were not confirmed in time, and reads the mailbox if that is due.</summary>
    /// <returns>The number of deliveries that have ended unconfirmed.</returns>
    public int Advance(TimeSpan timeout, TimeSpan now)
    {
        var unconfirmed = NextExpiry(timeout) <= now ? _receiver.Expire(timeout, now) : 0;
        CheckConfirmer(now);
        if (_watch?.NextReading <= now && _watch.Update(now))
            _receiver.DueBy(now);
        return unconfirmed;
    }

    /// <summary>Checks at once whether a stuck target has gone on. If so, an acknowledgement becomes due.</summary>
    public void CheckStuckTarget(TimeSpan now)
    {
        if (_watch is { State: MailboxState.Stuck } && _watch.Update(now))
            _receiver.DueBy(now);
    }

    /// <summary>Offers the session's reserved memory to others, because another process has displaced it.</summary>
    public void OnDisplaced()
    {
        foreach (var joiner in _joiners)
            joiner?.OnDisplaced();
    }

    /// <summary>
    /// Releases the memory that the session has reserved. Call this method when the session has ended.
    /// </summary>
    public void Close()
    {
        foreach (var joiner in _joiners)
            joiner?.Close();
    }

    /// <summary>Creates an acknowledgement of everything that has arrived, and clears <see cref="AckDueAt"/>.</summary>
    public Acknowledgement CreateAck(TimeSpan now)
    {
        _heldUntil = null;
        var state = _watch?.State ?? MailboxState.Normal;
        var isFull = _isAtLimit && state == MailboxState.Normal;
        return _receiver.CreateAck(now) with
        {
            Mailbox = isFull ? MailboxState.Full : state,
            RoomProgress = _roomProgress,
        };
    }

    /// <inheritdoc cref="StreamReceiver.OnReturnFrame"/>
    public void OnReturnFrame(TimeSpan now) => _receiver.OnReturnFrame(now);

    /// <summary>Delivers the new messages of a well-formed frame, and schedules their acknowledgement.</summary>
    /// <returns>Whether the frame contained a new message or chunk.</returns>
    public bool Receive(in InboundFrame<TPart> frame, IInboundTarget<TPart, TMessage> target, in Arrival arrival)
    {
        var (position, stream, now) = (frame.Position, _receiver[frame.Position.Class], arrival.Now);
        var mayWait = frame is { IsFollowed: true, Marker: 0, Position.Class: not MessageClass.Bulk }
            && node.Confirmations is null;
        _heldUntil = mayWait ? AckDueAt ?? now + policy.AckWithin : null;
        _receiver.OnFrame(position);
        var before = stream.Received;
        CheckConfirmer(now);
        if (!arrival.IsAwaited)
            _targetMissingSince = null;
        if (target.RecheckRoom())
            _roomProgress++;
        if (!frame.Parts.IsEmpty && stream.IsInOrder(position.After))
            DeliverAll(frame, target, arrival);
        _isAtLimit = target.IsFull;
        if (_watch?.OnFrame(arrival.Actor, hasMarker: frame.Marker > 0, now) == true)
            _receiver.DueBy(now);
        // A target that confirms has no watch, but the health check must learn of it too.
        // Such a target may spend the whole delivery timeout on one message before it counts as stuck.
        if (frame.Marker > 0 && node.StuckTimeout > TimeSpan.Zero)
            _confirmer?.ExpectProgress(by: now + Times.Max(node.StuckTimeout, arrival.Timeout));
        for (var of = MessageClass.Critical; of <= MessageClass.Bulk; of++)
            _joiners[of.Index]?.ReleaseIfPassed(_receiver[of].Received);
        _receiver.OnFrameHandled(position, frame.Marker, now);
        return stream.Received > before;
    }

    private TimeSpan? NextExpiry(TimeSpan timeout) => node.Confirmations is null ? null : _receiver.NextExpiry(timeout);

    private void CheckConfirmer(TimeSpan now)
    {
        if (_confirmer is not { HasStopped: true })
            return;
        _receiver.OnTargetStopped(now);
        _confirmer = null;
    }

    private void DeliverAll(in InboundFrame<TPart> frame, IInboundTarget<TPart, TMessage> target, in Arrival arrival)
    {
        var (position, stream, now) = (frame.Position, _receiver[frame.Position.Class], arrival.Now);
        if (arrival.IsAwaited)
            _targetMissingSince ??= now;
        foreach (var part in frame.Parts)
        {
            if (!stream.IsNew(part.Number))
            {
                _receiver.Acknowledge(part.Bytes, now); // A duplicate: the earlier ack was lost.
                continue;
            }
            var deferral = MustWait(part, position, target, arrival) ? Deferral.NoTarget
                : _receiver.HasRoom(position.Class, Sessions) ? Deliver(part, position, target, arrival)
                : Deferral.NoRoom;
            if (deferral == Deferral.None)
                continue;
            stream.Defer(deferral);
            _receiver.DueBy(now);
            return;
        }
    }

    // A node that stops, or has no more room, defers as if it had no target. Senders then let replies pass.
    private bool MustWait(
        in TPart part, StreamPosition position, IInboundTarget<TPart, TMessage> target, in Arrival arrival)
    {
        var intake = target.IntakeOf(position.Class);
        if (intake == Intake.All && _targetMissingSince is null)
            return false;
        // Only the first chunk shows whether its message is a reply.
        var reply = position.Chunk is null or { Offset: 0 }
            ? target.ReplyKindOf(part)
            : _joiners[position.Class.Index]?.Reply ?? ReplyKind.None;
        if (reply != ReplyKind.None)
            return reply == ReplyKind.ToActor && intake == Intake.RepliesToAsks;
        if (_targetMissingSince is { } since)
            target.ReportMissing(since, until: arrival.Now + arrival.Timeout);
        return intake != Intake.All || arrival.Now - _targetMissingSince < arrival.Timeout;
    }

    private Deferral Deliver(
        in TPart part, StreamPosition position, IInboundTarget<TPart, TMessage> target, in Arrival arrival)
    {
        var of = position.Class;
        var joiner = position.Chunk is null ? null : _joiners[of.Index] ??= new(of, node.Reassemblies);
        var (whole, status, deferral) = joiner?.Add(part, position.Chunk!.Value, target, arrival)
            ?? new() { Whole = part };
        if (deferral != Deferral.None)
            return deferral;
        TMessage message = default!;
        if (whole is { } bytes && !target.TryRead(bytes, of, arrival.Timeout, out message))
        {
            joiner?.TakeBack(part);
            return Deferral.NoRoom;
        }
        _receiver[of].Accept(part.Number);
        if (whole is { } read)
        {
            joiner?.Release();
            var delivery = node.Confirmations is { } numbers ? NextNumber(numbers) : (long?)null;
            var dispatched = target.Dispatch(message, of, delivery);
            status = dispatched.IsToTarget ? Track(delivery, of, part.Number, read.Bytes, arrival) : dispatched.Status;
        }
        if (status == DeliveryStatus.Open)
            return Deferral.None;
        _receiver[of].SetStatus(part.Number, status);
        _receiver.Acknowledge(part.Bytes, arrival.Now);
        return Deferral.None;
    }

    // A bulk message is acknowledged as soon as it is told to the target, without waiting for confirmation. Markers
    // wait for earlier unconfirmed messages, so slow bulk processing would otherwise make markers time out. The circuit
    // would then open, and hold up urgent messages such as votes too.
    private DeliveryStatus Track(long? delivery, MessageClass of, long number, int bytes, in Arrival arrival)
    {
        _watch?.Add(bytes);
        if (delivery is null)
            return DeliveryStatus.Delivered;
        if (of == MessageClass.Bulk)
        {
            _receiver.Skip(delivery.Value);
            return DeliveryStatus.Delivered;
        }
        _confirmer = arrival.Actor ?? _confirmer;
        var open = new OpenDelivery(delivery.Value, of, number, bytes, arrival.Now);
        _receiver.Open(open with { LastAhead = node.Confirmations!.LastNumber });
        return DeliveryStatus.Open;
    }

    private long NextNumber(DeliveryProgress numbers)
    {
        var number = numbers.NextNumber(min: NextDelivery);
        NextDelivery = number + 1;
        return number;
    }
}

/// <summary>What all inbound sessions of one process share.</summary>
/// <param name="Incarnation">Identifies the process.</param>
/// <param name="Reassemblies">The memory for messages whose chunks are still arriving.</param>
/// <param name="StuckTimeout">How long a target actor may take no message. Zero turns the check off.</param>
/// <param name="Confirmations">The deliveries that target actors must confirm. Null if they confirm nothing.</param>
internal sealed record ReceivingNode(
    long Incarnation, ReassemblyBudget Reassemblies, TimeSpan StuckTimeout, DeliveryProgress? Confirmations);
