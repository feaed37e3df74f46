using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Budget;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates.CallRules;
using CretoAkka.Metrics;
using CretoAkka.Peers;
using CretoAkka.Quorums;

namespace CretoAkka.Gates;

/// <summary>Makes all decisions about one peer's circuit. The gate outlives the circuit's actor. Thread-safe.</summary>
/// <remarks>
/// Every input is handled in the same order: take the lock, apply elapsed time, add the successes that were counted
/// without the lock, step the state machine, publish the new state, and notify the actor. The actor is notified under
/// the lock, so its mailbox receives the changes in order. Three paths take no lock: admitting a call to a closed
/// circuit, counting its success, and rejecting a call before the open period ends. The caller of a method whose name
/// ends in <c>Locked</c> must hold the lock. Every other method takes the lock itself if it needs it.
/// </remarks>
internal sealed class CircuitGate : ICircuitView
{
    private readonly Lock _lock = new();
    private readonly NodeClock _clock;
    private readonly Action<CircuitGate, IGateNotice>? _notify;
    private readonly PeerCounters _counters;
    private readonly FailureWindows _windows;
    private readonly IsolationLease _lease;
    private readonly RecoveryRules _recovery;

    private volatile CallProbes? _probes;
    private CircuitPolicy _policy;
    private Circuit _circuit;
    private OutcomeAverage _average;
    private IsolationRefusal _lastRefusal;
    private OutageRecord _outage = OutageRecord.Empty;
    private long _flushed;
    private bool _isSuspectedOfFailing; // False if only evidence or a restored record has caused the suspicion.
    private volatile Published _published;

    /// <summary>Creates the gate of one peer, with a closed circuit.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="settings">The settings of the peer.</param>
    /// <param name="clock">The clock of the node.</param>
    /// <param name="sessionRule">
    /// The failure rate of the session at which the circuit opens. Null disables this rule.
    /// </param>
    /// <param name="notify">
    /// Receives a notice of each change. It is called under the lock, so it must only enqueue the notice. Null if no
    /// notices are needed.
    /// </param>
    /// <param name="budget">Limits how many circuits of the node may open. Null if there is no limit.</param>
    /// <param name="probeInterval">The minimum length of an open period. Null selects the default.</param>
    public CircuitGate(
        PeerId peer,
        PeerSettings settings,
        NodeClock clock,
        Action<CircuitGate, IGateNotice>? notify,
        FailureRateRule? sessionRule = null,
        SharedBudget? budget = null,
        TimeSpan? probeInterval = null)
    {
        Peer = new(peer, settings);
        _counters = Peer.Counters;
        _windows = new(settings, sessionRule);
        _lease = new(peer, budget);
        _recovery = new(Peer, _lease, probeInterval ?? CretoSettings.Reference.Session.ProbeInterval);
        _policy = settings.Circuit;
        _clock = clock;
        _notify = notify;
        _circuit = Circuit.Create(_policy, Peer.Seed, clock.Now);
        _published = new(_circuit);
        Latency = new LatencyRecorder(settings);
        Calls = new(Latency);
    }

    /// <summary>The peer that this gate decides about.</summary>
    public Peer Peer { get; }

    /// <summary>The peer's latencies and its adaptive timeout.</summary>
    public LatencyRecorder Latency { get; }

    /// <inheritdoc/>
    public TimeSpan P99 => Latency.Stats.P99;

    /// <inheritdoc cref="PeerCalls"/>
    public PeerCalls Calls { get; }

    /// <inheritdoc cref="OutcomeReporter"/>
    public OutcomeReporter Outcomes => new(this);

    /// <inheritdoc cref="ShownTimeouts"/>
    public ShownTimeouts Timeouts => new(this);

    /// <summary>Whether this node reaches the peer.</summary>
    public PeerReach Reach => Reachability.Of(this);

    /// <inheritdoc cref="PeerReport.Via"/>
    public PeerId? Via => Peer.Carrier is { } name && Reach == PeerReach.Reached ? name : (PeerId?)null;

    /// <inheritdoc cref="IsolationLease.IsPresumedAbsent"/>
    public bool IsPresumedAbsent => _lease.IsPresumedAbsent;

    /// <inheritdoc cref="IsolationLease.IsProvenFaulty"/>
    public bool IsProvenFaulty => _lease.IsProvenFaulty;

    /// <inheritdoc cref="IsolationLease.IsVoter"/>
    public bool IsVoter => _lease.IsVoter;

    /// <inheritdoc cref="IsolationLease.IsInGroup"/>
    public bool IsInGroup => _lease.IsInGroup;

    /// <inheritdoc cref="PeerReport.IsClient"/>
    public bool IsClient => !Peer.TakesMessages && Peer.Role.IsClient(_lease.IsMember);

    /// <inheritdoc cref="PeerRole.IsService"/>
    public bool IsService => Peer.Role.IsService(_lease.IsMember);

    /// <summary>How the latest ping, check or probe of the peer has ended.</summary>
    public LatestProbe LatestProbe { get; } = new();

    /// <inheritdoc cref="RecoveryRules.Interval"/>
    public TimeSpan ProbeInterval => _recovery.Interval;

    /// <summary>The calls that probe the half-open circuit. Null until the first of them arrives.</summary>
    public CallProbes? Probes => _probes;

    /// <summary>Whether no call has succeeded since the closed circuit's last failed call. Needs no lock.</summary>
    public bool HasLatestCallFailed =>
        _published is { Circuit.FailureRuns.Calls: > 0 } published
        && published.Counter.Count == Volatile.Read(ref _flushed);

    /// <summary>
    /// The latest published state of the circuit. Reading it takes no lock and does not apply elapsed time.
    /// </summary>
    public Circuit Circuit => _published.Circuit;

    /// <summary>The current time on the node's clock.</summary>
    public TimeSpan Now => _clock.Now;

    /// <summary>Returns the state and the counters of the circuit.</summary>
    public CircuitStats Stats()
    {
        lock (_lock)
            return StatsLocked(AdvanceTimeLocked());
    }

    /// <summary>Applies the transitions that elapsed time has made due.</summary>
    public void AdvanceTime()
    {
        lock (_lock)
            AdvanceTimeLocked();
    }

    /// <summary>
    /// Applies an input that cannot open a closed circuit and so needs no slot in the isolation budget: a command that
    /// closes the circuit, an answer from the peer, or elapsed time.
    /// </summary>
    public CircuitReply Apply(in CircuitInput input)
    {
        lock (_lock)
            return StepLocked(input, AdvanceTimeLocked());
    }

    /// <summary>Records an answer to a ping that was sent while the circuit was open.</summary>
    /// <param name="generation">The circuit's generation when the ping was sent.</param>
    public void Answer(long generation)
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            LatestProbe.Record(Outcome.Success, now);
            if (generation == _circuit.Generation)
                AnswerLocked(now);
        }
    }

    private void AnswerLocked(TimeSpan now)
    {
        var wait = _circuit.OpenedBy == OutcomeSource.Calls ? _recovery.Interval : TimeSpan.Zero;
        StepLocked(CircuitInput.Answer(_circuit.Generation, wait), now);
    }

    /// <summary>
    /// Applies a hint that a peer that is not pinged may be reachable again. The hint ends the open period, but only
    /// after one probe interval has passed. Otherwise a peer that keeps failing would be probed without pause.
    /// </summary>
    public void MayBeBack()
    {
        if (Circuit is { State: CircuitState.Open } open && _recovery.TakesHints)
            Apply(CircuitInput.Answer(open.Generation, _recovery.Interval));
    }

    /// <summary>Resets the circuit, on an operator's command.</summary>
    public CircuitReply Reset()
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            var reply = StepLocked(CircuitInput.Reset(), now);
            if (reply == CircuitReply.Recorded)
            {
                _average = default;
                LatestProbe.Record(Outcome.Success, now);
                TellLocked(new TripsForgotten(Peer.Id));
            }
            return reply;
        }
    }

    /// <summary>The moving average of the peer's outcomes since the last reset.</summary>
    public OutcomeAverage Average
    {
        get
        {
            lock (_lock)
            {
                AdvanceTimeLocked();
                return _average;
            }
        }
    }

    /// <summary>Makes all earlier permits stale. Called when the peer's process has restarted.</summary>
    public void Renew()
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            CommitLocked(RenewalStepLocked(now), now, renewed: true);
        }
    }

    // Returns the step that renews the circuit. The old generation's successes must all be flushed before it ends, but
    // other threads count successes without the lock. Sealing the counter stops them. If a success was counted between
    // the flush and the seal, TrySeal fails and the loop flushes again.
    private CircuitStep RenewalStepLocked(TimeSpan now)
    {
        while (true)
        {
            var seen = FlushSuccessesLocked(now);
            var step = _circuit.Step(CircuitInput.Renew(), now, _policy);
            if (step.Next.Generation == _circuit.Generation || _published.Counter.TrySeal(seen))
                return step;
        }
    }

    private CircuitStats StatsLocked(TimeSpan now) =>
        _counters.Stats(_circuit, _published.Counter.Count - _flushed, _outage.At(now), now);

    // The data of one generation that other threads read without the lock. State and mode never change within a
    // generation, so a reader that sees an older Circuit value of this generation still gets both right.
    private sealed class Published(Circuit circuit)
    {
        public volatile Circuit Circuit = circuit;

        public GenerationCounter Counter { get; } = new(circuit.Generation);
    }

    // Admission and rejection. No lock is taken while the circuit is closed, or open and before its deadline.

    /// <summary>Asks for a permit without reading the clock. Succeeds only while the circuit is closed.</summary>
    /// <param name="admission">
    /// If the call is admitted, the value to report with the outcome when the call ends.
    /// </param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAdmitFreely(out Admission admission)
    {
        var published = _published;
        var circuit = published.Circuit;
        admission = new(circuit.Generation, published.Counter);
        return circuit.State == CircuitState.Closed;
    }

    /// <summary>Asks for a permit to use the peer.</summary>
    /// <returns>
    /// Null if the call is admitted. Otherwise the circuit that refused the call, to pass to <see cref="Rejection"/>.
    /// </returns>
    public Circuit? Admit(TimeSpan now, TimeSpan timeout, out Admission admission) =>
        TryAdmitFreely(out admission) ? null : RefuseWhileOpen(now) ?? Probe(now, timeout, out admission);

    /// <summary>Counts a refusal and returns the circuit, if it is open and no probe is due. Otherwise null.</summary>
    public Circuit? RefuseWhileOpen(TimeSpan now)
    {
        var circuit = _published.Circuit;
        var probeAt = _recovery.EarlyProbeAt(circuit) ?? circuit.Deadline ?? TimeSpan.MaxValue;
        if (circuit.State != CircuitState.Open || now >= probeAt || _recovery.IsLastResort(circuit, now))
            return null;
        _counters.IncrementRejected();
        return circuit;
    }

    /// <summary>Returns whether the circuit is open although the quorum needs its peer.</summary>
    public bool IsLastResort(TimeSpan now) => _recovery.IsLastResort(Circuit, now);

    /// <summary>Returns whether the circuit needs a call in order to close, and would admit one now.</summary>
    public bool AwaitsCall()
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            if (!_recovery.NeedsCalls(_circuit))
                return false;
            if (_circuit.State == CircuitState.Open)
                return _recovery.IsLastResort(_circuit, now) || _recovery.EarlyProbeAt(_circuit) <= now;
            return _circuit.ProbesInFlight < _policy.HalfOpenMaxCalls && _probes?.Allows(_circuit, now) is not false;
        }
    }

    /// <summary>Returns the details of why a call was refused.</summary>
    /// <param name="refusing">The circuit that refused the call, as returned by <c>Admit</c>.</param>
    /// <param name="now">The current time.</param>
    public CircuitRejection Rejection(Circuit refusing, TimeSpan now) => new(
        Peer.Id, refusing.State, refusing.Mode, refusing.TripCause,
        (_probes?.EarliestDeadline(refusing) ?? _recovery.EarlyProbeAt(refusing)) is { } at
            ? NodeClock.Until(at, now)
            : refusing.RetryAfter(now));

    private Circuit? Probe(TimeSpan now, TimeSpan timeout, out Admission admission)
    {
        lock (_lock)
        {
            var probes = AdvanceToCallLocked(out var entered);
            var call = CircuitInput.Admit(timeout) with { HasOwnDeadline = true };
            var isAdmitted = (probes is null || (probes.Allows(_circuit, now) && !_recovery.IsDraining))
                && StepLocked(call, entered) == CircuitReply.Admitted;
            admission = new(_circuit.Generation, _circuit.State == CircuitState.Closed ? _published.Counter : null);
            if (!isAdmitted)
            {
                _counters.IncrementRejected();
                return _circuit;
            }
            probes?.Add(now, timeout);
            return null;
        }
    }

    /// <summary>Asks to start a stream or a long poll, which would occupy a probe's permit for too long.</summary>
    /// <param name="call">The start of a call, and how long it counts as a probe. Null for endless work.</param>
    /// <returns>Null if the work is admitted. Otherwise the circuit that refused it.</returns>
    public Circuit? AdmitWithoutPermit((TimeSpan Start, TimeSpan CountsFor)? call = null)
    {
        if (TryAdmitFreely(out _))
            return null;
        lock (_lock)
        {
            var probes = AdvanceToCallLocked(out var now);
            var isAllowed =
                probes is null ? _circuit.AdmitsFreely : probes.Allows(_circuit, now) && !_recovery.IsDraining;
            if (isAllowed && (call is null || probes?.TryAddLong(call.Value, _policy.HalfOpenMaxCalls) is not false))
                return null;
            _counters.IncrementRejected();
            return _circuit;
        }
    }

    /// <summary>
    /// Applies the transitions that a call makes due, and returns their time. A call without a permit must not start
    /// before that time, or its outcome would be stale.
    /// </summary>
    public TimeSpan AdvanceToCall()
    {
        lock (_lock)
        {
            AdvanceToCallLocked(out var now);
            return now;
        }
    }

    // Applies the transitions that are due when a call comes. Returns the probes if the circuit is then half-open.
    private CallProbes? AdvanceToCallLocked(out TimeSpan now)
    {
        now = AdvanceTimeLocked();
        if (_recovery.IsLastResort(_circuit, now))
            StepLocked(CircuitInput.LastResort(), now);
        else if (_recovery.EarlyProbeAt(_circuit) <= now)
            StepLocked(CircuitInput.EarlyProbe(), now);
        return _circuit.State == CircuitState.HalfOpen ? _probes ??= new(_circuit, _recovery.Interval, _lock) : null;
    }

    // Outcomes.

    /// <summary>Whether the duration of every call is needed, for the slow-call rule or for metrics.</summary>
    public bool IsTimed => Peer.Settings.SlowCalls is not null || Latency.IsObserved;

    /// <summary>Whether a call of this duration counts as slow.</summary>
    public bool IsSlow(TimeSpan took) => Peer.Settings.SlowCalls is { } rule && took >= rule.Duration;

    /// <summary>Records an outcome. Only <see cref="CountSuccess"/> bypasses this method.</summary>
    public CompletionReply Record(OutcomeReport report)
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            if (report.Source == OutcomeSource.Session)
                LatestProbe.Record(report.Outcome, now);
            else if (report.Permit == _circuit.Generation)
                _probes?.Remove(report.Deadline);
            else if (report is { Admission.HasPermit: false, StartedAt: { } began })
                _probes?.RemoveLong(began);
            return report switch
            {
                { Source: OutcomeSource.Bulk } => JudgeBulkLocked(report, now),
                { Source: OutcomeSource.Session, Permit: null } => JudgeCheckLocked(report, now),
                { OverdueCalls: > 0 } when report.Permit != _circuit.Generation => CompletionReply.Stale,
                { Admission.Counter.EndedOverdue: true } => JudgeLateLocked(report, now),
                { Outcome: Outcome.Neutral } => JudgeNeutralLocked(report, now),
                _ => JudgeLocked(report, now),
            };
        }
    }

    // The call was running when overdue calls opened the circuit. Its success ends the open period, and is a probe.
    private CompletionReply JudgeLateLocked(in OutcomeReport report, TimeSpan now)
    {
        _counters.Increment(report.Outcome, report.Cause);
        if (report is { Outcome: Outcome.Success, IsSlow: false } && _recovery.TrustsLateSuccess(_circuit))
        {
            StepLocked(CircuitInput.Answer(_circuit.Generation, TimeSpan.Zero), now);
            CountAsProbeLocked(now);
        }
        return CompletionReply.Recorded;
    }

    private CompletionReply JudgeNeutralLocked(in OutcomeReport report, TimeSpan now)
    {
        var reply = report.Permit is null ? CompletionReply.Recorded : JudgeLocked(report, now);
        if (_circuit.State == CircuitState.HalfOpen && report.Admission?.Generation == _circuit.Generation
            && report.Waited is { } waited
            && _recovery.TrustsNeutralProbe(Calls.Overdue.OnNeutralProbe(
                _circuit, _lease.IsUsualForMembers(waited, report.Kind) ? TimeSpan.Zero : waited, now)))
            CountAsProbeLocked(now);
        return reply;
    }

    private void CountAsProbeLocked(TimeSpan now)
    {
        LatestProbe.Record(Outcome.Success, now);
        StepLocked(CircuitInput.SucceedWithoutPermit(now, OutcomeSource.Calls), now);
    }

    private CompletionReply JudgeLocked(OutcomeReport report, TimeSpan now)
    {
        var isClosed = _circuit.AdmitsFreely && (report.Permit ?? _circuit.Generation) == _circuit.Generation;
        var isSlowProbe = report.IsSlow && _circuit.State == CircuitState.HalfOpen;
        var isSlowOnceTooOften = report.IsSlow && isClosed && _windows.TripsBySlowCall(_circuit.Mode, now);
        if (isSlowProbe || isSlowOnceTooOften)
            report = report with { Outcome = Outcome.Failure, Cause = FailureCause.Slow };
        if (isClosed && report.Outcome == Outcome.Failure)
            return FailClosedLocked(report, now);
        if (isClosed && report.Outcome == Outcome.Success)
        {
            _windows.Succeed(report, now);
            _average = _average.Succeed(1);
        }
        if (report is { Outcome: Outcome.Success, Permit: null } && _circuit.State == CircuitState.Open
            && Peer is { TakesMessages: true, HasSession: false })
            TellLocked(new SuccessWhileOpen(Peer.Id)); // The peer is not pinged, so no ping can detect its recovery.
        return SettleLocked(_circuit.Step(report.ToInput(now), now, _policy), report, now);
    }

    // A health check without a permit can end the open period and probe the circuit, but never opens a closed circuit.
    private CompletionReply JudgeCheckLocked(in OutcomeReport check, TimeSpan now)
    {
        if (check.Admission?.Generation != _circuit.Generation)
            return CompletionReply.Stale;
        if (check.Outcome == Outcome.Success)
            AnswerLocked(now);
        var stillDrains = check.Outcome == Outcome.Failure && _recovery.IsDraining && _circuit.ProbesInFlight == 0;
        var isProbe = check.Outcome == Outcome.Success || stillDrains;
        return isProbe && _circuit.State == CircuitState.HalfOpen ? JudgeLocked(check, now) : CompletionReply.Recorded;
    }

    // Bulk messages only have a run of failures of their own, and appear in no window or total.
    private CompletionReply JudgeBulkLocked(in OutcomeReport report, TimeSpan now)
    {
        var current = report with { Admission = new(_circuit.Generation, Counter: null) };
        StepLocked(current.ToInput(now), now);
        return CompletionReply.Recorded;
    }

    /// <summary>Counts the quick success of a call that a closed circuit has admitted. Usually takes no lock.</summary>
    /// <param name="counter">The counter of the call's admission.</param>
    /// <param name="stripe">The stripe of that counter. Null selects the stripe of the current processor.</param>
    public CompletionReply CountSuccess(GenerationCounter counter, int? stripe)
    {
        var published = _published;
        if (published.Circuit.Mode == CircuitMode.Off && ReferenceEquals(published.Counter, counter))
            return CompletionReply.Recorded;
        var isCounted = counter.TryCount(out var isBusy, stripe);
        return isCounted && !isBusy && !published.Circuit.IsSuspected
            ? CompletionReply.Recorded
            : CountSuccessSlowly(counter, isCounted, isBusy);
    }

    private CompletionReply CountSuccessSlowly(GenerationCounter counter, bool isCounted, bool isBusy)
    {
        lock (_lock)
        {
            if (!isCounted && !counter.TryCount(out isBusy))
                return Record(new(Outcome.Success) { Admission = new(counter.Generation, counter) });
            if (isBusy)
                counter.Stripe();
            if (_circuit.IsSuspected)
                AdvanceTimeLocked(); // May clear the suspicion. Do it now, because other gates read it without a lock.
        }
        return CompletionReply.Recorded;
    }

    // The decision to open depends on the number of successes so far. If another thread counts a success while the
    // decision is being made, sealing the counter fails and the loop decides again.
    private CompletionReply FailClosedLocked(in OutcomeReport report, TimeSpan now)
    {
        var (input, window) = (report.ToInput(now), _windows.OfFailure(report));
        while (true)
        {
            var seen = FlushSuccessesLocked(now);
            var failure = input.WithRateExceeded(window?.WouldTrip(now) is true);
            var average = _circuit.Mode == CircuitMode.Off ? _average : report.AddTo(_average);
            var step = StepWithinBudgetLocked(failure, IsolationRank.Open, average, now, out var refusal);
            if (LeavesClosedLocked(step) && !_published.Counter.TrySeal(seen))
            {
                _lease.Release();
                continue;
            }
            _average = average;
            RecordInWindowLocked(window, step, now);
            var reply = SettleLocked(step, report, now);
            NotifyRefusalLocked(refusal, step.Observed, now);
            return reply;
        }
    }

    private void RecordInWindowLocked(OutcomeWindow? window, in CircuitStep step, TimeSpan now)
    {
        // The circuit ignores a failure, and the step changes nothing, if the mode is Off or if ObserveOnly is
        // simulating an open period. An ignored failure is not added to the window either.
        if (!ReferenceEquals(step.Next, _circuit))
            window?.Fail(now);
        if (step.Observed != TransitionCause.None)
            window?.Clear(); // Otherwise each further failure would announce the same trip again.
    }

    private CompletionReply SettleLocked(in CircuitStep step, in OutcomeReport report, TimeSpan now)
    {
        if (step.Reply == CircuitReply.Stale)
            _counters.IncrementStale();
        else if (_circuit.Mode != CircuitMode.Off && report.OverdueCalls == 0)
            _counters.Increment(report.Outcome, report.Cause);
        if (step.Reply != CircuitReply.Stale && _circuit.State == CircuitState.HalfOpen)
            LatestProbe.Record(report.Outcome, now);
        CommitLocked(step, now, error: report.Error);
        if (report.Outcome == Outcome.Success)
            TrustLocked(now);
        return step.Reply == CircuitReply.Stale ? CompletionReply.Stale : CompletionReply.Recorded;
    }

    // Pings and markers (session messages that the peer must acknowledge in time).

    /// <summary>
    /// Sets the interval between markers. If markers are rare, the session's failure window is lengthened so that it
    /// can still hold the minimum number of outcomes that its rule requires.
    /// </summary>
    public void MarkersEvery(TimeSpan interval) => _windows.MarkersEvery(interval);

    /// <summary>Asks for a permit for a ping or a marker. A refusal does not count as a rejected call.</summary>
    public bool TryAdmitProbe(TimeSpan now, TimeSpan timeout, out Admission admission)
    {
        var circuit = _published.Circuit;
        admission = new(circuit.Generation, null);
        if (circuit.State == CircuitState.Closed)
            return true;

        lock (_lock)
        {
            now = AdvanceTimeLocked();
            var probe = CircuitInput.Admit(timeout, OutcomeSource.Session);
            var reply = StepLocked(probe, now);
            admission = new(_circuit.Generation, null);
            return reply == CircuitReply.Admitted;
        }
    }

    // Isolation. A circuit may leave Closed only if the node's isolation budget has a slot for it.

    /// <summary>Forces the circuit open, on an operator's command.</summary>
    /// <param name="duration">How long the circuit stays open. Null keeps it open until it is reset.</param>
    /// <param name="isOverride">Whether to open the circuit even if the isolation budget has no room.</param>
    public CircuitReply ForceOpen(TimeSpan? duration, bool isOverride)
    {
        lock (_lock)
            return IsolateLocked(CircuitInput.ForceOpen(duration), IsolationRank.ForcedOpen, isOverride);
    }

    /// <summary>
    /// Quarantines a peer that is proven faulty. If the budget has no room, the peer is only suspected.
    /// </summary>
    public CircuitReply Quarantine()
    {
        lock (_lock)
            return IsolateLocked(CircuitInput.Quarantine(), IsolationRank.Quarantined, isOverride: false);
    }

    /// <summary>
    /// Ends the quarantine and withdraws the evidence against the peer. The evidence is withdrawn even if the budget
    /// had no room for a quarantine and the peer was only suspected.
    /// </summary>
    public CircuitReply ReleaseQuarantine()
    {
        lock (_lock)
        {
            _lease.Forgive();
            return StepLocked(CircuitInput.ReleaseQuarantine(), AdvanceTimeLocked());
        }
    }

    /// <summary>
    /// Closes the circuit so that a less healthy peer can have its slot in the isolation budget. Returns false if the
    /// circuit no longer holds the slot <paramref name="holder"/>, or does not close.
    /// </summary>
    public bool TryEvict(in IsolationHolder holder)
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            if (!_lease.Holds(holder))
                return false;
            StepLocked(CircuitInput.Evict(), now);
            if (_circuit.State != CircuitState.Closed)
                return false;
            _lease.Release(holder);
            return true;
        }
    }

    private CircuitReply IsolateLocked(in CircuitInput input, IsolationRank rank, bool isOverride)
    {
        var now = AdvanceTimeLocked();
        var step = StepWithinBudgetLocked(input, rank, _average, now, out var refusal, isOverride);
        var reply = CommitLocked(step, now);
        if (rank != IsolationRank.ForcedOpen)
            NotifyRefusalLocked(refusal, TransitionCause.None, now);
        else if (refusal != IsolationRefusal.None)
            _counters.Increment(refusal); // The peer has not failed. The reply tells the operator.
        return reply;
    }

    // Returns the step for an input. A step that leaves Closed acquires a budget slot here. Without a free slot, the
    // circuit stays closed.
    private CircuitStep StepWithinBudgetLocked(
        in CircuitInput input,
        IsolationRank rank,
        OutcomeAverage average,
        TimeSpan now,
        out IsolationRefusal refusal,
        bool isOverride = false)
    {
        refusal = IsolationRefusal.None;
        var step = _circuit.Step(input, now, _policy);
        if (!LeavesClosedLocked(step))
            return step;
        if (!_circuit.IsSuspected)
            _lastRefusal = IsolationRefusal.None;
        refusal = _lease.TryAcquire(rank, average, now, isOverride);
        return refusal == IsolationRefusal.None ? step : _circuit.Step(input.Declined(), now, _policy);
    }

    private bool LeavesClosedLocked(in CircuitStep step) =>
        _circuit.State == CircuitState.Closed && step.Next.State != CircuitState.Closed;

    private void NotifyRefusalLocked(IsolationRefusal refusal, TransitionCause cause, TimeSpan now)
    {
        if (refusal == IsolationRefusal.None)
            return;
        _counters.Increment(refusal);
        var (isRepeated, isSilent) = (refusal == _lastRefusal, refusal == IsolationRefusal.LocalIsolation);
        TellLocked(new TripRefused(Peer.Id, cause, refusal, StatsLocked(now))
        {
            IsRepeated = isRepeated,
            IsExpected = isSilent && _lease.IsAwaitingMembers,
            IsQuorumLost = !isRepeated && _lease is { IsAwaitingMembers: false, HasGroups: false }
                && (isSilent || _lease.LacksQuorum),
        });
        _lastRefusal = refusal;
    }

    // Clears the suspicion once the peer's average has recovered, unless the peer is proven faulty.
    private void TrustLocked(TimeSpan now)
    {
        if (_circuit.IsSuspected && _average.Value < IsolationPolicy.TrustBelow && !_lease.IsProvenFaulty)
            StepLocked(CircuitInput.Trust(), now);
    }

    // Settings that change while the circuit is in use.

    /// <summary>
    /// Applies new settings. Running deadlines and the counters are kept. A failure window is emptied only if its rule
    /// changes.
    /// </summary>
    /// <param name="settings">The peer's new settings.</param>
    /// <param name="isOneOfMany">
    /// Whether this change is part of a change to the settings of the whole node. Such a change is not logged for each
    /// peer.
    /// </param>
    /// <returns>Whether anything changed.</returns>
    public bool ApplySettings(PeerSettings settings, bool isOneOfMany = false)
    {
        lock (_lock)
        {
            var (now, before) = (AdvanceTimeLocked(), Peer.Settings);
            if (settings == before)
                return false;
            _windows.ApplySettings(before, settings);
            Peer.Settings = settings;
            _policy = settings.Circuit;
            if (_policy.Mode != before.Circuit.Mode)
                StepLocked(CircuitInput.SetMode(_policy.Mode), now);
            TellLocked(new SettingsApplied(this, before, settings, isOneOfMany));
            return true;
        }
    }

    // Peers that are removed and added again.

    /// <summary>Finds the gate that replaces this one. Null unless the peer was removed from a node.</summary>
    public IPeerLookup? RemovedFrom { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the peer was removed.</summary>
    public bool IsRetired => _lease.IsRetired;

    /// <summary>Marks the peer as removed. Outcomes that arrive later change nothing outside this gate.</summary>
    /// <returns>The record to restore if the peer comes back.</returns>
    public CircuitRecord Retire()
    {
        lock (_lock)
        {
            AdvanceTimeLocked();
            _lease.Retire();
            var role = Peer.Role with { HasLeft = Peer.TakesMessages || Peer.Role.HasLeft };
            return new(_circuit, _average, _outage) { Role = role };
        }
    }

    /// <summary>Restores the saved state of a peer that was added again. The gate must be newly created.</summary>
    public void Recall(CircuitRecord record)
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            _average = record.Average;
            _outage = record.Outage;
            var opens = record.Circuit is { Mode: CircuitMode.Automatic, State: not CircuitState.Closed }
                && _circuit is { Mode: CircuitMode.Automatic, State: CircuitState.Closed };
            var mayOpen = opens && _lease.TryAcquire(IsolationRank.Open, _average, now) == IsolationRefusal.None;
            CommitLocked(new(_circuit.Recall(record.Circuit, now, _policy, mayOpen), CircuitReply.Recorded), now);
            _outage = _outage.After(_circuit, _circuit, TransitionCause.Recalled, now);
        }
    }

    /// <summary>
    /// Sets the actor of this gate. The previous actor may have stopped before it announced the latest change of state.
    /// In that case, the first message to the new actor carries the missed transition.
    /// </summary>
    /// <param name="actor">The new actor.</param>
    /// <param name="announced">The state in which the new actor starts.</param>
    public void Attach(IActorRef actor, CircuitState announced)
    {
        lock (_lock)
        {
            var now = AdvanceTimeLocked();
            Peer.Actor = actor;
            var missed = announced == _circuit.State ? null : TransitionFromLocked(announced, _circuit, now);
            actor.Tell(new ActorAttached(missed), ActorRefs.NoSender);
        }
    }

    /// <summary>Returns a snapshot of the peer's state and counters, for metrics.</summary>
    public PeerFacts MetricsSnapshot()
    {
        lock (_lock)
            return _counters.MetricsSnapshot(StatsLocked(AdvanceTimeLocked()), Timeouts.Stats.Timeout) with
            {
                IsClient = IsClient,
                IsDetoured = Via is not null,
                NextCallTimeout = Timeouts.OfNextCall,
                SessionTimeout = Latency.SessionTimeout,
            };
    }

    /// <summary>Counts a piece of evidence against the peer.</summary>
    public void Increment(EvidenceKind kind)
    {
        lock (_lock)
            _counters.Increment(kind);
    }

    // The first and last steps of every input: apply elapsed time, and publish the result.

    private TimeSpan AdvanceTimeLocked()
    {
        var now = _clock.Now;
        if (_circuit.Deadline <= now && _recovery.KeepsOpenUntil(_circuit, now) is { } until && until > now)
            CommitLocked(new(_circuit.OpenUntil(until), CircuitReply.None), now);
        for (var next = _circuit.Elapse(now, _policy); next != _circuit; next = _circuit.Elapse(now, _policy))
            CommitLocked(new(next, CircuitReply.None), now);
        FlushSuccessesLocked(now);
        TrustLocked(now);
        return now;
    }

    private long FlushSuccessesLocked(TimeSpan now)
    {
        var seen = _published.Counter.Count;
        var fresh = seen - _flushed;
        if (fresh == 0)
            return seen;

        _flushed = seen;
        _counters.AddSuccesses(fresh);
        _average = _average.Succeed(fresh);
        _windows.Flush(fresh, now);
        var next = _circuit.Step(CircuitInput.Succeed(_circuit.Generation), now, _policy).Next;
        if (!ReferenceEquals(next, _circuit))
            _published.Circuit = _circuit = next;
        return seen;
    }

    private CircuitReply StepLocked(in CircuitInput input, TimeSpan now) =>
        CommitLocked(_circuit.Step(input, now, _policy), now);

    private CircuitReply CommitLocked(
        in CircuitStep step, TimeSpan now, bool renewed = false, CallError error = default)
    {
        var (before, after) = (_circuit, step.Next);
        if (step.Observed != TransitionCause.None && after.Mode == CircuitMode.ObserveOnly)
            TellLocked(new TripNotTaken(Peer.Id, step.Observed, StatsLocked(now)));
        if (ReferenceEquals(before, after))
            return step.Reply;

        var hasRecovered = _isSuspectedOfFailing && after is { IsSuspected: false, State: CircuitState.Closed };
        _isSuspectedOfFailing =
            after.IsSuspected && (_isSuspectedOfFailing || _average.Value >= IsolationPolicy.TrustBelow);
        _circuit = after;
        _outage = _outage.After(before, after, step.Observed, now, error);
        if (before.Generation == after.Generation)
            _published.Circuit = after;
        else
            StartGenerationLocked(before, after, now, renewed, error);
        _lease.Update(before, after, now);
        if (before.Deadline != after.Deadline)
            TellLocked(new DeadlineMoved(Peer.Id));
        if (hasRecovered && !_lease.IsProvenFaulty)
            TellLocked(new SuspectRecovered(Peer.Id));
        return step.Reply;
    }

    // "renewed" is true if the generation changed only because the peer restarted. The failure windows then keep their
    // outcomes.
    private void StartGenerationLocked(Circuit before, Circuit after, TimeSpan now, bool renewed, CallError error)
    {
        _published.Counter.Seal();
        _published.Counter.EndedOverdue = after.Cause == TransitionCause.CallsOverdue;
        _counters.AddSuccesses(_published.Counter.Count - _flushed);
        _flushed = 0;
        _probes = null;
        _windows.StartGeneration(keepOutcomes: renewed);
        if (after is { State: CircuitState.Open, Mode: CircuitMode.Automatic } && before.State != CircuitState.Open)
            Peer.Liveness.OnTripped(now);
        if (after is { State: CircuitState.Closed, IsSuspected: false } && before.State != CircuitState.Closed)
            Calls.BeginRecovery();

        _published = new(after);
        if (after is { State: CircuitState.Closed, Mode: CircuitMode.Automatic } && _lease.IsProvenFaulty)
            TellLocked(new QuarantineWanted(Peer.Id));
        if (before.State != after.State)
            _counters.Increment(before.State, after.State);
        if (before.State != after.State || before.Mode != after.Mode)
            TellLocked(TransitionFromLocked(before.State, after, now) with { Error = error.Read() });
    }

    private CircuitTransition TransitionFromLocked(CircuitState before, Circuit after, TimeSpan now) => new(
        Peer.Id, before, after.State, after.Cause, after.LastFailure, StatsLocked(now));

    private void TellLocked(IGateNotice notice)
    {
        if (!_lease.IsRetired)
            _notify?.Invoke(this, notice);
    }
}
