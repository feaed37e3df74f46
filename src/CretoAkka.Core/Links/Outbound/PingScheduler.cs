using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Decides when to ping a peer, and reports the outcomes. Pings open a session, check a peer whose circuit is open, and
/// are the first probe of a half-open circuit. Not thread-safe.
/// </summary>
/// <remarks>
/// A probe that reached no process holds its permit until its deadline. So the pings of the open period, which need no
/// permit, go on while the probes of a half-open circuit are unanswered. An answer to such a ping frees the permits.
/// </remarks>
internal sealed class PingScheduler<TItem, TPermit>(LinkCircuit<TPermit> circuit, ILinkTransport<TItem> transport)
{
    // Pings of a silent peer are at most this many probe intervals apart, so that a long outage ends quickly too.
    private const int MaxSilentIntervals = 5;

    private readonly PendingPings<TPermit> _pending = new();

    // For each kind of hint, the generation in which it last brought a ping forward. Each kind may do so once per
    // generation.
    private long _activityUsedIn = -1;
    private long _backHintUsedIn = -1;
    private long _goneHintUsedIn = -1;

    // When other members report that the peer is back, the next ping is brought forward, but not to before this time.
    // This limits such pings to one per probe interval.
    private TimeSpan _nextReportedReturn;

    // The number of trips in the current outage. The ping interval doubles with each trip.
    private int _trips;
    private bool _mustResolve;

    // Whether the peer has answered no ping since the circuit last opened in this outage.
    private bool _isSilent;
    private TimeSpan _lastSentAt;
    private TimeSpan _pauseEnded;

    // The lower bound of NextPing. No hint or report can schedule a ping before this time.
    private TimeSpan _earliestPing;

    // When a half-open circuit next pings without a permit. Null once a ping of the half-open period was answered, so
    // that a peer that answers only these pings cannot keep its probes from failing.
    private TimeSpan? _nextExtraPing;

    /// <summary>When the next ping of any kind is due.</summary>
    public TimeSpan NextDue => Times.Min(NextPing, _nextExtraPing ?? TimeSpan.MaxValue);

    /// <summary>When the peer has served the penalty of its open circuit. Zero if the circuit is not open.</summary>
    public TimeSpan PenaltyEndsAt { get; private set; }

    public long LastPing => _pending.Last;

    public TimeSpan? NextDeadline => _pending.NextDeadline;

    /// <summary>
    /// Whether markers may be sent, because a probe was answered since the circuit last changed its state or the wait
    /// for that answer was skipped. Always true while the circuit is closed.
    /// </summary>
    public bool IsProbeAnswered { get; private set; } = true;

    /// <summary>
    /// Whether the first ping of a half-open circuit is still unsent, because it is delayed or has no permit yet.
    /// </summary>
    public bool IsFirstProbeDue { get; private set; }

    private ILinkGate<TPermit> Gate => circuit.Gate;

    private TimeSpan MaxSilentInterval => circuit.Policy.ProbeInterval * MaxSilentIntervals;

    private TimeSpan SilentInterval => Times.Min(Interval(_trips - 1), MaxSilentInterval);

    private TimeSpan NextPing { get; set => field = Times.Max(value, _earliestPing); }

    /// <summary>Handles a new state of the circuit. Call it before <see cref="LinkCircuit.State"/> changes.</summary>
    public void Enter(CircuitState state, bool isDistrusted, TimeSpan now)
    {
        _pending.EndAll();
        _earliestPing = PenaltyEndsAt = TimeSpan.Zero;
        _nextExtraPing = null;
        if (circuit.IsClosed && state != CircuitState.Closed)
            BeginOutage(now);
        IsProbeAnswered = state == CircuitState.Closed;
        if (state == CircuitState.Closed)
            circuit.Silence.OnClosed(now);
        else if (state == CircuitState.Open)
            CountTrip(isDistrusted, now);
        else
        {
            NextPing = now + WaitForTurn();
            _nextExtraPing = NextPing + SilentInterval;
            _isSilent &= circuit.Circuit.Cause != TransitionCause.PeerAnswered;
            _mustResolve = true;
            IsFirstProbeDue = true;
        }
    }

    /// <summary>
    /// Forgets the pings of the previous session, and makes the first ping of the new session due at once.
    /// </summary>
    public void StartSession(TimeSpan now)
    {
        _pending.Clear();
        _mustResolve = true;
        NextPing = now;
    }

    public void PingAt(TimeSpan at) => NextPing = at;

    /// <summary>Returns whether only the penalty for flapping holds the next ping back.</summary>
    public bool ServesPenalty(TimeSpan now) =>
        now < _earliestPing && _earliestPing <= PenaltyEndsAt && circuit.Circuit.DisputedProbes == 0;

    /// <summary>Pings at once, and from then on as if the peer had no penalty.</summary>
    public void WaivePenalty(TimeSpan now)
    {
        (_earliestPing, _activityUsedIn) = (TimeSpan.Zero, -1);
        NextPing = now;
    }

    /// <summary>Allows markers to be sent without waiting for the answer to the first probe.</summary>
    public void SkipFirstAnswer() => (IsProbeAnswered, _nextExtraPing) = (true, null);

    public TimeSpan? SentAt(long ping) => _pending.SentAt(ping);

    public bool TryRemove(long number, [MaybeNullWhen(false)] out Ping<TPermit> ping) =>
        _pending.TryRemove(number, out ping);

    public void OnPeerActivity(TimeSpan now) => BringForward(ref _activityUsedIn, now);

    public void OnHint(bool mayBeBack, TimeSpan now)
    {
        if (!circuit.IsClosed)
            BringForward(ref mayBeBack ? ref _backHintUsedIn : ref _goneHintUsedIn, now);
    }

    public void OnReportedReturn(TimeSpan now)
    {
        var at = Times.Max(now + transport.ProbeDelay, _nextReportedReturn);
        if (!circuit.IsClosed && TryBringForward(at))
            _nextReportedReturn = at + circuit.Policy.ProbeInterval;
    }

    /// <summary>
    /// Pings a peer whose circuit is open, if a ping is due. The peer's answer may end the open period.
    /// </summary>
    public void PingOpenPeer(ulong nonce, bool hasSession, TimeSpan now)
    {
        if (now < NextPing)
            return;
        NextPing = now + SilentInterval;
        // A circuit that is forced open pings only to establish the session that its rate-limited sending needs.
        if (circuit.Mode == CircuitMode.Automatic || (circuit.Mode == CircuitMode.ForcedOpen && !hasSession))
            SendPing(nonce, circuit.Timeout, isProbe: false, default, now);
    }

    /// <summary>Pings a peer that has answered no probe of its half-open circuit, if a ping is due.</summary>
    public void PingHalfOpenPeer(ulong nonce, TimeSpan now)
    {
        if (_nextExtraPing <= now)
            PingWithoutPermit(nonce, now);
    }

    /// <summary>Sends a ping outside the schedule. It cannot fail, but its answer may end the open period.</summary>
    public void PingWithoutPermit(ulong nonce, TimeSpan now) =>
        SendPing(nonce, circuit.Timeout, isProbe: false, default, now);

    /// <summary>
    /// Sends a ping with a permit. Returns false if no ping is due or the circuit refuses the permit.
    /// </summary>
    /// <param name="nonce">The nonce of the session.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="isFirst">Whether the ping is the first probe of a half-open circuit.</param>
    public bool TryProbe(ulong nonce, TimeSpan now, out bool isFirst)
    {
        isFirst = IsFirstProbeDue;
        if (now < NextPing)
            return false;
        NextPing = now + circuit.MarkerInterval;
        var timeout = circuit.Timeouts.ForProbe;
        if (!Gate.TryAdmit(now, timeout, out var permit))
            return false;
        IsFirstProbeDue = false;
        SendPing(nonce, timeout, isProbe: true, permit, now);
        return true;
    }

    /// <summary>
    /// Reports an answered ping to the circuit. The answer does not count as a success if the peer is distrusted or its
    /// target actor is stuck. If the target actor is stuck, the answer does not end the open period either.
    /// </summary>
    public void Settle(in Ping<TPermit> ping, bool isDistrusted, bool isStuck, TimeSpan now)
    {
        _isSilent = false;
        if (!ping.IsProbe)
        {
            if (_nextExtraPing is not null && ping.Generation == circuit.Circuit.Generation)
            {
                Void(now);
                (NextPing, _nextExtraPing) = (now, null);
            }
            Gate.Late(now - ping.SentAt, now);
            if (!isStuck)
                Gate.Answer(ping.Generation, now);
            return;
        }
        (IsProbeAnswered, _nextExtraPing) = (true, null);
        if (isDistrusted || isStuck)
            Gate.ReportAlive(ping.Permit!, now - ping.SentAt, now);
        else
            Gate.Succeed(ping.Permit!, now - ping.SentAt, now);
    }

    /// <summary>Reports the probes whose deadline has passed as failures.</summary>
    public void Expire(TimeSpan now)
    {
        foreach (var ping in _pending.Expire(now))
        {
            if (ping.IsProbe)
                Gate.FailBySilence(ping.Permit!, ping.Deadline!.Value - ping.SentAt, now);
            else
                Gate.OnPingUnanswered(now);
        }
    }

    /// <summary>
    /// Gives the permits of all unanswered probes back to the circuit, as neither success nor failure.
    /// </summary>
    public void Void(TimeSpan now)
    {
        foreach (var ping in _pending.EndAll())
        {
            if (ping.IsProbe)
                Gate.Ignore(ping.Permit!, now);
        }
    }

    /// <summary>Voids the unanswered pings because this process was paused, and pings again.</summary>
    public void Excuse(TimeSpan now)
    {
        Void(now);
        (NextPing, _pauseEnded) = (now, now);
    }

    /// <summary>Makes an answered ping a probe again, if a pause has voided it in this half-open period.</summary>
    public Ping<TPermit> ReadmitIfExcused(in Ping<TPermit> ping, TimeSpan now)
    {
        if (ping.IsProbe || ping.SentAt >= _pauseEnded || circuit.State != CircuitState.HalfOpen
            || ping.Generation != circuit.Circuit.Generation)
            return ping;
        Void(now); // The pings that replaced it may hold all permits.
        return Gate.TryAdmit(now, circuit.Timeouts.ForProbe, out var permit)
            ? ping with { IsProbe = true, Permit = permit }
            : ping;
    }

    /// <summary>Voids the unanswered pings, and ignores their answers from now on.</summary>
    public void Forget(TimeSpan now)
    {
        Void(now);
        _pending.Clear();
    }

    private void BringForward(ref long usedIn, TimeSpan now)
    {
        if (circuit.Circuit.Generation != usedIn)
        {
            usedIn = circuit.Circuit.Generation;
            TryBringForward(now + transport.ProbeDelay);
        }
    }

    // The early ping of a half-open circuit is no probe, so a peer cannot get more probes by talking.
    private bool TryBringForward(TimeSpan to)
    {
        if (to < _nextExtraPing)
            _nextExtraPing = to;
        else if (circuit.State != CircuitState.HalfOpen && to < NextPing)
            NextPing = to;
        else
            return false;
        return true;
    }

    // Returns how much earlier this member sends the first ping of an outage, which shifts its later pings too. Members
    // whose circuits opened at the same time thus ping at different times. The result is less than half a ping
    // interval, so the first ping still waits for at least half an interval.
    private TimeSpan TurnWithinInterval() =>
        TimeSpan.FromTicks(transport.ProbeDelay.Ticks % Math.Max(1, Interval(0).Ticks / 2));

    // Returns the delay before the first probe of a half-open circuit. If the open period expired, other members' open
    // periods may have expired at the same moment, so each member waits for its turn. If an answered ping ended the
    // open period, no delay is needed, because the members' pings are already staggered.
    private TimeSpan WaitForTurn() =>
        circuit.Circuit.Cause == TransitionCause.OpenExpired ? transport.ProbeDelay : TimeSpan.Zero;

    // Detecting a silent peer takes up to two timeouts, so the outage is assumed to have begun that long before the
    // trip. A lost connection is detected at once.
    private void BeginOutage(TimeSpan now)
    {
        _trips = 0;
        _isSilent = false;
        var failingFor = circuit.Circuit.LastFailure == FailureCause.Disconnected ? TimeSpan.Zero : circuit.Timeout * 2;
        // Calls that fail during a detour say nothing about how stable the peer is.
        if (circuit.Mode != CircuitMode.Automatic
            || circuit is { IsDetoured: true, Circuit.IsKeptOpenByApplication: true })
            return;
        // A peer whose target is slow was not silent. A penalty would only leave that target without work.
        if (circuit.Circuit.LastFailure == FailureCause.Disconnected || !circuit.Target.IsBusy(now))
            circuit.Silence.OnTrip(now - failingFor);
        circuit.Timeouts.OnTrip(circuit.Silence.Penalty);
    }

    private void CountTrip(bool isDistrusted, TimeSpan now)
    {
        PenaltyEndsAt = circuit.Mode == CircuitMode.Automatic ? now + circuit.Silence.Penalty : TimeSpan.Zero;
        _earliestPing = PenaltyEndsAt;
        NextPing = now + Interval(_trips) - (_trips == 0 ? TurnWithinInterval() : TimeSpan.Zero);
        // Allow no early ping to a peer that has just contradicted itself. A peer that did so at every probe could
        // otherwise make the circuit change its state twice per round trip.
        if (isDistrusted && circuit.Circuit is { Cause: TransitionCause.ProbeFailed, LastFailure: FailureCause.Loss })
            _earliestPing = NextPing;
        // The peer answers pings but fails its work, so an early ping would end each open period at once.
        if (circuit.Circuit.DisputedProbes is > 0 and var disputed)
            NextPing = _earliestPing = now + Interval(disputed - 1);
        if (_isSilent)
        {
            _earliestPing = Times.Min(_earliestPing, _lastSentAt + MaxSilentInterval);
            NextPing = Times.Min(NextPing, _lastSentAt + MaxSilentInterval);
        }
        _isSilent = true;
        if (Interval(_trips - 1) < circuit.OpenTimeout)
            _trips++;
    }

    private TimeSpan Interval(int trips) =>
        Times.Min(circuit.Policy.ProbeInterval * Math.Pow(2, Math.Clamp(trips, 0, 16)), circuit.OpenTimeout);

    private void SendPing(ulong nonce, TimeSpan timeout, bool isProbe, TPermit? permit, TimeSpan now)
    {
        var number = _pending.Add(new(now, now + timeout, circuit.Circuit.Generation, isProbe, permit));
        _lastSentAt = now;
        if (_nextExtraPing is not null)
            _nextExtraPing = now + SilentInterval;
        var resolve = _mustResolve;
        _mustResolve = false;
        transport.SayHello(nonce, number, resolve);
    }
}
