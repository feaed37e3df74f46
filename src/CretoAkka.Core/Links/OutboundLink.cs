using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// The sending side of the connection to one peer. It opens a session, sends the waiting messages, checks with markers
/// and pings whether the peer receives them, and begins a new session when the peer has restarted.
/// </summary>
/// <remarks>
/// <para>
/// The link decides what to send and when, and what an answer means. Its owner provides the clock, the transport and
/// the circuit.
/// </para>
/// <para>
/// Call <see cref="Elapse"/> and then <see cref="Advance"/> after every event, and at the time that
/// <see cref="NextDue"/> returns. Call <see cref="Entered"/> for every change of the circuit's state, in their order.
/// Mutable and not thread-safe.
/// </para>
/// </remarks>
/// <typeparam name="TItem">The type of the messages.</typeparam>
/// <typeparam name="TPermit">The permit that the outcome of a probe returns to the circuit.</typeparam>
public sealed class OutboundLink<TItem, TPermit>
{
    // If a wake-up is later than this, this process was paused, and its peers are not the cause of missed deadlines.
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(250);

    private readonly ICircuitDoor<TPermit> _gate;
    private readonly IPeerWay<TItem> _transport;
    private readonly OutboundQueue<TItem> _queue;
    private readonly DrainPace _pace;
    private readonly PingLog<TPermit> _pings = new();
    private readonly Dictionary<long, TPermit> _markers = [];
    private readonly Queue<LostMessage<Pending<TItem>>> _lost = [];
    private LinkPolicy _policy;
    private SessionSender<Pending<TItem>>? _sender;
    private long? _incarnation;
    private TimeSpan? _renewedAt;
    private TimeSpan _nextMarker;
    private TimeSpan? _wakeAt;

    // The state that Entered was last called with. The link does nothing for a newer state before that call.
    private CircuitState _state = CircuitState.Closed;

    /// <summary>Creates a link that has not sent anything.</summary>
    /// <param name="door">The peer's circuit.</param>
    /// <param name="way">The transport to the peer.</param>
    /// <param name="queue">The queue of waiting messages, which the owner fills.</param>
    /// <param name="pace">
    /// Limits how fast messages leave after the circuit has closed. The owner calls its <see cref="DrainPace.Begin"/>.
    /// </param>
    /// <param name="policy">The settings.</param>
    public OutboundLink(
        ICircuitDoor<TPermit> door, IPeerWay<TItem> way, OutboundQueue<TItem> queue, DrainPace pace, LinkPolicy policy)
    {
        (_gate, _transport, _queue, _pace, _policy) = (door, way, queue, pace, policy);
        _trickle = new(policy.ProbeInterval);
        Nonce = way.NextNonce();
    }

    /// <summary>The nonce of the session that is open or being opened.</summary>
    public ulong Nonce { get; private set; }

    /// <summary>Whether the session is open, because the peer has answered.</summary>
    public bool IsEstablished => _sender is not null;

    /// <summary>Identifies the peer's process in this session; null if the session is not open.</summary>
    public long? Incarnation => _sender?.Incarnation;

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public int Outstanding => _sender?.OutstandingMessages ?? 0;

    /// <summary>Whether all waiting messages would be sent at once.</summary>
    public bool HasRoomForAll => _state == CircuitState.Closed
        && _gate.Circuit.State == _state
        && _sender is not null
        && _transport.IsUp
        && _pace.NextAt == TimeSpan.Zero
        && _sender.OutstandingMessages + _queue.Count <= Numbers.WindowMessages
        && (_sender.OutstandingBytes + _queue.Bytes <= _sender.WindowBytes
            || _sender.OutstandingMessages + _queue.Count == 1);

    private SessionPolicy Numbers => _policy.Session;

    private TimeSpan Timeout => Numbers.TimeoutFor(_gate.Timeout);

    private TimeSpan MarkerInterval => Numbers.MarkerInterval(Timeout);

    /// <summary>Applies new settings to the session.</summary>
    /// <param name="changed">The new settings.</param>
    /// <exception cref="ArgumentException">
    /// The session is open, and <see cref="SessionPolicy.WindowMessages"/> differs.
    /// </exception>
    public void Follow(SessionPolicy changed)
    {
        _policy = _policy with { Session = changed };
        _sender?.Follow(changed);
    }

    /// <summary>Sends everything that is due. Call <see cref="Elapse"/> before.</summary>
    /// <param name="now">The current monotonic time.</param>
    public void Advance(TimeSpan now)
    {
        if (_gate.Circuit.State != _state)
            return;
        GiveUpTransfer(now);
        if (_state == CircuitState.Open)
            PingOpenPeer(now);
        else if (_sender is null || !_isPingAnswered)
            PingForSession(now);
        else
            Pump(now);
        Trickle(now);
    }

    /// <summary>
    /// Returns when to call <see cref="Advance"/> next. If the next call is much later, the link assumes that this
    /// process was paused.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="besides">When the owner will call in any case; null if it has no such time.</param>
    /// <returns>Null if there is nothing to do before something else happens.</returns>
    public TimeSpan? NextDue(TimeSpan now, TimeSpan? besides = null)
    {
        var next = Sooner(
            Sooner(NextSend(now), besides),
            Sooner(_pings.NextDeadline, Sooner(_sender?.NextDeadline, _queue.NextExpiry)));
        _wakeAt = next is { } at ? Later(at, now) : null;
        return next;
    }

    /// <summary>Records that the circuit has changed its state. Sends nothing.</summary>
    /// <param name="state">The new state.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Entered(CircuitState state, TimeSpan now)
    {
        _markers.Clear(); // What they are bound to has passed; a late answer is a sample all the same.
        _pings.EndAll();
        if (_state == CircuitState.Closed && state != CircuitState.Closed)
        {
            _trickle = new(_policy.ProbeInterval);
            var quiet = (now - _closedAt).Ticks / _gate.OpenTimeout.Ticks;
            (_trips, _relapses) = ((int)Math.Max(0, _trips - quiet), (int)Math.Max(0, _relapses - quiet) + 1);
        }
        _state = state;
        _isPingAnswered = state == CircuitState.Closed;
        (_nextMarker, _checkAt) = (TimeSpan.Zero, null);
        if (state == CircuitState.Closed)
        {
            _closedAt = now;
            _sender?.MeasureAnew();
        }
        else if (state == CircuitState.Open)
            CountTrip(now);
        else
            (_nextPing, _resolve, _isFirstPingDue) = (now + WaitForTurn(), true, true);
    }

    private TimeSpan? NextSend(TimeSpan now)
    {
        if (_gate.Circuit.State != _state)
            return null;
        if (_state == CircuitState.Open || _sender is null || !_isPingAnswered)
            return Sooner(_nextPing, NextTrickle(now));
        // The pace only matters if a message may leave. Otherwise Advance would not use it, and its time would be due
        // at once again and again.
        var marker = Sooner(MarkerDue(), NextTrickle(now));
        return _state == CircuitState.Closed && !_asking && _transport.IsUp
            && (Head is { } head ? _sender.HasRoom(FirstBytes(head)) : MayContinue) && _pace.NextAt > TimeSpan.Zero
            ? Sooner(marker, _pace.NextAt)
            : marker;
    }

    private static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;

    private static TimeSpan Earlier(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan? Sooner(TimeSpan? a, TimeSpan? b) => a is null || b < a ? b ?? a : a;

    // Frames contain lost messages first, then waiting ones, then sometimes a marker.

    // Reused for each frame.
    private readonly List<Numbered<TItem>> _filling = [];

    // Whether the frame that is being filled contains a bulk message, which has a frame of its own.
    private bool _bulkLeaves;

    // A half-open circuit sends one frame with each probe.
    private const int HalfOpenFrames = 1;

    // Whether the next probe must first show which of the earlier messages were lost. They are sent before the waiting
    // ones.
    private bool _asking;

    // Whether the next marker must leave at once, because there is a new connection.
    private bool _isMarkerUrgent;

    private TimeSpan MarkerDue() => _state == CircuitState.HalfOpen || _isMarkerUrgent
        ? _nextMarker
        : Earlier(_checkAt ?? TimeSpan.MaxValue, Later(_nextMarker, _sender!.MarkerDueAt(Timeout)));

    private void Pump(TimeSpan now)
    {
        var isMarked = TryAskMarker(now, out var permit);
        var most = _state == CircuitState.Closed ? int.MaxValue : isMarked ? HalfOpenFrames : 0;
        var frames = Fill(now, most);
        if (_state != CircuitState.Closed)
            Trickled += frames?.Sum(f => f.Messages.Length) ?? 0;
        if (frames is not null && !isMarked)
            isMarked = TryAskMarker(now, out permit); // What goes out on an idle link makes one due, and carries it.
        if (isMarked)
            Mark(frames ??= new(1), permit!, now);
        if (frames is null)
            return;
        for (var i = 1; i <= frames.Count; i++)
        {
            // A frame with a single message may be of any size, so it never announces the next one.
            var frame = frames[i - 1];
            var isFollowed = i < frames.Count && frame.Messages.Length > 1 && i % _sender!.FramesPerAck != 0;
            _transport.Tell(isFollowed ? frame with { IsFollowed = true } : frame);
        }
    }

    private bool TryAskMarker(TimeSpan now, [MaybeNullWhen(false)] out TPermit permit)
    {
        permit = default;
        if (now < MarkerDue())
            return false;
        if (_checkAt <= now)
            _nextCheck = now + _policy.ProbeInterval;
        (_isMarkerUrgent, _checkAt) = (false, null);
        _gate.MarkersEvery(MarkerInterval);
        _starves = !_gate.TryAdmit(now, Timeout, out permit);
        _nextMarker = _starves || _state == CircuitState.HalfOpen ? now + MarkerInterval : TimeSpan.Zero;
        return !_starves;
    }

    private void Mark(List<LinkFrame<TItem>> frames, TPermit permit, TimeSpan now)
    {
        var number = _sender!.Mark(now, Timeout);
        _markers[number] = permit;
        if (frames.Count == 0 || frames[^1].IsBulk)
            frames.Add(Frame([])); // Whatever becomes of a bulk message, the marker goes its own way.
        frames[^1] = frames[^1] with { Marker = number };
    }

    // Returns null if nothing leaves.
    private List<LinkFrame<TItem>>? Fill(TimeSpan now, int most)
    {
        List<LinkFrame<TItem>>? frames = null;
        var size = _state == CircuitState.Closed ? _sender!.FrameBytes : Numbers.FrameBytes;
        while ((frames?.Count ?? 0) < most)
        {
            var bytes = 0;
            _bulkLeaves = false;
            _filling.Clear();
            while (_filling.Count < MostInFrame && TryNext(now, size, ref bytes, out var next))
                _filling.Add(next);
            if (_filling.Count == 0)
                break;
            (frames ??= new(1)).Add(Frame([.. _filling], _bulkLeaves));
        }
        return frames;
    }

    // A probe carries at most as many messages as its receiver acknowledges together.
    private int MostInFrame => _state == CircuitState.Closed
        ? Numbers.FrameMessages
        : Math.Min(Numbers.FrameMessages, Numbers.AckEvery);

    private bool TryNext(TimeSpan now, int frameBytes, ref int bytesInFrame, out Numbered<TItem> next)
    {
        if (!_transport.IsUp || _bulkLeaves)
        {
            next = default;
            return false;
        }
        if (TryLost(now, frameBytes, ref bytesInFrame, out next))
            return true;
        if (_lost.Count > 0 || _asking || !_pace.Allows(now))
            return false;
        if (TryNextPart(ref bytesInFrame, out next))
            return true;
        if ((_filling.Count == 0 && IsHeldBack(frameBytes)) || !TryWaiting(frameBytes, ref bytesInFrame, out next))
            return false;

        _pace.Take();
        return true;
    }

    private bool TryLost(TimeSpan now, int most, ref int bytesInFrame, out Numbered<TItem> next)
    {
        next = default;
        while (_lost.TryPeek(out var lost))
        {
            if (!GiveUp(lost, now)
                && (!Fits(lost.Item.Bytes, bytesInFrame, most) || (IsBulk(lost.Item) && bytesInFrame > 0)))
                return false;
            _lost.Dequeue();
            if (_sender!.Resend(lost.Number))
            {
                _bulkLeaves = IsBulk(lost.Item);
                next = Take(lost.Number, lost.Item, ref bytesInFrame);
                return true;
            }
        }
        return false;
    }

    private bool TryWaiting(int most, ref int bytesInFrame, out Numbered<TItem> next)
    {
        next = default;
        if (Head is not { } head || !_sender!.HasRoom(FirstBytes(head)) || !Fits(head.Bytes, bytesInFrame, most)
            || (IsBulk(head) && bytesInFrame > 0))
            return false;
        _bulkLeaves = IsBulk(head);
        if (_state == CircuitState.Closed)
        {
            _queue.TryDequeue(out head!);
            _transport.Taken(head);
        }
        else
        {
            head = _queue.TakeTrickle(1, 1)[0];
        }
        var parts = PartsOf(head);
        if (parts > 1)
            Begin(new Transfer<TItem>(head, new(_sender.Highest + 1, 0, parts), IsWaiting: false));
        next = Take(_sender.Add(head, FirstBytes(head), !IsBulk(head)), head, ref bytesInFrame);
        return true;
    }

    // While the circuit is not closed, the most important messages are sent first.
    private Pending<TItem>? Head => _state == CircuitState.Closed ? _queue.Head : _queue.TrickleHead;

    private static bool IsBulk(Pending<TItem> message) => message.Class == MessageClass.Bulk;

    private static bool Fits(int bytes, int bytesInFrame, int most) =>
        bytesInFrame == 0 || bytesInFrame + bytes <= most;

    private bool GiveUp(in LostMessage<Pending<TItem>> lost, TimeSpan now)
    {
        if (WhyGiveUp(lost.Item, lost.Retries, now) is not { } outcome)
            return false;
        if (_sender!.GiveUp(lost.Number))
            End(lost.Item, outcome);
        return true;
    }

    // Returns null if the message is still useful. Retries is null if no part of it was lost.
    private PendingOutcome? WhyGiveUp(Pending<TItem> message, int? retries, TimeSpan now)
    {
        if (_queue.IsPassed(message))
            return PendingOutcome.Superseded;
        if (message.ExpiresAt <= now || now - message.EnqueuedAt >= _policy.Bounds.MaxAge)
            return PendingOutcome.Expired;
        return retries >= _policy.Bounds.MaxRetries ? PendingOutcome.Exhausted : null;
    }

    private void End(Pending<TItem> message, PendingOutcome outcome)
    {
        if (_transfer?.Message == message)
            EndTransfer(isComplete: outcome == PendingOutcome.Delivered);
        if (_queue.End(message, outcome))
            _transport.Ended(message, outcome);
    }

    private static Numbered<TItem> Take(long number, Pending<TItem> message, ref int bytesInFrame)
    {
        bytesInFrame += message.Bytes;
        return new(number, message.Item);
    }

    private LinkFrame<TItem> Frame(ImmutableArray<Numbered<TItem>> messages, bool isBulk = false) =>
        new(Nonce, _sender!.Incarnation!.Value, _sender.Lowest, 0, isBulk, messages)
        {
            Part = isBulk ? _transfer?.Part : null,
            Abandoned = _abandoned,
        };

    // A large bulk message is sent in parts if the peer can join them. So other messages wait for one part at most.
    // Only one such message is sent at a time, and only one of its parts is in flight.

    private Transfer<TItem>? _transfer;

    // The number of the first part of the last message that was given up. The peer then removes the parts that it has.
    private long _abandoned;

    private int PartsOf(Pending<TItem> message) =>
        IsBulk(message) && message.Bytes > _queue.MaxBulkBytes && _transport.JoinsParts
            ? ((message.Bytes - 1) / _queue.MaxBulkBytes) + 1
            : 1;

    // The size of what is sent first: the first part, or the whole message.
    private int FirstBytes(Pending<TItem> message) =>
        PartsOf(message) is > 1 and var parts ? message.Bytes / parts : message.Bytes;

    private bool MayContinue => _transfer is { IsWaiting: true } && _queue.Head is null
        && _sender!.HasRoom(_transfer.Bytes);

    private void Begin(Transfer<TItem> transfer) => (_transfer, _abandoned) = (transfer, 0);

    // A part has a frame of its own, like every bulk message.
    private bool TryNextPart(ref int bytesInFrame, out Numbered<TItem> next)
    {
        next = default;
        if (_state != CircuitState.Closed || bytesInFrame > 0 || !MayContinue)
            return false;
        var (message, bytes) = (_transfer!.Message, _transfer.Bytes);
        (_transfer, _bulkLeaves) = (_transfer.Sent(), true);
        next = Take(_sender!.Add(message, bytes, counts: false), message, ref bytesInFrame);
        return true;
    }

    // Returns whether another part follows the one that has arrived.
    private bool Continues(Pending<TItem> message)
    {
        if (_transfer is not { Part.IsLast: false } transfer || transfer.Message != message)
            return false;
        _transfer = transfer.Next();
        return true;
    }

    // Between two parts nothing of the message is in flight, so no loss can end it. Its limits are checked here
    // instead.
    private void GiveUpTransfer(TimeSpan now)
    {
        if (_transfer?.Message.State == PendingState.Ended)
            EndTransfer(isComplete: false); // It expired while the circuit was open.
        else if (_transfer is { IsWaiting: true, Message: var message } && WhyGiveUp(message, null, now) is { } outcome)
            End(message, outcome);
    }

    private void EndTransfer(bool isComplete) =>
        (_transfer, _abandoned) = (null, isComplete ? 0 : _transfer!.Part.First);

    // Sending is delayed while the window has little room.

    // A small frame costs about as much as a full one. It is also acknowledged alone, which makes room for just another
    // small one. So no frame begins in the last quarter of the window if the remaining room would make it shorter (as
    // in TCP: RFC 1122, 4.2.3.4). The next acknowledgement makes room. Critical messages never wait for this, and a
    // bulk message is a frame of its own.
    private bool IsHeldBack(int frameBytes)
    {
        if (Head is not { Class: MessageClass.Normal })
            return false;
        var waiting = _queue.Stats(MessageClass.Normal);
        var messages = Math.Min(waiting.Waiting, Numbers.FrameMessages);
        var bytes = Math.Min(waiting.WaitingBytes * messages / waiting.Waiting, frameBytes);
        return IsCutShort(messages, _sender!.RoomMessages, Numbers.WindowMessages)
            || IsCutShort(bytes, _sender.RoomBytes, _sender.WindowBytes);
    }

    private static bool IsCutShort(long frame, int room, int window) => room < frame && room < window / 4;

    // Rate-limited sending while the circuit is open: only a little, and the most important messages first. With it, a
    // healthy peer whose circuit an operator holds open keeps up with its protocol.

    private TricklePace _trickle;

    // The marker of the last rate-limited frame. Its acknowledgement shows what arrived, but counts as neither success
    // nor failure, because it has no permit.
    private long _trickleMarker;

    // Whether no permit was left for the last marker. While half-open, messages leave with probes, so none leave if
    // calls hold all permits.
    private bool _starves;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long Trickled { get; private set; }

    private bool MayTrickle => _sender is not null
        && _transport.IsUp
        && _gate.Circuit.Mode != CircuitMode.Quarantined
        && _gate.Circuit.State == _state
        && (_state == CircuitState.Open
            || (_state == CircuitState.HalfOpen && (_isFirstPingDue || (_isPingAnswered && !_asking && _starves))));

    private bool HasTrickle => _lost.Count > 0 || (_queue.TrickleHead is { } head && _sender!.HasRoom(head.Bytes));

    // A circuit that an operator holds open has no probes. Without this marker, lost messages would never be noticed.
    private bool MustAsk => _gate.Circuit.Mode == CircuitMode.ForcedOpen
        && _sender is { OutstandingMessages: > 0, Markers: 0 };

    private TimeSpan? NextTrickle(TimeSpan now) =>
        MayTrickle && (HasTrickle || MustAsk) ? _trickle.NextAt(now) : null;

    private void Trickle(TimeSpan now)
    {
        while (MayTrickle && (HasTrickle || MustAsk) && _trickle.Allowance(now) is > 0 and var most)
        {
            var payloads = Gather(Math.Min(most, Numbers.FrameBytes), now, out var bytes);
            if (payloads.Count > 0 || MustAsk)
                LetGo(payloads, bytes, now);
        }
    }

    private List<Numbered<TItem>> Gather(int most, TimeSpan now, out int bytes)
    {
        var payloads = new List<Numbered<TItem>>();
        (bytes, _bulkLeaves) = (0, false);
        while (!_bulkLeaves
            && (TryLost(now, most, ref bytes, out var next)
                || (_lost.Count == 0 && TryWaiting(most, ref bytes, out next))))
            payloads.Add(next);
        return payloads;
    }

    private void LetGo(List<Numbered<TItem>> payloads, int bytes, TimeSpan now)
    {
        var frames = payloads.Chunk(MostInFrame).Select(part => Frame([.. part], _bulkLeaves)).ToList();
        if (frames.Count == 0 || _bulkLeaves)
            frames.Add(Frame([]));
        _trickleMarker = _sender!.Mark(now, Timeout);
        frames[^1] = frames[^1] with { Marker = _trickleMarker };
        _trickle = _trickle.Sent(bytes, now);
        Trickled += payloads.Count;
        foreach (var frame in frames)
            _transport.Tell(frame);
    }

    // Acknowledgements.

    /// <summary>Applies an acknowledgement. Call it only while <see cref="IsEstablished"/> is true.</summary>
    /// <param name="acknowledgement">The acknowledgement.</param>
    /// <param name="isProven">Whether it is authenticated, so that only the peer can have sent it.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>
    /// <see cref="AckVerdict.Accepted"/>: it was applied. <see cref="AckVerdict.WrongNonce"/>: it was ignored.
    /// <see cref="AckVerdict.OtherIncarnation"/>: the peer has restarted, and a new session begins.
    /// <see cref="AckVerdict.Malformed"/>: it cannot be true. This counts as a failure, and a new session begins.
    /// </returns>
    public AckVerdict Take(in Acknowledgement acknowledgement, bool isProven, TimeSpan now)
    {
        var result = _sender!.Take(acknowledgement, now);
        Fail(result.Expired, now);
        switch (result.Verdict)
        {
            case AckVerdict.Accepted:
                Settle(result, now);
                if (!isProven || result.Settled.Count + result.Delivered.Count > 0)
                    Hear(now); // One that somebody repeats settles nothing.
                return AckVerdict.Accepted;
            case AckVerdict.OtherIncarnation when !isProven:
                Begin(acknowledgement.Incarnation, now);
                return AckVerdict.OtherIncarnation;
            case AckVerdict.WrongNonce:
                return AckVerdict.WrongNonce;
            default:
                FailAndBegin(now);
                return AckVerdict.Malformed;
        }
    }

    /// <summary>
    /// Counts a failure and begins a new session. Call it if the peer contradicts itself, for example if it
    /// acknowledges what was never sent: its other answers cannot be trusted either.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void FailAndBegin(TimeSpan now)
    {
        FailByLoss(now);
        _isDistrusted = true;
        Begin(_incarnation, now);
    }

    /// <summary>
    /// Begins a new session after the owner has ended all messages in the queue. Nothing is in flight any more.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Abandon(TimeSpan now)
    {
        if (_sender is not null)
            Begin(_incarnation, now);
        _transport.Left();
    }

    private void Settle(AckResult<Pending<TItem>> result, TimeSpan now)
    {
        foreach (var message in result.Delivered)
        {
            if (!Continues(message))
                End(message, PendingOutcome.Delivered);
            if (IsBulk(message))
                _gate.CountBulk(arrived: true, now);
        }
        Return(result);
        foreach (var lost in result.Lost)
            Lose(lost, now);
        if (result.Settled.Count > 0)
            _asking = false;
        foreach (var marker in result.Settled)
            Settle(marker, now);
    }

    private void Return(AckResult<Pending<TItem>> result)
    {
        var unreadable = 0; // Both lists are in the order of numbers.
        foreach (var message in result.Undeliverable)
        {
            var isUnreadable = unreadable < result.Unreadable.Count && result.Unreadable[unreadable] == message;
            if (isUnreadable)
                unreadable++;
            _transport.NotTaken(message, isUnreadable);
            End(message, PendingOutcome.Exhausted);
        }
    }

    private void Lose(in LostMessage<Pending<TItem>> lost, TimeSpan now)
    {
        _lost.Enqueue(lost);
        if (IsBulk(lost.Item))
            _gate.CountBulk(arrived: false, now);
    }

    private void Settle(in SettledMarker marker, TimeSpan now)
    {
        if (marker.Number == _trickleMarker && marker.Outcome != MarkerOutcome.Loss)
            _trickle = _trickle.Acknowledged(_trickle.Frame, now);
        if (!_markers.Remove(marker.Number, out var permit))
            _gate.Late(marker.Latency, now);
        else if (marker.Outcome == MarkerOutcome.Success)
        {
            _isDistrusted = false;
            _gate.Succeed(permit, marker.Latency, now);
        }
        else
            _gate.FailByLoss(permit, marker.Latency, now);
    }

    // Returns unacknowledged messages to the queue, and begins a session with another nonce.
    private void Begin(long? incarnation, TimeSpan now)
    {
        VoidProbes(now);
        _pings.Clear();
        _lost.Clear();
        _transport.Left();
        _transport.Ended(_queue.Requeue(_sender!.Drain(), now));
        if (_transfer is { IsWaiting: true, Message: var message })
            _transport.Ended(_queue.Requeue([message], now));
        (_transfer, _abandoned) = (null, 0);
        _trickleMarker = 0;
        (_sender, Nonce, _asking, _resolve, _nextPing) = (null, _transport.NextNonce(), false, true, now);
        if (incarnation is { } process && process != _incarnation)
            Renew(process, now);
    }

    // A restart begins a new generation. Answers to earlier pings then no longer make the circuit half-open, so the
    // next ping is due at once. If the peer restarts again too soon, this counts as a failure, and what is in flight
    // still counts. Otherwise a peer could escape all unanswered probes by naming another process each time.
    private void Renew(long incarnation, TimeSpan now)
    {
        _isDistrusted = IsSoon(_renewedAt, now);
        (_incarnation, _renewedAt) = (incarnation, now);
        _gate.Renew(isTrusted: !_isDistrusted, now);
        _nextPing = _isDistrusted ? now + MarkerInterval : now;
        if (_isDistrusted)
            FailByLoss(now);
    }

    // Peers that lose what they received. That such a peer answers pings shows little.

    // True after a contradiction, or after the peer says that it does not know the session, until it acknowledges
    // messages again. Until then an answered ping is no success. Otherwise each new session would compensate for the
    // last failure.
    private bool _isDistrusted;
    private TimeSpan? _forgotAt;

    /// <summary>Begins a new session, because the peer says that it does not know this one.</summary>
    /// <remarks>
    /// <para>
    /// This is normal once, for example if the peer has removed this node and added it again. If it happens again
    /// within the open timeout, it counts as a failure. Otherwise a peer could escape everything that it leaves
    /// unacknowledged.
    /// </para>
    /// <para>
    /// A third party can cause this too, by opening sessions in this node's name, or, if messages are signed, by
    /// repeating old ones. So it is only a failure if the peer has acknowledged nothing in between.
    /// </para>
    /// </remarks>
    /// <param name="incarnation">Identifies the peer's process.</param>
    /// <param name="now">The current monotonic time.</param>
    public void BeginForgotten(long incarnation, TimeSpan now)
    {
        if (incarnation == _incarnation)
        {
            if (_isDistrusted && IsSoon(_forgotAt, now))
                FailByLoss(now);
            (_forgotAt, _isDistrusted) = (now, true);
        }
        Begin(incarnation, now);
    }

    // If no permit is left, this uses the permit of a marker that is in flight.
    private void FailByLoss(TimeSpan now)
    {
        if (_gate.TryAdmit(now, Timeout, out var permit))
            _gate.FailByLoss(permit, null, now);
        else if (_markers.Count > 0)
        {
            var (number, marked) = _markers.First();
            _markers.Remove(number);
            _gate.FailByLoss(marked, null, now);
        }
    }

    private bool IsSoon(TimeSpan? before, TimeSpan now) => now - before < _gate.OpenTimeout;

    // Pings open a session, check a peer whose circuit is open, and are the first probe of a half-open circuit.

    private static readonly TimeSpan LeastPatience = TimeSpan.FromSeconds(1);

    private TimeSpan _nextPing;
    private long _heardIn = -1;
    private long _backIn = -1;
    private long _goneIn = -1;

    // When to check the peer because other members report it; null: they do not. The other two times limit how often
    // reports can cause a check and bring a ping forward. A report that comes earlier takes effect then, so no report
    // uses up what a later one needs.
    private TimeSpan? _checkAt;
    private TimeSpan _nextCheck;
    private TimeSpan _nextReturn;

    // The number of trips that still count. As with the back-off, each open timeout spent closed subtracts one. If they
    // were forgotten at once, a peer that answers pings but fails right after the circuit closes would be isolated for
    // only one interval each time.
    private int _trips;
    private TimeSpan _closedAt;

    // Those of the trips in which a closed circuit opened. A peer that recovers and fails again must wait for its
    // interval, whatever it sends.
    private int _relapses;

    // Whether a ping was answered since the circuit became half-open.
    private bool _isPingAnswered = true;

    // Whether the first ping of a half-open circuit was not sent yet: it waits for its turn or for a permit. Until then
    // messages leave as while the circuit was open.
    private bool _isFirstPingDue;
    private bool _resolve;

    /// <summary>
    /// Records that the peer sent something. If the circuit is open, the next ping may leave at once, but only one in
    /// each generation.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Hear(TimeSpan now)
    {
        if (_state != CircuitState.Closed)
            _trickle = _trickle.Heard();
        BringForward(ref _heardIn, now);
    }

    /// <summary>
    /// Records that somebody else reports something about the peer. If the circuit is open, the next ping may leave at
    /// once. Nothing else changes.
    /// </summary>
    /// <remarks>
    /// Each of the two hints can do this once in each generation. So reports that the peer is gone do not use up the
    /// ping that is needed when it is back.
    /// </remarks>
    /// <param name="mayBeBack">Whether the peer may be back. If false, it may be gone.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Hint(bool mayBeBack, TimeSpan now)
    {
        if (mayBeBack)
            BringForward(ref _backIn, now);
        else
            BringForward(ref _goneIn, now);
    }

    /// <summary>
    /// Records that more members than may be faulty report that their circuits to the peer have opened. If this circuit
    /// is closed and no answer is awaited, the next marker leaves at once. Its outcome counts as that of any marker.
    /// The reports themselves count as neither success nor failure.
    /// </summary>
    /// <remarks>
    /// This happens at most once in each <see cref="LinkPolicy.ProbeInterval"/>, however many reports there are.
    /// </remarks>
    /// <param name="now">The current monotonic time.</param>
    public void HearOfFailure(TimeSpan now)
    {
        if (_state == CircuitState.Closed && _sender is not null && _markers.Count == 0)
            _checkAt ??= Later(now, _nextCheck);
    }

    /// <summary>
    /// Records that more members than may be faulty report that their circuits to the peer have closed again. If this
    /// circuit is open, the next ping leaves when it is this node's turn.
    /// </summary>
    /// <remarks>
    /// This happens at most once in each <see cref="LinkPolicy.ProbeInterval"/>, however many reports there are.
    /// </remarks>
    /// <param name="now">The current monotonic time.</param>
    public void HearOfReturn(TimeSpan now)
    {
        var at = Later(now + _transport.Turn, _nextReturn);
        if (_state == CircuitState.Open && _relapses <= 1 && at < _nextPing)
            (_nextPing, _nextReturn) = (at, at + _policy.ProbeInterval);
    }

    /// <summary>
    /// Records that the transport has a new connection. What was sent over the earlier one may be lost. So the peer is
    /// asked at once what arrived, and the lost messages leave before those that wait.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Reconnected(TimeSpan now)
    {
        if (_state == CircuitState.Open)
        {
            BringForward(ref _backIn, now);
            return;
        }
        (_nextPing, _nextMarker) = (now, TimeSpan.Zero);
        _isMarkerUrgent = _sender is not null;
        _asking |= Outstanding > 0;
    }

    /// <summary>
    /// Forgets earlier trips, because an operator has reset the circuit. After the next one, the peer is pinged as
    /// often as after the first.
    /// </summary>
    public void ForgetTrips() => (_trips, _relapses) = (0, 0);

    /// <summary>Returns whether a ping was sent and is not answered yet.</summary>
    /// <param name="ping">The number of the ping.</param>
    public bool Knows(long ping) => _pings.Knows(ping);

    /// <summary>Handles the peer's answer to a ping. The first answer opens the session.</summary>
    /// <param name="number">The number of the ping.</param>
    /// <param name="incarnation">Identifies the peer's process.</param>
    /// <param name="fits">Whether the answer uses the same keys as the answer that opened the session.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>False if the ping is unknown. The answer was then ignored.</returns>
    public bool Welcome(long number, long incarnation, bool fits, TimeSpan now)
    {
        if (!_pings.TryTake(number, out var ping))
            return false;
        if (_sender is not null && !(fits && _sender.Incarnation == incarnation))
        {
            if (ping.IsProbe)
                _gate.Ignore(ping.Permit!, now);
            BeginForgotten(incarnation, now);
            return true;
        }
        if (_incarnation is { } known && known != incarnation)
            Renew(incarnation, now);
        _incarnation = incarnation;
        if (_sender is null)
        {
            _sender = new SessionSender<Pending<TItem>>(Numbers, Nonce, incarnation);
            _nextMarker = TimeSpan.Zero;
        }
        Settle(ping, now);
        return true;
    }

    private void BringForward(ref long usedIn, TimeSpan now)
    {
        if (_state == CircuitState.Open && _relapses <= 1 && _gate.Circuit.Generation != usedIn)
            (usedIn, _nextPing) = (_gate.Circuit.Generation, Earlier(_nextPing, now + _transport.Turn));
    }

    // Circuits that opened together do not ping together. The first ping leaves earlier by this, and all later ones
    // follow it. It still waits for at least half an interval, so that the peer stays cut off for a while.
    private TimeSpan TurnWithinInterval() =>
        TimeSpan.FromTicks(_transport.Turn.Ticks % Math.Max(1, ProbeInterval(0).Ticks / 2));

    // Open periods that began together end together. An answered ping has waited for its turn already.
    private TimeSpan WaitForTurn() =>
        _gate.Circuit.Cause == TransitionCause.OpenExpired ? _transport.Turn : TimeSpan.Zero;

    // The counts stop where the interval is the longest. Otherwise a long outage would delay the pings of a peer for as
    // long as the outage lasted.
    private void CountTrip(TimeSpan now)
    {
        _nextPing = now + ProbeInterval(_trips) - (_trips == 0 ? TurnWithinInterval() : TimeSpan.Zero);
        if (ProbeInterval(_trips - 1) < _gate.OpenTimeout)
            _trips++;
        _relapses = Math.Min(_relapses, Math.Max(_trips, 2));
    }

    // If the peer does not answer, nothing changes. If it answers, the open period may end early.
    private void PingOpenPeer(TimeSpan now)
    {
        if (now < _nextPing)
            return;
        _nextPing = now + ProbeInterval(_trips - 1);
        var mode = _gate.Circuit.Mode;
        if (mode == CircuitMode.Automatic
            || (mode == CircuitMode.ForcedOpen && _sender is null)) // Nothing trickles without a session.
            Say(now, Timeout, isProbe: false, default);
    }

    private void PingForSession(TimeSpan now)
    {
        if (now < _nextPing)
            return;
        _nextPing = now + MarkerInterval;
        var patience = _state == CircuitState.HalfOpen ? Later(Timeout, LeastPatience) : Timeout;
        if (!_gate.TryAdmit(now, patience, out var permit))
            return;
        if (_isFirstPingDue)
            (_isFirstPingDue, _asking) = (false, Outstanding > 0);
        Say(now, patience, isProbe: true, permit);
    }

    private void Say(TimeSpan now, TimeSpan patience, bool isProbe, TPermit? permit)
    {
        var number = _pings.Add(new(now, now + patience, _gate.Circuit.Generation, isProbe, permit));
        var resolve = _resolve;
        _resolve = false;
        _transport.SayHello(Nonce, number, resolve);
    }

    private TimeSpan ProbeInterval(int trips)
    {
        var interval = _policy.ProbeInterval * Math.Pow(2, Math.Clamp(trips, 0, 16));
        return interval < _gate.OpenTimeout ? interval : _gate.OpenTimeout;
    }

    private void Settle(in Ping<TPermit> ping, TimeSpan now)
    {
        if (!ping.IsProbe)
        {
            _gate.Late(now - ping.SentAt, now);
            _gate.Answer(ping.Generation, now);
            return;
        }
        _isPingAnswered = true;
        if (_isDistrusted)
            _gate.Hear(ping.Permit!, now - ping.SentAt, now);
        else
            _gate.Succeed(ping.Permit!, now - ping.SentAt, now);
    }

    // Deadlines, and pauses of this process, which cancel them.

    /// <summary>Handles all deadlines that have passed. Sends nothing.</summary>
    /// <param name="now">The current monotonic time.</param>
    public void Elapse(TimeSpan now)
    {
        VoidAfterPause(now);
        Expire(now);
    }

    /// <summary>
    /// Cancels the deadlines if this process was paused, because the peer could not have met them. Call it before you
    /// handle an answer.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void VoidAfterPause(TimeSpan now)
    {
        if (_wakeAt is not { } due || now - due <= LongestPause || now - due <= MarkerInterval * 2)
            return;
        VoidProbes(now);
        _sender?.VoidMarkers();
        _nextPing = now;
    }

    private void VoidProbes(TimeSpan now)
    {
        foreach (var ping in _pings.EndAll())
        {
            if (ping.IsProbe)
                _gate.Ignore(ping.Permit!, now);
        }
        foreach (var (_, permit) in _markers)
            _gate.Ignore(permit, now);
        _markers.Clear();
    }

    private void Expire(TimeSpan now)
    {
        foreach (var ping in _pings.Expire(now))
        {
            if (ping.IsProbe)
                _gate.FailBySilence(ping.Permit!, ping.Deadline!.Value - ping.SentAt, now);
        }
        if (_sender is not null)
            Fail(_sender.Expire(now), now);
        if (_queue.NextExpiry <= now)
            _transport.Ended(_queue.Expire(now));
        if (_state == CircuitState.Closed || now < _inFlightCheckedAt + _policy.ProbeInterval)
            return;
        _inFlightCheckedAt = now;
        _transport.Ended(_queue.ExpireInFlight(now)); // Nothing else would end them if the peer never comes back.
    }

    private TimeSpan _inFlightCheckedAt;

    private void Fail(IReadOnlyList<ExpiredMarker> expired, TimeSpan now)
    {
        foreach (var marker in expired)
        {
            if (_markers.Remove(marker.Number, out var permit))
                _gate.FailBySilence(permit, marker.Deadline - marker.SentAt, now);
        }
    }
}

/// <summary>The settings of an <see cref="OutboundLink{TItem, TPermit}"/>.</summary>
/// <param name="Session">The settings of the session.</param>
/// <param name="Bounds">Contains the age and the number of retries after which a lost message is given up.</param>
/// <param name="ProbeInterval">
/// The first interval between pings to a peer whose circuit is open. It doubles with each trip, up to the open timeout.
/// </param>
public sealed record LinkPolicy(SessionPolicy Session, QueuePolicy Bounds, TimeSpan ProbeInterval);

/// <summary>
/// A bulk message that is sent in parts, each after the one before is acknowledged. In its queue it is still one
/// message.
/// </summary>
/// <param name="Message">The message.</param>
/// <param name="Part">The part that is in flight, or is sent next.</param>
/// <param name="IsWaiting">Whether the part is not sent yet.</param>
internal sealed record Transfer<TItem>(Pending<TItem> Message, MessagePart Part, bool IsWaiting)
{
    /// <summary>The size of the part in bytes.</summary>
    public int Bytes => Part.SizeIn(Message.Bytes);

    /// <summary>Returns the transfer after its part has arrived. Another part follows.</summary>
    public Transfer<TItem> Next() => new(Message, Part.Next(), IsWaiting: true);

    /// <summary>Returns the transfer after its part was sent.</summary>
    public Transfer<TItem> Sent() => this with { IsWaiting = false };
}
