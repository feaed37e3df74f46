using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// The sending side of the connection to one peer. The link opens a session, sends the waiting messages, and checks
/// with markers and pings whether the peer receives them. It begins a new session when the peer has restarted.
/// </summary>
/// <remarks>
/// <para>
/// The link decides what to send and when, and what an answer means. Its owner provides the clock, the transport and
/// the circuit.
/// </para>
/// <para>
/// Call <see cref="Elapse"/> and then <see cref="Advance"/> after every event, and at the time that
/// <see cref="NextDue"/> returns. Call <see cref="Entered"/> for every change of the circuit's state, in the order of
/// the changes. Mutable and not thread-safe.
/// </para>
/// </remarks>
/// <typeparam name="TItem">The type of the messages.</typeparam>
/// <typeparam name="TPermit">The type of the permits that the circuit grants for pings and markers.</typeparam>
internal sealed class OutboundLink<TItem, TPermit>
{
    // A wake-up that is late by more than this means that this process was paused.
    private static readonly TimeSpan MaxWakeUpDelay = TimeSpan.FromMilliseconds(250);

    private readonly LinkCircuit<TPermit> _circuit;
    private readonly ILinkTransport<TItem> _transport;
    private readonly Outbox<TItem> _outbox;
    private readonly PingScheduler<TItem, TPermit> _pings;
    private readonly MarkerPermits<TPermit> _markers;
    private readonly RestartGuard<TPermit> _restarts;
    private readonly OpenCircuitSender<TItem> _whileOpen;
    private readonly PauseExcuse _excuse = new();

    // The open session. Null until the peer has answered a ping of this session.
    private FrameBuilder<TItem>? _session;
    private TimeSpan? _wakeAt;
    private bool _isWarm;

    // Once pings have taken a detour, a carrier may hold back an answer from before the session opened. Such an answer
    // proves no restart. _lastEarlyPing is the last of those pings.
    private bool _hasUsedDetour;
    private long _lastEarlyPing;

    // Whether a change of path has voided the markers, and none has succeeded since. If each change did so, a peer
    // that answers only pings could keep its circuit closed.
    private bool _hasVoidedForPath;

    /// <summary>Creates a link that has not sent anything.</summary>
    /// <param name="gate">The peer's circuit.</param>
    /// <param name="transport">The transport to the peer.</param>
    /// <param name="queue">
    /// The queue of waiting messages. The link's owner adds messages, and the link sends them.
    /// </param>
    /// <param name="pace">
    /// Limits how fast messages leave after the circuit has closed. The link does not start this limit; the link's
    /// owner must call <see cref="DrainPace.Begin"/>.
    /// </param>
    /// <param name="policy">The settings.</param>
    public OutboundLink(
        ILinkGate<TPermit> gate, ILinkTransport<TItem> transport, OutboundQueue<TItem> queue, DrainPace pace,
        LinkPolicy policy)
    {
        _circuit = new(gate, policy);
        _transport = transport;
        _outbox = new(_circuit, queue, pace, transport, gate.CountBulk);
        _pings = new(_circuit, transport);
        _markers = new(_circuit);
        _restarts = new(_circuit, _markers);
        _whileOpen = new(_circuit, transport);
        Nonce = transport.NextNonce();
    }

    /// <summary>The nonce of the session that is open or being opened.</summary>
    public ulong Nonce { get; private set; }

    /// <summary>Whether the session is open. It opens when the peer answers a ping.</summary>
    public bool IsEstablished => _session is not null;

    /// <summary>Identifies the peer's process in this session. Null if the session is not open.</summary>
    public long? Incarnation => _session?.Incarnation;

    /// <summary>The number of messages that were sent and are not acknowledged.</summary>
    public int Outstanding => _session?.Outstanding ?? 0;

    /// <summary>The number of messages that were sent while the circuit was not closed.</summary>
    public long SentWhileOpen => _whileOpen.Messages;

    /// <summary>Whether all waiting messages could be sent right now.</summary>
    public bool HasRoomForAll => _circuit.IsClosed
        && _circuit.IsCurrent
        && _transport.IsUp
        && _outbox.Pace.NextAt == TimeSpan.Zero
        && _session is { HasRoomForAll: true };

    /// <summary>
    /// Whether the circuit is closed, the session is open, and no message waits or must be sent again.
    /// </summary>
    public bool IsFlowing =>
        _circuit is { IsClosed: true, IsCurrent: true, IsStopping: false } && Active is { IsFlowing: true }
        && _transport.IsUp;

    /// <summary>When the next marker is due if a message leaves now. Use it only while the link is flowing.</summary>
    public TimeSpan NextMarkerAt =>
        _markers.DueAt(_session!.Markers.DueAt(_circuit.Policy.Session, _circuit.Timeout, hasOutstanding: true));

    /// <summary>The bytes that the peer has acknowledged in this session, including chunks.</summary>
    public long AcknowledgedBytes => _session?.AcknowledgedBytes ?? 0;

    /// <summary>Whether a message, or the rest of one, waits to be sent although the link has not failed.</summary>
    public bool HasBacklog => (_circuit.IsClosed || _circuit.SendsFreely)
        && (_outbox.Queue.Count > 0 || _session is { HasPartial: true });

    /// <inheritdoc cref="FrameBuilder{TItem}.Progress"/>
    public LinkProgress Progress => _session?.Progress ?? default;

    /// <summary>Whether the peer reports that its target actor has stopped processing its mailbox.</summary>
    public bool IsTargetStuck => _session?.Mailbox == MailboxState.Stuck;

    /// <inheritdoc cref="FrameBuilder{TItem}.LacksTarget"/>
    public bool LacksTarget => _session is { LacksTarget: true };

    /// <summary>
    /// Whether the link needs a message whose confirmation could close the circuit, and has none in its queue.
    /// </summary>
    public bool NeedsProbeMessage => _circuit.NeedsProbeMessage && !IsTargetStuck && _outbox.Queue.Count == 0;

    private TimeSpan? NextDeadline => Times.Earliest(_pings.NextDeadline, _session?.Markers.Pending.NextDeadline);

    // The session if markers may be sent, otherwise null. Markers may be sent while the circuit is closed, and while it
    // is half-open once the first ping has been answered.
    private FrameBuilder<TItem>? Active =>
        _circuit.State != CircuitState.Open && _pings.IsProbeAnswered ? _session : null;

    // The session if messages must be sent through _whileOpen, at its limited rate; otherwise null. This is the case
    // while the circuit is open. It is also the case while the circuit is half-open but has no probe to carry the
    // messages, because the first probe is still unsent or calls hold all permits.
    private FrameBuilder<TItem>? RateLimited => _transport.IsUp
        && _circuit is { IsCurrent: true, Mode: not CircuitMode.Quarantined }
        && (_circuit.State == CircuitState.Open
            || (_circuit.State == CircuitState.HalfOpen
                && (_pings.IsFirstProbeDue || (Active is not null && _markers.LacksPermit))))
            ? _session
            : null;

    /// <summary>Applies new settings to the session.</summary>
    public void ApplySettings(SessionPolicy changed) => _circuit.Policy = _circuit.Policy with { Session = changed };

    /// <summary>Sends everything that is due. Call <see cref="Elapse"/> first.</summary>
    /// <param name="now">The current monotonic time.</param>
    public void Advance(TimeSpan now)
    {
        _outbox.Queue.IsHolding = _session is { Mailbox: not MailboxState.Normal }
            && _circuit.Mode is not (CircuitMode.Off or CircuitMode.ObserveOnly)
            && !_circuit.IsStopping;
        if (!IsTargetStuck)
            _outbox.Queue.ReleaseLongHeld(now);
        _session?.UpdateProbes(now);
        if (!_circuit.IsCurrent)
            return;
        _session?.DropObsoletePartial(now);
        if (_circuit.State == CircuitState.Closed)
            AdvanceClosed(now);
        else if (_circuit.State == CircuitState.Open)
            AdvanceOpen(now);
        else
            AdvanceHalfOpen(now);
        if (_circuit is { IsClosed: false, Mode: CircuitMode.Automatic } && _transport.IsUp
            && _session is not null && BuildUnlimited(_session, now) is { } frames)
        {
            _whileOpen.Count(frames);
            _session.Send(frames);
        }
    }

    /// <summary>
    /// Returns when to call <see cref="Advance"/> next. If the call comes much later than that, the link assumes that
    /// this process was paused.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="besides">
    /// The time of a wake-up that the owner needs for its own purposes, or null. The result is never later than this
    /// time.
    /// </param>
    /// <returns>Null if the link has nothing to do until the next event.</returns>
    public TimeSpan? NextDue(TimeSpan now, TimeSpan? besides = null)
    {
        besides = Times.Earliest(besides, _session?.NextDue);
        var next = Times.Earliest(
            Times.Earliest(NextSend(now), besides), Times.Earliest(NextDeadline, _outbox.Queue.NextExpiry));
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
        _circuit.NeedsProbeMessage = (_circuit.State, state) is (CircuitState.HalfOpen, CircuitState.Open)
            && Active is { HasUnconfirmed: true };
        _circuit.ReceivesDuringPenalty &= state != CircuitState.Open;
        _markers.StartGeneration();
        _pings.Enter(state, _restarts.IsDistrusted, now);
        _circuit.State = state;
        if (state == CircuitState.Closed)
            _session?.Markers.RestartMeasurement();
        else if (state == CircuitState.Open)
            _session?.OnTrip(now);
    }

    /// <inheritdoc cref="LinkCircuit.IsClient"/>
    public bool IsClient { get => _circuit.IsClient; set => _circuit.IsClient = value; }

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
    /// Cancels the deadlines of all unanswered pings and markers if this process was paused, because it could not have
    /// seen a timely answer. A closed circuit does so only once until the peer answers again. In a half-open circuit
    /// the answers still count, or a node that keeps stalling could never close it. Call this method before you handle
    /// an answer.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void VoidAfterPause(TimeSpan now)
    {
        if (_wakeAt is not { } due || now - due <= MaxWakeUpDelay || now - due <= _circuit.MarkerInterval * 2)
            return;
        if (_circuit.IsClosed && NextDeadline is not null && !_circuit.Gate.IsDebugging && !_excuse.TryExcuse(now))
            return;
        _pings.Excuse(now);
        _markers.Excuse(now);
        _session?.Markers.Pending.Void();
    }

    /// <summary>
    /// Returns whether an acknowledgement only ends a few messages, so that it can wait for the next.
    /// </summary>
    public bool MayPostpone(in Acknowledgement acknowledgement) => _session!.MayPostpone(acknowledgement);

    /// <summary>Applies an acknowledgement. Call it only while <see cref="IsEstablished"/> is true.</summary>
    /// <param name="acknowledgement">The acknowledgement.</param>
    /// <param name="isProven">
    /// Whether the acknowledgement is authenticated, so that only the peer can have sent it.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>
    /// <see cref="AckVerdict.Accepted"/> if the acknowledgement was applied. <see cref="AckVerdict.WrongNonce"/> if it
    /// was ignored. <see cref="AckVerdict.OtherIncarnation"/> if the peer has restarted; a new session then begins.
    /// <see cref="AckVerdict.Malformed"/> if the acknowledgement is invalid; this counts as a failure, and a new
    /// session begins.
    /// </returns>
    public AckVerdict OnAck(in Acknowledgement acknowledgement, bool isProven, TimeSpan now)
    {
        ExpireMarkers(now);
        var wasStuck = IsTargetStuck;
        var answersMarker = acknowledgement.Marker > _session!.Markers.Pending.LastAnswered;
        var (verdict, markers, hasDelivered, hasConfirmed) = _session.OnAck(acknowledgement, now);
        if (wasStuck && !IsTargetStuck)
            _pings.PingAt(now);
        else if (!wasStuck && IsTargetStuck && markers.Count == 0)
            _markers.Reset(isUrgent: true); // Only the answer to a marker opens the circuit.
        switch (verdict)
        {
            case AckVerdict.Accepted:
                // A node whose target hangs still acknowledges messages, but lets the markers wait.
                var hasTakenMessage = hasConfirmed || (hasDelivered && acknowledgement.WaitingMarker == 0);
                if (answersMarker || hasTakenMessage)
                    _excuse.OnAnswer();
                _circuit.ReceivesDuringPenalty |= hasTakenMessage && now < _pings.PenaltyEndsAt;
                foreach (var marker in markers)
                    Settle(marker, now);
                if (!IsTargetStuck && _markers.SucceedExcused(acknowledgement.Marker, now))
                    OnSuccess();
                // A probe may wait behind the target's backlog for longer than the circuit stays half-open.
                if (_circuit is { IsClosed: false, Target.HasConfirmed: true }
                    && _markers.SucceedThrough(acknowledgement.WaitingMarker, now))
                    OnSuccess();
                // An authenticated ack without news may be a replay. One that only reports a waiting marker says that
                // the target is still busy, so an early probe would fail.
                if (hasDelivered || hasConfirmed || markers.Count > 0
                    || (!isProven && acknowledgement.WaitingMarker == 0))
                    OnPeerActivity(now);
                return AckVerdict.Accepted;
            case AckVerdict.OtherIncarnation when !isProven:
                Restart(acknowledgement.Incarnation, now);
                return AckVerdict.OtherIncarnation;
            case AckVerdict.WrongNonce:
                return AckVerdict.WrongNonce;
            default:
                FailSession(now);
                return AckVerdict.Malformed;
        }
    }

    /// <summary>
    /// Counts a failure and begins a new session. Call this method if the peer contradicts itself, for example by
    /// acknowledging a message that was never sent. The peer's other answers in this session cannot be trusted either.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void FailSession(TimeSpan now)
    {
        _restarts.OnContradiction(now);
        Restart(_restarts.Incarnation, now);
    }

    /// <summary>
    /// Discards the current session and begins a new session. Messages in flight that the owner has not ended are sent
    /// again.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void Abandon(TimeSpan now)
    {
        if (_session is not null)
            Restart(_restarts.Incarnation, now);
        _transport.OnSessionEnded();
    }

    /// <summary>Begins a new session, because the peer reports that it does not know the current session.</summary>
    /// <remarks>
    /// <para>
    /// A single such report is normal, for example if the peer has removed this node and added it again. A second
    /// report within the open timeout counts as a failure. Otherwise a peer could avoid every failure by claiming to
    /// have forgotten the session.
    /// </para>
    /// <para>
    /// The second report does not count as a failure if the peer has acknowledged a marker since the first report. Such
    /// a peer may not be at fault: a third party can make it forget the session, by opening sessions in this node's
    /// name or by replaying signed handshakes.
    /// </para>
    /// </remarks>
    /// <param name="incarnation">Identifies the peer's process.</param>
    /// <param name="now">The current monotonic time.</param>
    public void OnUnknownSession(long incarnation, TimeSpan now)
    {
        _restarts.OnSessionForgotten(incarnation, now);
        Restart(incarnation, now);
    }

    /// <summary>
    /// Records that the peer sent something. If the link waits for the answer to a ping, this brings the next ping
    /// forward, at most once per generation of the circuit.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public void OnPeerActivity(TimeSpan now)
    {
        if (!_circuit.IsClosed)
            _whileOpen.OnPeerActivity();
        _pings.OnPeerActivity(now);
    }

    /// <summary>
    /// Records a hint about the peer from another source, such as Akka.Remote. Unless the circuit is closed, this
    /// brings the next ping forward. A hint has no other effect.
    /// </summary>
    /// <remarks>
    /// Each kind of hint (the peer may be back, or may be gone) brings a ping forward at most once per generation of
    /// the circuit. The kinds are limited separately, so hints that the peer is gone cannot use up the early ping that
    /// is needed when the peer is back.
    /// </remarks>
    /// <param name="mayBeBack">True if the peer may be back, false if the peer may be gone.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Hint(bool mayBeBack, TimeSpan now) => _pings.OnHint(mayBeBack, now);

    /// <summary>
    /// Records that more than f members (the number that may be faulty) report that their circuits to the peer have
    /// opened. If this circuit is closed and no marker is in flight, a marker is sent at once, and its outcome counts
    /// as usual. The reports themselves count as neither success nor failure.
    /// </summary>
    /// <remarks>Reports cause at most one extra marker per <see cref="LinkPolicy.ProbeInterval"/>.</remarks>
    /// <param name="now">The current monotonic time.</param>
    public void OnReportedFailure(TimeSpan now)
    {
        if (_circuit.IsClosed && _session is not null)
            _markers.OnReportedFailure(now);
    }

    /// <summary>
    /// Records that more than f members (the number that may be faulty) report that their circuits to the peer have
    /// closed again. Unless this circuit is closed, the next ping is sent after
    /// <see cref="ILinkTransport{TItem}.ProbeDelay"/>.
    /// </summary>
    /// <remarks>Reports cause at most one early ping per <see cref="LinkPolicy.ProbeInterval"/>.</remarks>
    /// <param name="now">The current monotonic time.</param>
    public void OnReportedReturn(TimeSpan now) => _pings.OnReportedReturn(now);

    /// <summary>
    /// Records that the transport has a new connection. Messages sent over the old connection may be lost, so the link
    /// asks the peer at once which messages arrived. Lost messages are sent again before waiting messages.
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
        _markers.Reset(isUrgent: _session is not null);
    }

    /// <summary>
    /// Forgets the peer's earlier outages and stalls, because an operator has reset the circuit. The next trip is
    /// treated like a first trip.
    /// </summary>
    public void ForgetTrips() => _circuit.ForgetHistory();

    /// <summary>Returns whether a ping was sent and is not answered yet.</summary>
    /// <param name="ping">The number of the ping.</param>
    public bool IsPingPending(long ping) => SentAt(ping) is not null;

    /// <summary>Returns when a ping was sent. Null unless it still awaits its answer.</summary>
    /// <param name="ping">The number of the ping.</param>
    public TimeSpan? SentAt(long ping) => _pings.SentAt(ping);

    /// <summary>Handles the peer's answer to a ping. The first answer opens the session.</summary>
    /// <param name="number">The number of the ping.</param>
    /// <param name="incarnation">Identifies the peer's process.</param>
    /// <param name="fits">
    /// Whether this answer uses the same authentication keys as the answer that opened the session. If it does not, a
    /// new session begins. Ignored while no session is open.
    /// </param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>False if the ping is unknown, in which case the answer is ignored.</returns>
    public bool OnWelcome(long number, long incarnation, bool fits, TimeSpan now)
    {
        if (!_pings.TryRemove(number, out var ping))
            return false;
        _excuse.OnAnswer();
        if (_session is not null && !(fits && _session.Incarnation == incarnation))
        {
            if (ping.IsProbe)
                _circuit.Gate.Ignore(ping.Permit!, now);
            if (number <= _lastEarlyPing)
                CheckSession(now);
            else
                OnUnknownSession(incarnation, now);
            return true;
        }
        RecordIncarnation(incarnation, now);
        if (_session is null)
        {
            _session = new(_outbox, Nonce, incarnation);
            _outbox.OnSessionOpened(incarnation);
            _markers.AllowAtOnce();
            _lastEarlyPing = _hasUsedDetour ? _pings.LastPing : 0;
        }
        _session.OnAnswer(now);
        ping = _pings.ReadmitIfExcused(ping, now);
        _pings.Settle(ping, _restarts.IsDistrusted, IsTargetStuck, now);
        if (ping.IsProbe && _markers.LacksPermit)
            ProbeAgain();
        return true;
    }

    /// <summary>
    /// Records that this node is stopping. From now on, no message waits for the peer's target, and each frame asks for
    /// an immediate acknowledgement.
    /// </summary>
    public void BeginShutdown() => _circuit.IsStopping = true;

    /// <summary>Returns true, once in each open period, if <see cref="NeedsProbeMessage"/> is true.</summary>
    public bool TryClaimProbeMessage()
    {
        if (!NeedsProbeMessage)
            return false;
        _circuit.NeedsProbeMessage = false;
        return true;
    }

    /// <summary>
    /// Records that frames take another path now. The markers on the old path count for nothing, the unacknowledged
    /// messages are sent again, and a ping may end the open period.
    /// </summary>
    public void ChangePath(bool isDetour, TimeSpan now)
    {
        _circuit.IsDetoured = isDetour;
        _hasUsedDetour = true;
        if (!_hasVoidedForPath)
        {
            VoidProbes(now);
            _session?.Markers.Pending.Void();
        }
        _hasVoidedForPath = true;
        _session?.OnNewPath(now);
        _markers.Reset(isUrgent: _session is not null);
        if (_circuit.Circuit.State != CircuitState.Open)
            _pings.PingAt(now);
        else if (_circuit.Mode == CircuitMode.Automatic)
            CheckSession(now);
    }

    /// <summary>Pings the peer at once. Its answer shows whether it still has the session.</summary>
    public void CheckSession(TimeSpan now) => _pings.PingWithoutPermit(Nonce, now);

    /// <summary>Forgets the unanswered pings, because they went to an address that the peer no longer has.</summary>
    public void ForgetPings(TimeSpan now) => _pings.Forget(now);

    /// <summary>Settles an answered ping without an outcome and without opening the session, and pings later.</summary>
    /// <remarks>
    /// A ping displaces any session that another link is just opening with the same process. The pause before the next
    /// ping is long enough to open one.
    /// </remarks>
    public void PostponeSession(long number, TimeSpan now)
    {
        if (!_pings.TryRemove(number, out var ping))
            return;
        var roundTrip = now - ping.SentAt;
        if (ping.IsProbe)
            _circuit.Gate.ReportAlive(ping.Permit!, roundTrip, now);
        _pings.PingAt(now + Times.Max(_circuit.Policy.Session.KeepAlive, 4 * roundTrip));
    }

    /// <summary>Makes the next ping due at once.</summary>
    public void PingNow(TimeSpan now) => _pings.PingAt(now);

    /// <inheritdoc cref="PingScheduler{TItem, TPermit}.ServesPenalty"/>
    public bool ServesPenalty(TimeSpan now) => _pings.ServesPenalty(now);

    /// <inheritdoc cref="PingScheduler{TItem, TPermit}.WaivePenalty"/>
    public void WaivePenalty(TimeSpan now) => _pings.WaivePenalty(now);

    /// <summary>Counts a ping as failed, because a node other than the peer has answered it.</summary>
    public void FailPing(long number, TimeSpan now)
    {
        if (_pings.TryRemove(number, out var ping) && ping.IsProbe)
            _circuit.Gate.FailByLoss(ping.Permit!, null, now);
    }

    /// <summary>Sends the waiting messages for which the window has room. Does not check or set any deadline.</summary>
    /// <remarks>
    /// Use this method instead of <see cref="Elapse"/> and <see cref="Advance"/> while the owner's mailbox has a
    /// backlog, because a timely answer may still be waiting in that backlog.
    /// </remarks>
    public void SendWaiting(TimeSpan now)
    {
        if (_circuit is { IsClosed: true, IsCurrent: true } && _session?.Build(int.MaxValue, now) is { } frames)
            _session.Send(frames);
    }

    /// <summary>Numbers a new message and adds it to a frame, without letting it wait in the queue.</summary>
    /// <remarks>
    /// Use it only while <see cref="IsFlowing"/> is true. Call <see cref="SendPassed"/> before any other method, and
    /// <see cref="Advance"/> by <see cref="NextMarkerAt"/>.
    /// </remarks>
    /// <returns>The accepted message. Null if it cannot leave at once and whole, so that it must be queued.</returns>
    public Pending<TItem>? TryPass(TItem item, int bytes, in MessageLabel label, TimeSpan now) =>
        _session!.TryPass(item, bytes, label, now);

    /// <summary>Sends the frame that <see cref="TryPass"/> has begun, if there is one.</summary>
    public void SendPassed(TimeSpan now) => _session?.SendPassed(now);

    /// <summary>
    /// Records that new messages arrived from the peer. The peer's acknowledgements may be queued behind more of its
    /// messages, and so arrive late.
    /// </summary>
    public void OnPeerData(TimeSpan now) => _session?.OnPeerData(now);

    // Returns the frames that need not wait for the rate limit of a circuit that is not closed.
    private List<LinkFrame<TItem>>? BuildUnlimited(FrameBuilder<TItem> session, TimeSpan now) =>
        (_circuit.SendsFreely ? session.BuildFreely(now) : null) ?? session.BuildUnthrottled(now);

    // Pings the peer until it has answered. From then on, sends as many frames as the window allows.
    private void AdvanceClosed(TimeSpan now)
    {
        if (Active is null)
            Probe(now);
        if (Active is { } session)
            SendFrames(session, now);
    }

    // Pings the peer, because an answer makes the circuit half-open. Sends the most important messages first and
    // no bulk messages, in at most four frames per second after a first burst of four.
    private void AdvanceOpen(TimeSpan now)
    {
        _pings.PingOpenPeer(Nonce, IsEstablished, now);
        if (RateLimited is { } session)
            _whileOpen.Send(session, now);
    }

    // The first probe is a ping, and each later probe carries one frame. While no probe can be sent, messages leave as
    // they do while the circuit is open.
    private void AdvanceHalfOpen(TimeSpan now)
    {
        if (Active is null)
            Probe(now);
        _pings.PingHalfOpenPeer(Nonce, now);
        if (Active is { } session)
            SendFrames(session, now);
        if (RateLimited is { } limited)
            _whileOpen.Send(limited, now);
    }

    private TimeSpan? NextSend(TimeSpan now)
    {
        if (!_circuit.IsCurrent)
            return null;
        var limited = RateLimited is { } open ? _whileOpen.NextDue(open, now) : null;
        if (_circuit.SendsFreely && _outbox.Queue.Count > 0 && _outbox.Pace.NextTokenAt > now)
            limited = Times.Earliest(limited, _outbox.Pace.NextTokenAt);
        if (Active is not { } session)
            return Times.Earliest(_pings.NextDue, limited);
        // Wake up for the drain rate limit only if a message can be sent. Otherwise Advance would not consume a token,
        // the wake-up time would stay in the past, and the owner would spin.
        var next = Times.Earliest(_markers.DueAt(session.MarkerDueAt(_circuit.Timeout)), limited);
        return _circuit.IsClosed && _outbox.Pace.NextAt > TimeSpan.Zero && _transport.IsUp && session.CanSendNew
            ? Times.Earliest(next, _outbox.Pace.NextAt)
            : next;
    }

    // Sends a ping as a probe, if one is due. In a half-open circuit, the second probe (a marker with messages)
    // normally waits until this ping is answered. If the circuit became half-open because the peer answered an earlier
    // ping, the peer is known to have this session, so the wait is skipped to save a round trip.
    private void Probe(TimeSpan now)
    {
        if (!_pings.TryProbe(Nonce, now, out var isFirst) || !isFirst)
            return;
        if (_session is not null
            && _circuit.Circuit is { Cause: TransitionCause.PeerAnswered, OpenedBy: OutcomeSource.Session }
            && !_restarts.IsDistrusted)
            _pings.SkipFirstAnswer();
    }

    // A closed circuit sends as many frames as the window allows. A half-open circuit sends one frame with each probe.
    private void SendFrames(FrameBuilder<TItem> session, TimeSpan now)
    {
        var isMarked = _markers.TryAdmit(session.MarkerDueAt(_circuit.Timeout), now, out var permit);
        var frames = session.Build(_circuit.IsClosed ? int.MaxValue : isMarked ? 1 : 0, now);
        if (!_circuit.IsClosed)
            _whileOpen.Count(frames);
        if (frames is [.., var last] && !isMarked)
        {
            // Sending on an idle link can make a marker due, and a marker that is nearly due leaves with a message.
            var lead = last.IsBulk ? TimeSpan.Zero : _circuit.Policy.Session.MarkerLead;
            isMarked = _markers.TryAdmit(session.MarkerDueAt(_circuit.Timeout) - lead, now, out permit);
        }
        if (isMarked)
            _markers.Add(session.Mark(frames ??= new(1), _circuit.Timeout, now), permit!, now);
        if (frames is not null)
            session.Send(frames);
        if (isMarked && _circuit.IsClosed && session.Build(int.MaxValue, now) is { } more)
            session.Send(more); // The marker may have ended a pause for a round-trip measurement.
    }

    private void Settle(in SettledMarker marker, TimeSpan now)
    {
        _whileOpen.OnSettled(marker, now);
        if (marker.Latency is { } latency)
            _circuit.Timeouts.RecordLatency(latency, now);
        if (_markers.Settle(marker, IsTargetStuck, now))
            OnSuccess();
        if (!_isWarm && marker.Number > _circuit.Policy.Session.FirstMarkers)
            EndWarmUp();
    }

    // The first round trips include connecting and compiling. If they were slow, measure again, as after an outage.
    private void EndWarmUp()
    {
        _isWarm = true;
        if (_circuit.Timeout == _circuit.Policy.Session.MinTimeout)
            return;
        _circuit.Gate.ForgetLatencies();
        _session!.Markers.RestartMeasurement();
    }

    private void OnSuccess()
    {
        ProbeAgain();
        _restarts.OnSuccess();
        _hasVoidedForPath = false;
    }

    // A marker takes the permit that a successful probe has freed. Otherwise calls would take it, time out behind the
    // backlog, and open the circuit again.
    private void ProbeAgain()
    {
        if (_circuit.Circuit is { State: CircuitState.HalfOpen, OpenedBy: OutcomeSource.Session })
            _markers.AllowAtOnce();
    }

    private void ExpireMarkers(TimeSpan now)
    {
        if (_session is not null)
            _markers.Fail(_session.Markers.Pending.Expire(now), now);
    }

    private void VoidProbes(TimeSpan now)
    {
        _pings.Void(now);
        _markers.Void(now);
    }

    // Returns unacknowledged messages to the queue, and begins a session with a new nonce.
    private void Restart(long? incarnation, TimeSpan now)
    {
        VoidProbes(now);
        _pings.StartSession(now);
        _transport.OnSessionEnded();
        _session!.Requeue(now);
        _whileOpen.EndSession();
        _circuit.Target.Clear();
        _session = null;
        Nonce = _transport.NextNonce();
        if (incarnation is { } process)
            RecordIncarnation(process, now);
    }

    // A restart of the peer begins a new generation, so answers to earlier pings can no longer make the circuit
    // half-open. A new ping is therefore sent at once, or after one marker interval if the peer is distrusted.
    private void RecordIncarnation(long incarnation, TimeSpan now)
    {
        if (!_restarts.DetectRestart(incarnation, now))
            return;
        _outbox.OnProcessReplaced();
        _isWarm = false;
        _pings.PingAt(_restarts.IsDistrusted ? now + _circuit.MarkerInterval : now);
    }
}

/// <summary>The settings of an <see cref="OutboundLink{TItem, TPermit}"/>.</summary>
/// <param name="Session">The settings of the session.</param>
/// <param name="Bounds">
/// The limits of the queue. The link uses their maximum age and maximum number of retries to decide when to give up a
/// message.
/// </param>
/// <param name="ProbeInterval">
/// The initial interval between pings to a peer whose circuit is open. The interval doubles with each failed probe, up
/// to five times this value. A peer that answers pings but fails probes waits up to the open timeout.
/// </param>
internal sealed record LinkPolicy(SessionPolicy Session, QueuePolicy Bounds, TimeSpan ProbeInterval)
{
    /// <summary>Whether messages wait while the circuit is open, instead of leaving at a limited rate.</summary>
    public bool HoldsWhileOpen { get; init; }

    /// <summary>
    /// How long the peer may take to stop. A stopping peer defers messages as if it had no target, so a missing target
    /// is reported only after this time.
    /// </summary>
    public TimeSpan MaxStopTime { get; init; }
}
