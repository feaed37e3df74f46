using System.ComponentModel;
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
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OutboundLink<TItem, TPermit>
{
    // If a wake-up is later than this, this process was paused, and its peers are not the cause of missed deadlines.
    private static readonly TimeSpan MaxWakeUpDelay = TimeSpan.FromMilliseconds(250);

    private readonly LinkCircuit<TPermit> _circuit;
    private readonly IPeerWay<TItem> _transport;
    private readonly Outbox<TItem> _outbox;
    private readonly PingScheduler<TItem, TPermit> _pings;
    private readonly HealthChecks<TPermit> _checks;
    private readonly RestartGuard<TPermit> _restarts;
    private readonly OpenCircuitSender<TItem> _whileOpen;

    // Null until the peer has answered.
    private FrameBuilder<TItem>? _session;
    private TimeSpan? _wakeAt;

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
        (_circuit, _transport) = (new(door, policy), way);
        _outbox = new(_circuit, queue, pace, way, door.CountBulk);
        _pings = new(_circuit, way);
        _checks = new(_circuit);
        _restarts = new(_circuit, _checks);
        _whileOpen = new(_circuit, way);
        Nonce = way.NextNonce();
    }

    /// <summary>The nonce of the session that is open or being opened.</summary>
    public ulong Nonce { get; private set; }

    /// <summary>Whether the session is open, because the peer has answered.</summary>
    public bool IsEstablished => _session is not null;

    /// <summary>Identifies the peer's process in this session; null if the session is not open.</summary>
    public long? Incarnation => _session?.Incarnation;

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public int Outstanding => _session?.Outstanding ?? 0;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long Trickled => _whileOpen.Messages;

    /// <summary>Whether all waiting messages would be sent at once.</summary>
    public bool HasRoomForAll => _circuit.IsClosed
        && _circuit.IsCurrent
        && _transport.IsUp
        && _outbox.Pace.NextAt == TimeSpan.Zero
        && _session is { HasRoomForAll: true };

    /// <summary>The bytes that the peer has acknowledged in this session, including chunks.</summary>
    internal long AcknowledgedBytes => _session?.AcknowledgedBytes ?? 0;

    /// <summary>Whether the peer says that its target actor takes no messages.</summary>
    internal bool IsTargetStuck => _session?.Mailbox == MailboxState.Stuck;

    // The session, if markers may be sent in it: the circuit is closed, or half-open and its first ping was answered.
    private FrameBuilder<TItem>? Active =>
        _circuit.State != CircuitState.Open && _pings.IsProbeAnswered ? _session : null;

    // The session, if messages leave in it at a limited rate. While the circuit is half-open, messages leave with
    // probes instead, unless the first probe is still to come or calls hold all permits.
    private FrameBuilder<TItem>? RateLimited => _transport.IsUp
        && _circuit is { IsCurrent: true, Mode: not CircuitMode.Quarantined }
        && (_circuit.State == CircuitState.Open
            || (_circuit.State == CircuitState.HalfOpen
                && (_pings.IsFirstProbeDue || (Active is { AwaitsLossReport: false } && _checks.LacksPermit))))
            ? _session
            : null;

    /// <summary>Applies new settings to the session.</summary>
    /// <param name="changed">The new settings.</param>
    /// <exception cref="ArgumentException">
    /// The session is open, and <see cref="SessionPolicy.WindowMessages"/> differs.
    /// </exception>
    public void Follow(SessionPolicy changed)
    {
        _circuit.Policy = _circuit.Policy with { Session = changed };
        _session?.ApplySettings(changed);
    }

    /// <summary>Sends everything that is due. Call <see cref="Elapse"/> before.</summary>
    /// <param name="now">The current monotonic time.</param>
    public void Advance(TimeSpan now)
    {
        if (!_circuit.IsCurrent)
            return;
        _session?.GiveUpUseless(now);
        if (_circuit.State == CircuitState.Open)
            _pings.PingOpenPeer(Nonce, IsEstablished, now);
        else if (Active is null)
            Probe(now);
        if (Active is { } session)
            SendFrames(session, now);
        if (RateLimited is { } limited)
            _whileOpen.Send(limited, now);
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
        var deadline = Times.Earliest(_pings.NextDeadline, _session?.Markers.Log.NextDeadline);
        var next = Times.Earliest(
            Times.Earliest(NextSend(now), besides), Times.Earliest(deadline, _outbox.Queue.NextExpiry));
        _wakeAt = next is { } at ? Times.Max(at, now) : null;
        return next;
    }

    /// <summary>Records that the circuit has changed its state. Sends nothing.</summary>
    /// <param name="state">The new state.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Entered(CircuitState state, TimeSpan now)
    {
        if (_circuit.IsClosed && state != CircuitState.Closed)
            _whileOpen.Reset();
        _checks.StartGeneration();
        _pings.Enter(state, _restarts.IsDistrusted, now);
        _circuit.State = state;
        if (state == CircuitState.Closed)
            _session?.Markers.MeasureAnew();
        else if (state == CircuitState.Open)
            _session?.OnTrip(now);
    }

    /// <summary>Handles all deadlines that have passed. Sends nothing.</summary>
    /// <param name="now">The current monotonic time.</param>
    public void Elapse(TimeSpan now)
    {
        VoidAfterPause(now);
        _pings.Expire(now);
        ExpireMarkers(now);
        _outbox.Expire(now);
    }

    /// <summary>
    /// Cancels the deadlines if this process was paused, because the peer could not have met them. Call it before you
    /// handle an answer.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void VoidAfterPause(TimeSpan now)
    {
        if (_wakeAt is not { } due || now - due <= MaxWakeUpDelay || now - due <= _circuit.MarkerInterval * 2)
            return;
        VoidProbes(now);
        _session?.Markers.Log.Void();
        _pings.PingAt(now);
    }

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
        ExpireMarkers(now);
        var wasStuck = IsTargetStuck;
        var (verdict, markers, hasDelivered) = _session!.OnAck(acknowledgement, now);
        if (wasStuck && !IsTargetStuck)
            _pings.PingAt(now);
        switch (verdict)
        {
            case AckVerdict.Accepted:
                foreach (var marker in markers)
                    Settle(marker, now);
                if (!isProven || hasDelivered || markers.Count > 0)
                    Hear(now); // A replayed acknowledgement settles nothing.
                return AckVerdict.Accepted;
            case AckVerdict.OtherIncarnation when !isProven:
                Restart(acknowledgement.Incarnation, now);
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
        _restarts.OnContradiction(now);
        Restart(_restarts.Incarnation, now);
    }

    /// <summary>
    /// Begins a new session after the owner has ended all messages in the queue. Nothing is in flight any more.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Abandon(TimeSpan now)
    {
        if (_session is not null)
            Restart(_restarts.Incarnation, now);
        _transport.Left();
    }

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
        _restarts.OnSessionForgotten(incarnation, now);
        Restart(incarnation, now);
    }

    /// <summary>
    /// Records that the peer sent something. If the circuit is open, the next ping may leave at once, but only one in
    /// each generation.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Hear(TimeSpan now)
    {
        if (!_circuit.IsClosed)
            _whileOpen.OnPeerActivity();
        _pings.OnPeerActivity(now);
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
    public void Hint(bool mayBeBack, TimeSpan now) => _pings.OnHint(mayBeBack, now);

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
        if (_circuit.IsClosed && _session is not null)
            _checks.OnReportedFailure(now);
    }

    /// <summary>
    /// Records that more members than may be faulty report that their circuits to the peer have closed again. If this
    /// circuit is open, the next ping leaves when it is this node's turn.
    /// </summary>
    /// <remarks>
    /// This happens at most once in each <see cref="LinkPolicy.ProbeInterval"/>, however many reports there are.
    /// </remarks>
    /// <param name="now">The current monotonic time.</param>
    public void HearOfReturn(TimeSpan now) => _pings.OnReportedReturn(now);

    /// <summary>
    /// Records that the transport has a new connection. What was sent over the earlier one may be lost. So the peer is
    /// asked at once what arrived, and the lost messages leave before those that wait.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Reconnected(TimeSpan now)
    {
        if (_circuit.State == CircuitState.Open)
        {
            _pings.OnHint(mayBeBack: true, now);
            return;
        }
        _pings.PingAt(now);
        _checks.Reset(isUrgent: _session is not null);
        _session?.AwaitLossReport();
    }

    /// <summary>
    /// Forgets earlier trips, because an operator has reset the circuit. After the next one, the peer is pinged as
    /// often as after the first.
    /// </summary>
    public void ForgetTrips() => _circuit.ForgetHistory();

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
        if (!_pings.TryRemove(number, out var ping))
            return false;
        if (_session is not null && !(fits && _session.Incarnation == incarnation))
        {
            if (ping.IsProbe)
                _circuit.Gate.Ignore(ping.Permit!, now);
            BeginForgotten(incarnation, now);
            return true;
        }
        Recognize(incarnation, now);
        if (_session is null)
        {
            _session = _circuit.Policy.Session.IsOrdered
                ? new OrderedFrameBuilder<TItem>(_outbox, Nonce, incarnation)
                : new UnorderedFrameBuilder<TItem>(_outbox, Nonce, incarnation);
            _checks.AllowAtOnce();
        }
        _pings.Settle(ping, _restarts.IsDistrusted, IsTargetStuck, now);
        return true;
    }

    /// <summary>Sends the waiting messages for which the window has room. Checks and sets no deadline.</summary>
    /// <remarks>Call it while answers may still wait in the owner's mailbox, behind more messages to send.</remarks>
    internal void SendWaiting(TimeSpan now)
    {
        if (_circuit is { IsClosed: true, IsCurrent: true } && _session?.Build(int.MaxValue, now) is { } frames)
            _session.Send(frames);
    }

    /// <summary>Records that new messages of the peer arrived. Its acknowledgements may wait behind more.</summary>
    internal void OnPeerData(TimeSpan now) => _session?.OnPeerData(now);

    private TimeSpan? NextSend(TimeSpan now)
    {
        if (!_circuit.IsCurrent)
            return null;
        var limited = RateLimited is { } open ? _whileOpen.NextDue(open, now) : null;
        if (Active is not { } session)
            return Times.Earliest(_pings.NextPing, limited);
        // The pace only matters if a message may leave. Otherwise Advance would not use it, and its time would be due
        // at once again and again.
        var next = Times.Earliest(_checks.DueAt(session.MarkerDueAt(_circuit.Timeout)), limited);
        return _circuit.IsClosed && _outbox.Pace.NextAt > TimeSpan.Zero && _transport.IsUp && session.CanSendNew
            ? Times.Earliest(next, _outbox.Pace.NextAt)
            : next;
    }

    // A peer that has just answered a ping is known to have this session, so the second probe need not wait for the
    // first. That saves a round trip. Without streams it must wait, because messages would overtake lost ones.
    private void Probe(TimeSpan now)
    {
        if (!_pings.TryProbe(Nonce, now, out var isFirst) || !isFirst)
            return;
        _session?.AwaitLossReport();
        if (_session is OrderedFrameBuilder<TItem>
            && _circuit.Circuit is { Cause: TransitionCause.PeerAnswered, OpenedBy: OutcomeSource.Session }
            && !_restarts.IsDistrusted)
            _pings.SkipFirstAnswer();
    }

    // A half-open circuit sends one frame with each probe.
    private void SendFrames(FrameBuilder<TItem> session, TimeSpan now)
    {
        var isMarked = _checks.TryAdmit(session.MarkerDueAt(_circuit.Timeout), now, out var permit);
        var frames = session.Build(_circuit.IsClosed ? int.MaxValue : isMarked ? 1 : 0, now);
        if (!_circuit.IsClosed)
            _whileOpen.Count(frames);
        if (frames is not null && !isMarked) // Messages on an idle link make a marker due, and carry it.
            isMarked = _checks.TryAdmit(session.MarkerDueAt(_circuit.Timeout), now, out permit);
        if (isMarked)
            _checks.Add(session.Mark(frames ??= new(1), _circuit.Timeout, now), permit!);
        if (frames is not null)
            session.Send(frames);
        if (isMarked && _circuit.IsClosed && session.Build(int.MaxValue, now) is { } more)
            session.Send(more); // These waited behind a marker that measures the round trip.
    }

    private void Settle(in SettledMarker marker, TimeSpan now)
    {
        _whileOpen.OnSettled(marker, now);
        if (marker.Latency is { } latency)
            _circuit.RecordLatency(latency, now);
        if (_checks.Settle(marker, IsTargetStuck, now))
            _restarts.OnSuccess();
    }

    private void ExpireMarkers(TimeSpan now)
    {
        if (_session is not null)
            _checks.Fail(_session.Markers.Log.Expire(now), now);
    }

    private void VoidProbes(TimeSpan now)
    {
        _pings.Void(now);
        _checks.Void(now);
    }

    // Returns unacknowledged messages to the queue, and begins a session with another nonce.
    private void Restart(long? incarnation, TimeSpan now)
    {
        VoidProbes(now);
        _pings.StartSession(now);
        _transport.Left();
        _session!.Requeue(now);
        _whileOpen.EndSession();
        (_session, Nonce) = (null, _transport.NextNonce());
        if (incarnation is { } process)
            Recognize(process, now);
    }

    // A restart of the peer begins a new generation. Answers to earlier pings then no longer make the circuit
    // half-open, so the next ping is due at once.
    private void Recognize(long incarnation, TimeSpan now)
    {
        if (_restarts.DetectRestart(incarnation, now))
            _pings.PingAt(_restarts.IsDistrusted ? now + _circuit.MarkerInterval : now);
    }
}

/// <summary>The settings of an <see cref="OutboundLink{TItem, TPermit}"/>.</summary>
/// <param name="Session">The settings of the session.</param>
/// <param name="Bounds">Contains the age and the number of retries after which a lost message is given up.</param>
/// <param name="ProbeInterval">
/// The first interval between pings to a peer whose circuit is open. It doubles with each failed probe, up to the open
/// timeout.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkPolicy(SessionPolicy Session, QueuePolicy Bounds, TimeSpan ProbeInterval);
