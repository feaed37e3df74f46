using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Decides which messages of one session go into the next frame, and completes messages when the peer acknowledges
/// them. Each message class is a stream with its own sequence numbers and window, so a gap or a full window in one
/// class never blocks a higher class. A large message is sent as consecutive chunks in its stream. Not thread-safe.
/// </summary>
internal sealed class FrameBuilder<TItem>
{
    // A marker measures the round-trip time only if at most this many bytes are in transit ahead of it.
    private const int QuietBytes = 4 * 1024;

    private static readonly TimeSpan MaxYieldTime = TimeSpan.FromSeconds(2);

    private readonly ulong _nonce;
    private readonly OutboundStream<TItem>[] _streams =
        [new(MessageClass.Critical), new(MessageClass.Normal), new(MessageClass.Bulk)];

    private readonly MessagePicker<TItem> _picker;
    private readonly Action<Segment<TItem>, DeliveryStatus> _settle;
    private readonly List<Numbered<TItem>> _messages = [];

    private OpenFrame _open; // Of the messages in _messages that have passed the queue.
    private RoundTripMeter _roundTrip = new();

    // The receiver's running total of arrived frame weights (StreamPosition.Weight), as reported with the last
    // acknowledged marker.
    private long _arrived;

    // The highest marker that is known to have arrived, answered or not.
    private long _arrivedMarker;

    // The last marker that took an earlier path.
    private long _lastMarkerElsewhere;
    private long _losses;
    private TimeSpan? _lastMessageAt;
    private TimeSpan _pauseEndedAt;
    private bool _isBuildingFreely;

    // The number of segments that the peer reported as delivered. Segments that were given up do not count.
    private long _delivered;

    // The number of deliveries that the peer has ended without a confirmation.
    private long _unconfirmed;

    // The highest Acknowledgement.BacklogProgress so far.
    private long _backlogProgress;
    private long _roomProgress;

    public FrameBuilder(Outbox<TItem> outbox, ulong nonce, long incarnation)
    {
        (Outbox, _nonce, Incarnation) = (outbox, nonce, incarnation);
        _settle = Settle;
        _picker = new(outbox, _streams, IsWindowFull, HasRoomForChunk);
    }

    /// <summary>Identifies the peer's process.</summary>
    public long Incarnation { get; }

    /// <summary>The total number of bytes that acknowledgements have removed from the send window.</summary>
    public long AcknowledgedBytes { get; private set; }

    public MarkerSchedule Markers { get; } = new();

    /// <summary>The state of the target actor's mailbox, as the peer last reported it.</summary>
    public MailboxState Mailbox => _picker.Mailbox;

    /// <summary>Whether the peer defers messages, because it has no target or is stopping.</summary>
    public bool LacksTarget => Array.Exists(_streams, static stream => stream.Deferral == Deferral.NoTarget);

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public int Outstanding => Queue.InFlight;

    /// <summary>Whether a large message is only partly sent.</summary>
    public bool HasPartial => Array.Exists(_streams, static stream => stream.Partial is not null);

    /// <summary>
    /// Whether any sequence number is unacknowledged, including numbers of messages that were given up.
    /// </summary>
    public bool HasUnacknowledged =>
        _streams[0].HasUnacknowledged || _streams[1].HasUnacknowledged || _streams[2].HasUnacknowledged;

    /// <summary>Whether the peer has received messages that its target has not confirmed.</summary>
    public bool HasUnconfirmed => Array.Exists(_streams, static stream => stream.HasUnconfirmed);

    /// <summary>Whether the window has room for all waiting messages.</summary>
    public bool HasRoomForAll => Array.TrueForAll(_streams, HasRoomForWaiting);

    /// <summary>
    /// Whether a waiting message could be sent now, if the rate limit that follows a recovery (<see cref="DrainPace"/>)
    /// is ignored.
    /// </summary>
    public bool CanSendNew => Array.Find(_streams, IsNext) is { IsRewound: false, Partial: null } stream
        && HasRoomForNext(stream)
        && !IsHeldBack(stream);

    /// <summary>Whether no message waits, and the peer takes all that the windows allow.</summary>
    public bool IsFlowing => Queue.Count == 0 && Mailbox == MailboxState.Normal
        && _streams[0].IsFlowing && _streams[1].IsFlowing && _streams[2].IsFlowing;

    /// <summary>When to call <see cref="UpdateProbes"/> again, or null if only events can change anything.</summary>
    public TimeSpan? NextDue =>
        Times.Earliest(_streams[0].ProbeDueAt, Times.Earliest(_streams[1].ProbeDueAt, _streams[2].ProbeDueAt));

    /// <summary>
    /// Whether the next rate-limited batch (<see cref="BuildBatch"/>) has a message to send or to drop.
    /// </summary>
    public bool HasBatch => Array.Find(_streams, IsNext) is { } stream && HasRoomForNext(stream);

    /// <summary>What the acknowledgements have shown so far.</summary>
    public LinkProgress Progress => new(
        _arrivedMarker + _streams[0].Received + _streams[1].Received + _streams[2].Received,
        _losses,
        Markers.Pending.Last,
        Math.Max(_arrivedMarker, _lastMarkerElsewhere),
        _roundTrip.Value);

    /// <summary>The number of consecutive frames that share one acknowledgement.</summary>
    private int FramesPerAck =>
        Policy.FramesPerAck(_streams[1].Window.Messages(Policy), _streams[1].Window.Bytes(Policy));

    private Outbox<TItem> Outbox { get; }

    private OutboundQueue<TItem> Queue => Outbox.Queue;

    private SessionPolicy Policy => Outbox.Circuit.Policy.Session;

    private bool IsClosed => Outbox.Circuit.IsClosed;

    /// <summary>
    /// The maximum number of messages in a frame. While the circuit is not closed, a frame is also limited to the
    /// number of messages that the receiver covers with one acknowledgement.
    /// </summary>
    private int MaxFrameMessages => IsClosed ? Policy.FrameMessages : Math.Min(Policy.FrameMessages, Policy.AckEvery);

    private PerClass<long> Lowest => new(_streams[0].Lowest, _streams[1].Lowest, _streams[2].Lowest);

    private bool IsDrained => _roundTrip.DrainDeadline is not null
        && Array.TrueForAll(_streams, static stream => !stream.IsPaused || stream.BytesInTransit == 0);

    /// <summary>Returns the time at which the next marker is scheduled.</summary>
    public TimeSpan MarkerDueAt(TimeSpan timeout) =>
        IsDrained ? TimeSpan.Zero : Markers.DueAt(Policy, timeout, HasUnacknowledged);

    // The next marker will probe whether the peer has recovered. Messages lost during the outage must not make that
    // probe fail.
    /// <summary>Records that the circuit has opened.</summary>
    public void OnTrip(TimeSpan now)
    {
        Outbox.Circuit.Target.OnTrip();
        Markers.ForgetSends();
        EndDrain(now);
    }

    /// <summary>Prepares to send all unacknowledged messages again, because frames take another path now.</summary>
    public void OnNewPath(TimeSpan now)
    {
        OnTrip(now);
        _roundTrip = new();
        _lastMarkerElsewhere = Markers.Pending.Last;
        foreach (var stream in _streams)
            stream.RewindIfMissing(long.MaxValue);
    }

    /// <summary>
    /// Records that new messages arrived from the peer. The peer's acknowledgements may be queued behind more of its
    /// messages, and so arrive late.
    /// </summary>
    public void OnPeerData(TimeSpan now) => PostponeMarkers(Policy.MaxWaitBehindData, now);

    // A partly sent message is not replaced by a newer version. Otherwise, if new versions came faster than the link
    // can send them, no version would ever arrive completely.
    /// <summary>Drops a partly sent message if it has expired or is no longer needed.</summary>
    public void DropObsoletePartial(TimeSpan now)
    {
        if (_roundTrip.DrainDeadline <= now)
            EndDrain(now);
        foreach (var stream in _streams)
        {
            if (stream.Partial is not { } message)
                continue;
            if (Queue.IsExpired(message, now))
                Outbox.Queue.End(message, PendingOutcome.Expired);
            else if (OutboundQueue<TItem>.IsBelowWatermark(message))
                Outbox.Queue.End(message, PendingOutcome.Superseded);
            if (message.State == PendingState.Ended)
                stream.AbandonPartial();
        }
    }

    /// <summary>Lets a message pass a window that unconfirmed deliveries have filled for too long.</summary>
    public void UpdateProbes(TimeSpan now)
    {
        foreach (var stream in _streams)
            stream.UpdateProbe(stream.HasUnconfirmed && IsWindowFull(stream), Policy, now);
    }

    /// <summary>
    /// Returns the next frames to send, with retransmissions before new messages. Returns null if nothing can be sent.
    /// </summary>
    public List<LinkFrame<TItem>>? Build(int maxFrames, TimeSpan now)
    {
        List<LinkFrame<TItem>>? frames = null;
        var (isPaced, isBlocked) = (!Outbox.Pace.Allows(now), false);
        foreach (var stream in _streams)
        {
            var maxBytes = IsClosed ? FrameBytes(stream) : Policy.FrameBytes;
            stream.YieldsSince = isBlocked && IsClosed ? WaitingSince(stream) : null;
            while ((frames?.Count ?? 0) < maxFrames && Outbox.Transport.IsUp && !IsHeldBack(stream)
                && (!isBlocked || MustFinish(stream) || IsStarved(stream, now))
                && BuildFrame(stream, maxBytes, isFirst: true, now, out _) is { } frame)
                (frames ??= new(1)).Add(frame);
            if (isBlocked || !BlocksLowerClasses(stream))
                continue;
            if (IsClosed && !isPaced)
                MeasureIfDue(stream, now);
            isBlocked = true;
        }
        return frames;
    }

    /// <summary>Returns the frames that leave because of <see cref="LinkCircuit.SendsFreely"/>, or null.</summary>
    public List<LinkFrame<TItem>>? BuildFreely(TimeSpan now)
    {
        _isBuildingFreely = true;
        try
        {
            return Build(int.MaxValue, now);
        }
        finally
        {
            _isBuildingFreely = false;
        }
    }

    /// <summary>
    /// Returns the frames of one batch for the rate-limited sending while the circuit is not closed. If the first
    /// message exceeds <paramref name="maxBytes"/>, the batch contains only that message.
    /// </summary>
    public List<LinkFrame<TItem>> BuildBatch(int maxBytes, TimeSpan now, out int bytes)
    {
        List<LinkFrame<TItem>> frames = [];
        bytes = 0;
        foreach (var stream in _streams)
        {
            while (BuildFrame(stream, maxBytes - bytes, frames.Count == 0, now, out var more) is { } frame)
            {
                frames.Add(frame);
                bytes += more;
            }
            if (BlocksLowerClasses(stream))
                break;
        }
        return frames;
    }

    // The target may await a reply, and the circuit stays open until it has it. The reply is either in the bypass, or
    // among the messages that a stream has begun to send.
    /// <summary>
    /// Returns the frames that need not wait for the rate limit, because it is the peer's target that has opened the
    /// circuit and not the link. Returns null if there are none.
    /// </summary>
    public List<LinkFrame<TItem>>? BuildUnthrottled(TimeSpan now)
    {
        if (_picker.IsFlushing)
            return Build(int.MaxValue, now);
        List<LinkFrame<TItem>>? frames = null;
        foreach (var stream in _streams)
        {
            while (_picker.IsCutOffByTarget
                && (stream == _picker.Bypass || stream.IsRewound || stream.Partial is not null)
                && BuildFrame(stream, Policy.FrameBytes, isFirst: true, now, out _) is { } frame)
                (frames ??= new(1)).Add(frame);
        }
        return frames;
    }

    /// <inheritdoc cref="OutboundLink{TItem, TPermit}.TryPass"/>
    public Pending<TItem>? TryPass(TItem item, int bytes, in MessageLabel label, TimeSpan now)
    {
        var stream = _streams[label.Class.Index];
        if (!Queue.Fits(bytes)
            || (label.Reply == ReplyKind.ToActor && !_picker.MayCarryReplyToActor(stream, label.Class))
            || !((stream == _open.Stream && _open.Messages > 0 && bytes <= _open.Bytes) || TryOpen(stream, bytes, now))
            || !Outbox.Pace.TryConsume(now))
            return null;
        var message = Queue.Pass(item, bytes, label, now);
        if (message.State == PendingState.Ended)
            return message;
        stream.Add(message, bytes);
        AddNext(stream);
        (_open.Messages, _open.Bytes) = (_open.Messages - 1, _open.Bytes - bytes);
        return message;
    }

    /// <inheritdoc cref="OutboundLink{TItem, TPermit}.SendPassed"/>
    public void SendPassed(TimeSpan now)
    {
        (var open, _open) = (_open, default);
        if (open.Stream is { } stream && _messages.Count > 0)
            Outbox.Transport.Tell(CloseFrame(stream, open.After, fresh: _messages.Count, chunk: null, now));
    }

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
            Outbox.Transport.Tell(isFollowed ? frame with { IsFollowed = true } : frame);
        }
    }

    /// <inheritdoc cref="OutboundLink{TItem, TPermit}.MayPostpone"/>
    public bool MayPostpone(in Acknowledgement acknowledgement) =>
        acknowledgement.IsPlain && acknowledgement.Marker == Markers.Pending.LastAnswered
        && Outstanding < Policy.AckAfterMessages / 2
        && _streams[0].BytesInFlight + _streams[1].BytesInFlight < Policy.AckAfterBytes
        && !_streams[2].HasUnacknowledged
        && Validate(acknowledgement) == AckVerdict.Accepted;

    /// <summary>Validates an acknowledgement, and completes the messages that it covers.</summary>
    public AckOutcome OnAck(in Acknowledgement acknowledgement, TimeSpan now)
    {
        if (Validate(acknowledgement) is not AckVerdict.Accepted and var verdict)
            return new(verdict, [], false);
        var hasNewMarker = acknowledgement.Marker > Markers.Pending.LastAnswered;
        if (acknowledgement.Marker >= Markers.Pending.LastAnswered)
            _picker.Mailbox = acknowledgement.Mailbox;
        var markers = hasNewMarker ? SettleMarkers(acknowledgement, now) : [];
        var (hasProgress, hasConfirmed, unconfirmed) = (false, false, _unconfirmed);
        foreach (var report in acknowledgement.Streams)
        {
            var before = _streams[report.Class.Index].Confirmations;
            hasProgress |= Apply(report, now);
            hasConfirmed |= _streams[report.Class.Index].Confirmations > before;
        }
        if (!hasConfirmed && _unconfirmed > unconfirmed) // The delivery timeout has released these markers.
            markers = [.. markers.Select(static marker => marker with { Latency = null })];
        hasConfirmed |= acknowledgement.BacklogProgress > _backlogProgress;
        _backlogProgress = Math.Max(_backlogProgress, acknowledgement.BacklogProgress);
        RenewAges(acknowledgement, now);
        Outbox.Circuit.Target.OnAck(hasConfirmed, isWaiting: acknowledgement.WaitingMarker != 0, now);
        if (acknowledgement.WaitingMarker > _arrivedMarker)
            Outbox.Circuit.Target.OnWaitingMarker(now);
        // Only a later message can show that the target has lost its backlog. Without one, the backlog must expire.
        if (hasConfirmed || (acknowledgement.WaitingMarker != 0 && Queue.Count > 0))
            Outbox.KeepInFlight(now);
        if (acknowledgement.WaitingMarker != 0 && hasConfirmed)
            PostponeMarkers(TimeSpan.MaxValue, now); // The target is working through a backlog, which may be long.
        else if (hasProgress || markers is [.., { Outcome: MarkerOutcome.Late }])
            PostponeMarkers(Policy.MaxTimeout, now);
        RewindLost(Math.Max(acknowledgement.Marker, acknowledgement.WaitingMarker), now);
        _picker.WithdrawBlockedReplies(now);
        return new(AckVerdict.Accepted, markers, hasProgress, hasConfirmed);
    }

    /// <summary>Records that the peer has answered. No message ages while only the peer's target is stuck.</summary>
    public void OnAnswer(TimeSpan now)
    {
        for (var of = MessageClass.Critical; Mailbox == MailboxState.Stuck && of <= MessageClass.Bulk; of++)
            Queue.OnAcknowledged(of, now);
    }

    /// <summary>Returns all unacknowledged messages to the queue, because the session has ended.</summary>
    public void Requeue(TimeSpan now) => Outbox.Requeue(_streams.SelectMany(s => s.Messages()), now);

    private LinkFrame<TItem> AddMarker(LinkFrame<TItem> frame, TimeSpan timeout, TimeSpan now)
    {
        if (IsDrained)
            frame = frame with { Position = frame.Position with { Ack = Request(isUrgent: true) } };
        var ackDelay = frame.Position.Ack == AckRequest.Delayed ? SessionPolicy.MaxAckDelay : TimeSpan.Zero;
        var number = Markers.Mark(Policy, timeout, HasUnacknowledged, now, ackDelay);
        if (IsDrained || _streams.Sum(static stream => stream.BytesInLink) <= QuietBytes)
            _roundTrip.MeasureWith(number);
        if (IsDrained)
            EndDrain(now);
        foreach (var stream in _streams)
            stream.Trim(); // Not on every ack: a busy stream is often briefly empty, and would reallocate its ring.
        return frame with { Marker = number };
    }

    private LinkFrame<TItem> EmptyFrame() =>
        Frame([], new(MessageClass.Normal, 0, Lowest) { Ack = Request(isUrgent: true) });

    // Sending.

    // While the circuit is not closed, the bulk stream waits, unless it may carry a probe or an awaited reply.
    private bool MaySend(OutboundStream<TItem> stream) =>
        IsClosed || stream.Class != MessageClass.Bulk || _picker.IsCutOffByTarget || Outbox.Circuit.SendsFreely;

    private bool IsBacklogged(OutboundStream<TItem> stream) =>
        MaySend(stream) && (stream.IsRewound || _picker.Next(stream) is not null);

    // A backlogged stream blocks the lower classes, unless it is waiting for memory on the receiver. A partly received
    // message of a lower class may hold that memory. Blocking the rest of that message would keep the memory from being
    // freed. The bypass for replies is never blocked either.
    private bool BlocksLowerClasses(OutboundStream<TItem> stream) =>
        stream.Deferral != Deferral.NoRoom && IsBacklogged(stream) && !IsAboveBypass(stream);

    private bool IsAboveBypass(OutboundStream<TItem> stream) => stream.Class < _picker.Bypass?.Class;

    // A large message that has begun goes on beside higher classes. It holds memory on the receiver, which takes that
    // memory back from a message that stalls.
    private bool MustFinish(OutboundStream<TItem> stream) =>
        IsClosed && (stream.IsRewound ? stream.Next.IsChunk : stream.Partial is not null);

    // A higher class that never pauses would hold the lower ones back until they expire. So a message that has waited
    // for a while leaves beside it, in one frame at a time.
    private static bool IsStarved(OutboundStream<TItem> stream, TimeSpan now) =>
        stream.BytesInLink == 0 && now - stream.YieldsSince >= MaxYieldTime;

    // A newer message may have superseded the one with which the wait began.
    private TimeSpan? WaitingSince(OutboundStream<TItem> stream) =>
        (stream.IsRewound ? stream.Next.Message : _picker.Next(stream)) is { } next
            ? stream.YieldsSince ?? next.EnqueuedAt
            : null;

    private bool IsNext(OutboundStream<TItem> stream) =>
        BlocksLowerClasses(stream) || (IsBacklogged(stream) && HasRoomForNext(stream));

    private bool HasRoomForNext(OutboundStream<TItem> stream) => stream.HasRoom(
        stream.IsRewound ? stream.Next.Bytes : stream.NextBytes(_picker.Next(stream)!, ChunkBytes(stream)), Policy);

    private bool HasRoomForChunk(OutboundStream<TItem> stream) => stream.HasRoom(ChunkBytes(stream), Policy);

    private bool IsWindowFull(OutboundStream<TItem> stream) =>
        (stream.Partial ?? Queue.HeadOf(stream.Class)) is { } next
        && (!stream.HasRoom(stream.NextBytes(next, ChunkBytes(stream)), Policy) || IsHeldBack(stream));

    private bool HasRoomForWaiting(OutboundStream<TItem> stream) => Queue.Stats(stream.Class) is var waiting
        && (waiting.Waiting == 0 || !Queue.HoldOf(stream.Class).HoldsLast)
        && stream is { IsRewound: false, Partial: null, IsPaused: false, Deferral: Deferral.None }
        && stream.SegmentsInFlight + waiting.Waiting <= stream.Window.Messages(Policy)
        && (stream.BytesInFlight + waiting.WaitingBytes <= stream.Window.Bytes(Policy)
            || (stream.SegmentsInFlight + waiting.Waiting == 1 && waiting.WaitingBytes <= ChunkBytes(stream)));

    private int FrameBytes(OutboundStream<TItem> stream) => stream.Class == MessageClass.Bulk
        ? ChunkBytes(stream)
        : Policy.FrameBytesFor(stream.Window.Bytes(Policy));

    // A slow link gets small chunks, so that acknowledgements come often and other classes do not wait long.
    private int ChunkBytes(OutboundStream<TItem> stream) => Math.Min(
        stream.Class == MessageClass.Bulk ? Math.Max(Policy.FrameBytes, Policy.FrameMaxBytes) : Policy.ChunkMaxBytes,
        Math.Max(StreamWindow.MinBulkBytes, stream.Window.Bytes(Policy) / 4));

    private bool IsHeldBack(OutboundStream<TItem> stream)
    {
        if (stream is not { Class: MessageClass.Normal, IsRewound: false, Partial: null, BytesInLink: > 0 }
            || stream.MayProbe
            || Queue.HeadOf(MessageClass.Normal) is null)
            return false;
        var (messages, bytes) = (stream.Window.Messages(Policy), stream.Window.Bytes(Policy));
        return WouldBeCutShort(
            FrameBytes(stream),
            (messages - stream.SegmentsInFlight, messages),
            ((int)(bytes - stream.BytesInFlight), bytes));
    }

    /// <summary>Returns whether a normal message should wait for more room in the window.</summary>
    /// <remarks>
    /// A small frame costs about as much as a full frame. Its acknowledgement also frees only a little room, which
    /// leads to another small frame (TCP's silly window syndrome, RFC 1122, 4.2.3.4). So sending waits for the next
    /// acknowledgement if less than a quarter of the window is free and the next frame would have to be cut short to
    /// fit.
    /// </remarks>
    private bool WouldBeCutShort(int frameBytes, (int Room, int Size) messages, (int Room, int Size) bytes)
    {
        var waiting = Queue.Stats(MessageClass.Normal);
        var count = Math.Min(waiting.Waiting, Policy.FrameMessages);
        return IsCutShort(count, messages)
            || IsCutShort(Math.Min(waiting.WaitingBytes * count / waiting.Waiting, frameBytes), bytes);
    }

    private static bool IsCutShort(long frame, (int Room, int Size) window) =>
        window.Room < frame && window.Room < window.Size / 4;

    // If isFirst is true, the first segment may exceed maxBytes, so that a large segment is not blocked forever. A
    // chunk always gets a frame of its own.
    private LinkFrame<TItem>? BuildFrame(
        OutboundStream<TItem> stream, int maxBytes, bool isFirst, TimeSpan now, out int bytes)
    {
        var (after, last) = (stream.After, stream.Last);
        Chunk? chunk = null;
        _messages.Clear();
        for (bytes = 0; _messages.Count < MaxFrameMessages && chunk is null;)
        {
            var room = isFirst && _messages.Count == 0 ? int.MaxValue : maxBytes - bytes;
            if (!TryPrepareNext(stream, room, mayBeChunk: _messages.Count == 0, now))
                break;
            var segment = stream.Next;
            AddNext(stream);
            bytes += segment.Bytes;
            chunk = segment.IsChunk ? new(segment.Offset, segment.Bytes, segment.Message.Bytes) : null;
        }
        var fresh = (int)Math.Min(_messages.Count, stream.Last - last);
        return _messages.Count == 0 ? null : CloseFrame(stream, after, fresh, chunk, now);
    }

    // Begins the frame for a message that passes the queue. The last quarter of the window is left to Build, which
    // decides whether a small frame is worth sending.
    private bool TryOpen(OutboundStream<TItem> stream, int bytes, TimeSpan now)
    {
        SendPassed(now);
        var (room, chunkBytes) = (stream.Room(Policy), ChunkBytes(stream));
        if (bytes > chunkBytes || stream.IsNearlyFull(Policy) || !stream.HasRoom(bytes, Policy))
            return false;
        _messages.Clear();
        var maxBytes = Math.Min(room.Bytes, Math.Min(chunkBytes, FrameBytes(stream)));
        _open = new(stream, stream.After, Math.Min(room.Messages, MaxFrameMessages), maxBytes);
        return true;
    }

    private void AddNext(OutboundStream<TItem> stream)
    {
        var item = stream.Next.Message.Item;
        _messages.Add(new(stream.Send(Markers.Pending.Last + 1), item));
    }

    private LinkFrame<TItem> CloseFrame(OutboundStream<TItem> stream, long after, int fresh, Chunk? chunk, TimeSpan now)
    {
        var weight = stream.Class == MessageClass.Bulk ? 0 : Math.Min(_messages.Count, fresh + 1);
        Markers.CountSend(weight);
        var ack = Request(isUrgent: EndsPause(now) || stream.IsNearlyFull(Policy));
        return Frame([.. _messages], new(stream.Class, after, Lowest) { Chunk = chunk, Weight = weight, Ack = ack });
    }

    // Records that messages leave, and returns whether they are the first of the session or follow a pause. Such a
    // message may be a command on which the peer exits. If its acknowledgement waited, the next process would get it
    // again, and exit too.
    private bool EndsPause(TimeSpan now)
    {
        if (Times.Since(_lastMessageAt, now) >= Policy.KeepAlive)
            _pauseEndedAt = now;
        _lastMessageAt = now;
        return now == _pauseEndedAt;
    }

    // A recovery and a shutdown wait for each acknowledgement.
    private AckRequest Request(bool isUrgent) =>
        isUrgent || !IsClosed || Outbox.Circuit.IsStopping ? AckRequest.Immediate : AckRequest.Delayed;

    // Selects the stream's next segment, a retransmission before a new segment, and returns whether it may be sent.
    private bool TryPrepareNext(OutboundStream<TItem> stream, int room, bool mayBeChunk, TimeSpan now)
    {
        if (!MaySend(stream))
            return false;
        for (; stream.IsRewound; stream.Skip())
        {
            var next = stream.Next;
            if (next.IsWanted && Outbox.WhyGiveUp(next.Message, null, now) is { } outcome)
                Outbox.Queue.End(next.Message, outcome);
            if (next.IsWanted)
                return next.Bytes <= room && (mayBeChunk || !next.IsChunk) && stream.HasRoom(next.Bytes, Policy);
        }
        if (stream.Partial is { State: PendingState.Ended })
        {
            stream.AbandonPartial();
            stream.Skip();
        }
        return _picker.Next(stream) is { } message && TryAdd(stream, message, room, mayBeChunk, now);
    }

    private bool TryAdd(OutboundStream<TItem> stream, Pending<TItem> message, int room, bool mayBeChunk, TimeSpan now)
    {
        var bytes = stream.NextBytes(message, ChunkBytes(stream));
        if (bytes > room || !(mayBeChunk || bytes == message.Bytes) || !stream.HasRoom(bytes, Policy))
            return false;
        if (message != stream.Partial)
        {
            if (IsClosed ? !Outbox.Pace.TryConsume(now) : _isBuildingFreely && !Outbox.Pace.TryConsumeAtRate(now))
                return false;
            Outbox.Queue.Dequeue(message);
            if (message is { Class: MessageClass.Bulk, Reply: ReplyKind.None })
                Outbox.Circuit.NeedsProbeMessage = false;
        }
        stream.Add(message, bytes);
        return true;
    }

    private LinkFrame<TItem> Frame(ImmutableArray<Numbered<TItem>> messages, StreamPosition position) =>
        new(_nonce, Incarnation, Marker: 0, position, messages);

    // Round-trip measurement. To measure without queueing delay, the stream with the full window is paused until its
    // data has arrived. Lower classes with much data in transit are paused too; higher classes never are.

    private void MeasureIfDue(OutboundStream<TItem> full, TimeSpan now)
    {
        if (Policy.WindowMaxBytes <= Policy.WindowBytes || !_roundTrip.TryBeginDrain(now))
            return;
        foreach (var stream in _streams)
            stream.IsPaused = stream == full || (stream.Class > full.Class && stream.BytesInLink > QuietBytes);
    }

    private void EndDrain(TimeSpan now)
    {
        _roundTrip.EndDrain(now);
        foreach (var stream in _streams)
        {
            if (stream.IsPaused)
                stream.Window.OnDrained();
            stream.IsPaused = false;
        }
    }

    // Acknowledgements.

    private AckVerdict Validate(in Acknowledgement acknowledgement)
    {
        if (acknowledgement.Nonce != _nonce)
            return AckVerdict.WrongNonce;
        if (acknowledgement.Incarnation != Incarnation)
            return AckVerdict.OtherIncarnation;
        if (Math.Max(acknowledgement.Marker, acknowledgement.WaitingMarker) > Markers.Pending.Last)
            return AckVerdict.BeyondSent;
        var before = MessageClass.Critical - 1;
        foreach (var report in acknowledgement.Streams)
        {
            if (report.Class <= before || report.Class > MessageClass.Bulk || !report.IsWellFormed)
                return AckVerdict.Malformed;
            if (report.Received > _streams[report.Class.Index].Last)
                return AckVerdict.BeyondSent;
            before = report.Class;
        }
        return acknowledgement is { Marker: >= 0, Arrived: >= 0 } && Enum.IsDefined(acknowledgement.Mailbox)
            ? AckVerdict.Accepted
            : AckVerdict.Malformed;
    }

    private IReadOnlyList<SettledMarker> SettleMarkers(in Acknowledgement acknowledgement, TimeSpan now)
    {
        Markers.Pending.CountArrived(acknowledgement.Marker, Math.Max(0, acknowledgement.Arrived - _arrived));
        _arrived = acknowledgement.Arrived;
        var delay = Times.Min(acknowledgement.Delay, SessionPolicy.MaxAckDelay);
        var pause = Markers.Pending.OldestLatency(now - delay);
        var markers = Markers.Pending.Settle(acknowledgement.Marker, now, Policy, delay);
        if (markers is [.., var latest])
            _roundTrip.OnSettled(latest, now);
        // The reported delay is that of the latest marker. The answer to the oldest may have waited for longer.
        return markers.Count > 1 && pause > markers[^1].Latency + SessionPolicy.MaxAckDelay
            ? [markers[0] with { Latency = pause }, .. markers.Skip(1)]
            : markers;
    }

    // Returns whether the report acknowledges something new, or more of a reply that the target may be awaiting.
    private bool Apply(in StreamReport report, TimeSpan now)
    {
        var stream = _streams[report.Class.Index];
        var (deferral, delivered, carried) = (stream.Deferral, _delivered, stream.CarriedBytes);
        var (segments, bytes) = stream.OnReport(report, _settle, Policy, now);
        if (!IsClosed && !Outbox.Circuit.Circuit.IsKeptOpenByApplication)
            stream.Window.OnOutage(now);
        var isBusy = stream.BytesInFlight > Policy.WindowBytes || IsBacklogged(stream);
        stream.Window.OnAck(segments, stream.CarriedBytes - carried, isBusy, Policy, _roundTrip.Value, now);
        AcknowledgedBytes += bytes;
        if (_delivered > delivered)
            Queue.OnAcknowledged(stream.Class, now);
        if (stream.Class == MessageClass.Bulk && _delivered > delivered)
            Outbox.CountBulk(arrived: true, now);
        ReportDeferral(stream, before: deferral, now);
        Outbox.Withdraw(stream.WithdrawRevoked(), now);
        return segments > 0 || stream.CarriedBytes > carried;
    }

    // A peer whose mailboxes have filled its heap may need longer than the maximum age to make room. The classes below
    // the deferred one wait for that too.
    private void RenewAges(in Acknowledgement acknowledgement, TimeSpan now)
    {
        OnAnswer(now);
        if (acknowledgement.RoomProgress <= _roomProgress)
            return;
        _roomProgress = acknowledgement.RoomProgress;
        foreach (var stream in _streams.SkipWhile(static stream => stream.Deferral == Deferral.None))
            Queue.OnAcknowledged(stream.Class, now);
    }

    private void ReportDeferral(OutboundStream<TItem> stream, Deferral before, TimeSpan now)
    {
        if (stream.Deferral == Deferral.None)
            return;
        var delay = stream.Deferral == Deferral.NoTarget ? Outbox.Circuit.Policy.MaxStopTime : TimeSpan.Zero;
        if (stream.Deferral != before)
            stream.ReportDeferralAt = now + delay;
        if (!Times.IsDue(stream.ReportDeferralAt, now))
            return;
        stream.ReportDeferralAt = null;
        Outbox.Transport.Deferred(_picker.IsAtMailboxLimit ? Deferral.NoRoom : stream.Deferral);
    }

    private void Settle(Segment<TItem> segment, DeliveryStatus status)
    {
        if (status == DeliveryStatus.Unconfirmed)
            _unconfirmed++;
        if (status != DeliveryStatus.Delivered)
        {
            Outbox.Fail(segment.Message, status);
            return;
        }
        _delivered++;
        if (segment.IsLast)
            Outbox.Queue.End(segment.Message, PendingOutcome.Delivered);
    }

    private void RewindLost(long arrivedMarker, TimeSpan now)
    {
        if (arrivedMarker <= _arrivedMarker)
            return;
        _arrivedMarker = arrivedMarker;
        foreach (var stream in _streams)
        {
            if (stream.RewindIfMissing(arrivedMarker))
                OnLoss(stream, now);
        }
    }

    private void OnLoss(OutboundStream<TItem> stream, TimeSpan now)
    {
        _losses++;
        if (stream.Class == MessageClass.Bulk)
            Outbox.CountBulk(arrived: false, now);
        var retries = Outbox.Circuit.IsDetoured ? (int?)null : stream.Next.Retries++;
        if (Outbox.WhyGiveUp(stream.Next.Message, retries, now) is { } outcome)
            Outbox.Queue.End(stream.Next.Message, outcome);
    }

    // Extends the deadlines of the waiting markers after a sign of life from the peer, because the markers may merely
    // be delayed by queued data or a longer route. The new deadline is one timeout after the peer sent that sign, which
    // is taken to be one round trip ago. Counting from then, not from now, keeps the extension from delaying the
    // detection of a peer that hangs.
    private void PostponeMarkers(TimeSpan maxWait, TimeSpan now)
    {
        if (Markers.Pending.Waiting == 0)
            return;
        var timeout = Outbox.Circuit.Timeout;
        var wait = Times.Max(timeout - Times.Min(_roundTrip.Value, timeout / 2), Outbox.Circuit.Target.MinTimeout);
        Markers.Pending.Postpone(now + Times.Min(wait, timeout), maxWait);
    }

    // A frame that still takes messages, and the room that it has left.
    private record struct OpenFrame(OutboundStream<TItem>? Stream, long After, int Messages, long Bytes);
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
