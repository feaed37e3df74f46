using System.ComponentModel;
using System.Diagnostics;

namespace CretoAkka.Core.Circuits;

/// <summary>
/// The circuit breaker of one peer as an immutable value. You need it to build a circuit breaker of your own; the
/// package CretoAkka contains one that is ready to use.
/// </summary>
/// <remarks>
/// <para>
/// <see cref="Step"/> is pure: it reads no clock, sends nothing, and returns the same result for the same arguments.
/// The caller keeps the outstanding permits, the counters and the window of outcomes.
/// </para>
/// <para>
/// A closed circuit opens after too many consecutive failures, or when the failure rate is too high. Each opening is
/// called a trip. An open circuit becomes half-open when its deadline passes or when the peer answers a ping. A
/// half-open circuit admits a few uses, which are called probes. It closes after enough successes, and opens again when
/// a probe fails or its deadline passes.
/// </para>
/// <para>Each change of state or mode begins a new generation. Outcomes of an earlier generation change nothing.</para>
/// </remarks>
/// <example>
/// <code>
/// var policy = new CircuitPolicy { FailureThreshold = 1 };
/// var circuit = Circuit.Create(policy);
/// var step = circuit.Step(CircuitInput.Fail(circuit.Generation), now: TimeSpan.Zero, policy);
/// Console.WriteLine(step.Next.State); // Open
/// </code>
/// </example>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Circuit
{
    // Doubled so often, a single tick is longer than any TimeSpan.
    private const int MaxDoublings = 64;

    private Circuit() { }

    /// <summary>Creates a closed circuit without any history.</summary>
    /// <param name="policy">Contains the mode to start in.</param>
    /// <param name="seed">
    /// Determines the random part of the open periods. Give each circuit a different seed, so that circuits which open
    /// together do not all probe at the same moment.
    /// </param>
    /// <param name="now">The current monotonic time. Every later call must use the same clock.</param>
    public static Circuit Create(CircuitPolicy policy, ulong seed = 0, TimeSpan now = default) =>
        new() { Mode = policy.Mode, Seed = seed, EnteredAt = now, GenerationBegan = now, QuietSince = now };

    /// <summary>The current state.</summary>
    public CircuitState State { get; private init; }

    /// <summary>The current mode, which says what controls the state.</summary>
    public CircuitMode Mode { get; private init; }

    /// <summary>
    /// The number of the current generation. It grows at every change of state or mode, at a reset, and when the
    /// membership's epoch or the peer's incarnation changes. An incarnation is one run of the peer's process.
    /// </summary>
    public long Generation { get; private init; }

    /// <summary>The cause of the last change of state or mode.</summary>
    public TransitionCause Cause { get; private init; }

    /// <summary>
    /// The cause of the last change to open. <see cref="TransitionCause.None"/> if the circuit never opened, or was
    /// reset since.
    /// </summary>
    public TransitionCause TripCause { get; private set; }

    /// <summary>The cause of the last failure that counted. Failures of bulk messages do not set it.</summary>
    public FailureCause LastFailure { get; private set; }

    /// <summary>
    /// Whether the peer is suspected: its circuit stays closed only because no more members may be isolated, see
    /// <see cref="Quorums.IsolationBudget"/>. Always false while the circuit is open or half-open.
    /// </summary>
    public bool IsSuspected { get; private init; }

    /// <summary>The consecutive failures of each source. All are 0 unless the circuit is closed.</summary>
    public FailureRuns FailureRuns { get; private init; }

    /// <summary>
    /// The number of probes of this generation that have no outcome yet. Always 0 unless the circuit is half-open.
    /// </summary>
    public int ProbesInFlight { get; private init; }

    /// <summary>
    /// The number of successes of this generation that count toward closing the circuit. Always 0 unless the circuit is
    /// half-open.
    /// </summary>
    public int ProbesSucceeded { get; private init; }

    /// <summary>The time at which the current state and mode began.</summary>
    public TimeSpan EnteredAt { get; private init; }

    /// <summary>
    /// The time at which the circuit changes if nothing else happens before; null if time alone never changes it.
    /// </summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>
    /// The number of earlier trips that lengthen the next open period. It stops growing where the longest period is
    /// reached. Each open timeout without a failure removes one trip, but only at the next failure.
    /// </summary>
    public int BackoffExponent { get; private set; }

    /// <summary>
    /// The source whose failures ended the closed state. Null while the circuit is closed, and if an operator, evidence
    /// or a failure without a permit opened it.
    /// </summary>
    public OutcomeSource? OpenedBy { get; private set; }

    // The probes that failed since the circuit was last closed.
    private int FailedProbes { get; set; }

    // Whether an answer of the peer has moved the end of the open period forward.
    private bool IsAnswered { get; init; }

    // If calls opened the circuit and it is half-open: until when answered pings do not help to close it.
    private TimeSpan WaitsForCallsUntil { get; init; }

    // Whether the circuit opened because of the peer's session. A success that the application reports does not close
    // it then, because it does not show that the session works again.
    private bool IsSessionSilent { get; set; }

    private ulong Seed { get; init; }

    // Since when the circuit has been closed without a failure. Each full open timeout of that time takes one off the
    // exponent. In ObserveOnly, this is the end of the open period that would have followed the last trip.
    private TimeSpan QuietSince { get; init; }

    // Later than EnteredAt if an epoch or incarnation has changed since.
    private TimeSpan GenerationBegan { get; init; }

    /// <summary>
    /// Whether every use is admitted without being counted as a probe. True while the circuit is closed.
    /// </summary>
    public bool AdmitsFreely => State == CircuitState.Closed;

    /// <summary>Returns how long a rejected caller should wait at most before it tries again.</summary>
    /// <remarks>
    /// While the circuit is half-open, this is the time left until it opens again. A probe may end earlier and make
    /// room, but only the owner of the permits knows the deadlines of the probes.
    /// </remarks>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>Null if the circuit is closed, or if only an operator command lets the peer in again.</returns>
    public TimeSpan? RetryAfter(TimeSpan now) =>
        Mode == CircuitMode.Automatic && State != CircuitState.Closed && Deadline is { } at
            ? (at > now ? at - now : TimeSpan.Zero)
            : null;

    /// <summary>Applies at most one change that time alone causes. <see cref="Step"/> does this itself.</summary>
    /// <remarks>
    /// To see each change, call this method until it returns the same object. A change is dated to its deadline, so the
    /// result does not depend on when you call.
    /// </remarks>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="policy">The settings in force.</param>
    /// <returns>The changed circuit, or the same object if no deadline has passed.</returns>
    public Circuit Elapse(TimeSpan now, CircuitPolicy policy)
    {
        if (Deadline is not { } at || now < at)
            return this;

        return State switch
        {
            CircuitState.HalfOpen => Reopen(at, policy),
            _ when Mode is CircuitMode.ForcedOpen or CircuitMode.ForcedClosed =>
                Release(at, policy, TransitionCause.ForceExpired),
            CircuitState.Open => Enter(
                CircuitState.HalfOpen, Mode, at, policy,
                IsAnswered ? TransitionCause.PeerAnswered : TransitionCause.OpenExpired),
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Applies an input, after all changes that time alone has caused until <paramref name="now"/>.</summary>
    /// <param name="input">What happened.</param>
    /// <param name="now">
    /// The current monotonic time, from the same clock as in every other call, and never earlier than in the last call.
    /// </param>
    /// <param name="policy">The settings in force.</param>
    /// <returns>The next circuit, and the reply to the input.</returns>
    public CircuitStep Step(in CircuitInput input, TimeSpan now, CircuitPolicy policy)
    {
        var circuit = this;
        while (circuit.Deadline <= now)
            circuit = circuit.Elapse(now, policy);
        return circuit.Apply(input, now, policy);
    }

    private CircuitStep Apply(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => input.Kind switch
    {
        CircuitInput.What.Tick => new(this, CircuitReply.None),
        CircuitInput.What.Trust => new(IsSuspected ? this with { IsSuspected = false } : this, CircuitReply.Recorded),
        >= CircuitInput.What.ForceOpen => Command(input, now, policy),
        _ when input.Source == OutcomeSource.Bulk => CountBulk(input),
        _ => State switch
        {
            CircuitState.Closed => WhenClosed(input, now, policy),
            CircuitState.Open => WhenOpen(input, now, policy),
            _ => WhenHalfOpen(input, now, policy),
        },
    };

    // Closed: every use is admitted. Consecutive failures, or a high failure rate, open the circuit.
    private CircuitStep WhenClosed(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => input.Kind switch
    {
        CircuitInput.What.Admit => new(this, CircuitReply.Admitted),
        CircuitInput.What.Succeed or CircuitInput.What.Fail or CircuitInput.What.Ignore or CircuitInput.What.Answer
            when input.Generation != Generation => new(this, CircuitReply.Stale),
        CircuitInput.What.Succeed or CircuitInput.What.ReportSuccess =>
            new(EndRun(input.Source), CircuitReply.Recorded),
        CircuitInput.What.Fail or CircuitInput.What.ReportFailure => CountFailure(input, now, policy),
        _ => new(this, CircuitReply.Recorded),
    };

    // Open: every call is rejected until the deadline passes (see Elapse) or the peer answers a ping.
    private CircuitStep WhenOpen(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => input.Kind switch
    {
        CircuitInput.What.Admit => new(this, CircuitReply.Rejected),
        CircuitInput.What.Succeed or CircuitInput.What.Fail or CircuitInput.What.Ignore =>
            new(this, CircuitReply.Stale),
        CircuitInput.What.Answer when input.Generation != Generation => new(this, CircuitReply.Stale),
        CircuitInput.What.Answer when Mode == CircuitMode.Automatic =>
            new(Answered(input.Time.GetValueOrDefault(), now, policy), CircuitReply.Recorded),
        _ => new(this, CircuitReply.Recorded),
    };

    // Half-open: a few probes are admitted. Enough successes close the circuit, one failure opens it again.
    private CircuitStep WhenHalfOpen(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => input.Kind switch
    {
        CircuitInput.What.Admit => ProbesInFlight < policy.HalfOpenMaxCalls
            ? new(Probe(input, now, policy), CircuitReply.Admitted)
            : new(this, CircuitReply.Rejected),
        CircuitInput.What.Succeed or CircuitInput.What.Fail or CircuitInput.What.Ignore
            when input.Generation != Generation || ProbesInFlight == 0 => new(this, CircuitReply.Stale),
        CircuitInput.What.Succeed when input.Source == OutcomeSource.Session && WaitsForCalls(now) =>
            new(ReturnProbe(), CircuitReply.Recorded),
        CircuitInput.What.Succeed => new(ReturnProbe().Succeeded(now, policy), CircuitReply.Recorded),
        CircuitInput.What.Ignore => new(ReturnProbe(), CircuitReply.Recorded),
        CircuitInput.What.ReportSuccess or CircuitInput.What.ReportFailure when input.Time < GenerationBegan =>
            new(this, CircuitReply.Stale),
        CircuitInput.What.ReportSuccess when input.Time is not null && !IsSessionSilent =>
            new(Succeeded(now, policy), CircuitReply.Recorded),
        CircuitInput.What.Fail or CircuitInput.What.ReportFailure =>
            new(Open(now, policy, TransitionCause.ProbeFailed, input), CircuitReply.Recorded),
        CircuitInput.What.Answer when input.Generation != Generation => new(this, CircuitReply.Stale),
        _ => new(this, CircuitReply.Recorded),
    };

    private CircuitStep CountFailure(in CircuitInput input, TimeSpan now, CircuitPolicy policy)
    {
        // Where an enforcing circuit would still be open, the failure counts as little as it would there.
        if (Mode == CircuitMode.Off || (Mode == CircuitMode.ObserveOnly && now < QuietSince))
            return new(this, CircuitReply.Recorded);

        var runs = FailureRuns.Extend(input.Source);
        var cause = input.Cause == FailureCause.Disconnected ? TransitionCause.ConnectionLost
            : input.Cause == FailureCause.Stuck ? TransitionCause.TargetStuck
            : runs[input.Source] >= policy.FailureThreshold ? TransitionCause.ConsecutiveFailures
            : !input.RateExceeded ? TransitionCause.None
            : input.Cause == FailureCause.Slow ? TransitionCause.SlowCalls
            : TransitionCause.FailureRate;
        if (cause == TransitionCause.None || Mode == CircuitMode.ForcedClosed)
            return new(Failed(runs, input, now, policy), CircuitReply.Recorded);
        if (Mode == CircuitMode.ObserveOnly)
            return new(Failed(default, input, now, policy).AfterObserved(now, policy), CircuitReply.Recorded, cause);
        if (input.IsDeclined)
        {
            var failed = Failed(default, input, now, policy) with { IsSuspected = true };
            return new(failed, CircuitReply.Recorded, cause);
        }
        return new(Open(now, policy, cause, input), CircuitReply.Recorded);
    }

    private Circuit Failed(FailureRuns runs, in CircuitInput input, TimeSpan now, CircuitPolicy policy) => this with
    {
        FailureRuns = runs,
        LastFailure = input.Cause,
        BackoffExponent = ExponentAt(now, policy),
        QuietSince = now,
    };

    // No trip is announced before the open period would have passed that follows this one.
    private Circuit AfterObserved(TimeSpan now, CircuitPolicy policy) => this with
    {
        QuietSince = Later(now, policy.Backoff.Period(policy.OpenTimeout, BackoffExponent, Seed ^ (ulong)now.Ticks)),
        BackoffExponent = policy.Backoff.Grow(policy.OpenTimeout, BackoffExponent),
    };

    // Bulk messages are sent without permits: their outcomes are counted and change nothing else.
    private CircuitStep CountBulk(in CircuitInput input)
    {
        if (Generation != input.Generation)
            return new(this, CircuitReply.Stale);
        if (State != CircuitState.Closed || Mode == CircuitMode.Off)
            return new(this, CircuitReply.Recorded);
        return new(input.Kind == CircuitInput.What.Succeed
            ? EndRun(OutcomeSource.Bulk)
            : this with { FailureRuns = FailureRuns.Extend(OutcomeSource.Bulk) }, CircuitReply.Recorded);
    }

    private Circuit EndRun(OutcomeSource source) =>
        FailureRuns[source] == 0 ? this : this with { FailureRuns = FailureRuns.End(source) };

    // An answer that comes too early is not lost: it moves the deadline. The peer may never give another one.
    private Circuit Answered(TimeSpan wait, TimeSpan now, CircuitPolicy policy)
    {
        var doublings = OpenedBy == OutcomeSource.Calls ? FailedProbes : 0;
        var ticks = Math.Min(Math.ScaleB(wait.Ticks, doublings), policy.OpenTimeout.Ticks);
        var earliest = Later(EnteredAt, TimeSpan.FromTicks((long)ticks));
        if (earliest <= now)
            return Enter(CircuitState.HalfOpen, Mode, now, policy, TransitionCause.PeerAnswered);
        return earliest < Deadline ? this with { Deadline = earliest, IsAnswered = true } : this;
    }

    // A peer may answer pings and still fail calls. But if no call comes, pings must decide, or messages would starve.
    private bool WaitsForCalls(TimeSpan now) => OpenedBy == OutcomeSource.Calls && now < WaitsForCallsUntil;

    // The deadline starts with the first probe. If it started earlier, a circuit without traffic would change between
    // open and half-open all the time. For pings that do not count yet, it starts when they do.
    private Circuit Probe(in CircuitInput input, TimeSpan now, CircuitPolicy policy)
    {
        var timeout = input.Time.GetValueOrDefault();
        var period = Longer(policy.OpenTimeout, Times(timeout, policy.SuccessThreshold));
        var isCall = input.Source == OutcomeSource.Calls;
        return this with
        {
            ProbesInFlight = ProbesInFlight + 1,
            Deadline = !isCall && WaitsForCalls(now)
                ? Longer(Deadline ?? now, Later(WaitsForCallsUntil, period))
                : Deadline ?? Later(now, period),
            WaitsForCallsUntil = isCall
                ? Longer(WaitsForCallsUntil, Later(now, Longer(policy.OpenTimeout, timeout)))
                : WaitsForCallsUntil,
        };
    }

    private Circuit ReturnProbe() => this with { ProbesInFlight = ProbesInFlight - 1 };

    private Circuit Succeeded(TimeSpan now, CircuitPolicy policy) => ProbesSucceeded + 1 >= policy.SuccessThreshold
        ? Enter(CircuitState.Closed, Mode, now, policy, TransitionCause.ProbesSucceeded)
        : this with { ProbesSucceeded = ProbesSucceeded + 1 };

    private CircuitStep Command(in CircuitInput input, TimeSpan now, CircuitPolicy policy)
    {
        if (input.Kind == CircuitInput.What.Renew)
            return new(Renew(now), CircuitReply.Recorded);
        if (input.IsDeclined)
            return new(Decline(input), CircuitReply.Declined);
        if (input.Kind == CircuitInput.What.Quarantine)
            return new(Quarantine(now, policy), CircuitReply.Recorded);
        if (input.Kind is CircuitInput.What.Evict or CircuitInput.What.Reconsider or CircuitInput.What.LastResort)
            return new(Mode == CircuitMode.Automatic ? Readmit(input, now, policy) : this, CircuitReply.Recorded);
        if (Mode == CircuitMode.Quarantined)
            return input.Kind == CircuitInput.What.ReleaseQuarantine
                ? new(Release(now, policy, TransitionCause.QuarantineReleased), CircuitReply.Recorded)
                : new(this, CircuitReply.Refused);

        return new(Obey(input, now, policy), CircuitReply.Recorded);
    }

    // A proven fault that may not quarantine the peer makes it suspected instead.
    private Circuit Decline(in CircuitInput input) =>
        input.Kind == CircuitInput.What.Quarantine && State == CircuitState.Closed && Mode == CircuitMode.Automatic
            ? this with { IsSuspected = true }
            : this;

    private Circuit Readmit(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => (input.Kind, State) switch
    {
        (_, CircuitState.Closed) => this,
        (CircuitInput.What.Evict, _) =>
            Enter(CircuitState.Closed, Mode, now, policy, TransitionCause.Evicted) with { IsSuspected = true },
        (CircuitInput.What.LastResort, CircuitState.Open) =>
            Enter(CircuitState.HalfOpen, Mode, now, policy, TransitionCause.LastResort),
        (_, CircuitState.Open) => Enter(CircuitState.HalfOpen, Mode, now, policy, TransitionCause.LocalIsolation),
        _ => this,
    };

    private Circuit Obey(in CircuitInput input, TimeSpan now, CircuitPolicy policy) => input.Kind switch
    {
        CircuitInput.What.ForceOpen or CircuitInput.What.ForceClose => Force(input, now, policy),
        CircuitInput.What.Reset => Reset(now, policy),
        CircuitInput.What.SetMode => SetMode(input.Mode, now, policy),
        CircuitInput.What.ReleaseQuarantine => this,
        _ => throw new UnreachableException(),
    };

    private Circuit Force(in CircuitInput input, TimeSpan now, CircuitPolicy policy)
    {
        var opens = input.Kind == CircuitInput.What.ForceOpen;
        var mode = opens ? CircuitMode.ForcedOpen : CircuitMode.ForcedClosed;
        TimeSpan? end = input.Time is { } duration ? Later(now, duration) : null;
        if (mode == Mode) // forcing again only moves the end
            return end == Deadline ? this : this with { Deadline = end };

        var forced = opens
            ? Enter(CircuitState.Open, mode, now, policy, TransitionCause.ForcedOpen) with
            {
                TripCause = TransitionCause.ForcedOpen,
            }
            : Enter(CircuitState.Closed, mode, now, policy, TransitionCause.ForcedClosed);
        return forced with { Deadline = end };
    }

    private Circuit Reset(TimeSpan now, CircuitPolicy policy) => new()
    {
        Seed = Seed,
        Mode = policy.Mode,
        Generation = Generation + 1,
        Cause = TransitionCause.Reset,
        EnteredAt = now,
        QuietSince = now,
        GenerationBegan = now,
    };

    // A forced circuit stays forced, and takes the policy's mode when that ends. ObserveOnly and Off admit every use,
    // so the circuit is closed both when it enters these modes and when it leaves them.
    private Circuit SetMode(CircuitMode mode, TimeSpan now, CircuitPolicy policy) =>
        mode == Mode || Mode is CircuitMode.ForcedOpen or CircuitMode.ForcedClosed
            ? this
            : Enter(CircuitState.Closed, mode, now, policy, TransitionCause.ModeChanged);

    private Circuit Quarantine(TimeSpan now, CircuitPolicy policy) => Mode == CircuitMode.Quarantined
        ? this
        : Enter(CircuitState.Open, CircuitMode.Quarantined, now, policy, TransitionCause.Evidence) with
        {
            TripCause = TransitionCause.Evidence,
        };

    // Failures, trips and a half-open deadline stay, so that a peer cannot clear its record by restarting.
    private Circuit Renew(TimeSpan now) => this with
    {
        Generation = Generation + 1,
        GenerationBegan = now,
        ProbesInFlight = 0,
        ProbesSucceeded = 0,
    };

    /// <summary>
    /// Restores the history of a peer that left and came back, so that a peer cannot clear its record by leaving.
    /// </summary>
    /// <remarks>
    /// Failures, back-off and suspicion are as before. A circuit that had opened by itself opens again, until its
    /// former deadline. One that was half-open becomes half-open again at once. A forced mode or a quarantine is not
    /// restored.
    /// </remarks>
    /// <param name="before">The circuit that the peer had when it left.</param>
    /// <param name="now">The current monotonic time, as in <see cref="Step"/>.</param>
    /// <param name="policy">The settings in force.</param>
    /// <param name="mayOpen">
    /// Whether the peer may be isolated again. If not, the circuit stays closed and the peer is suspected.
    /// </param>
    /// <returns>The same object if this circuit is not closed, or not in <see cref="CircuitMode.Automatic"/>.</returns>
    public Circuit Recall(Circuit before, TimeSpan now, CircuitPolicy policy, bool mayOpen)
    {
        if (this is not { State: CircuitState.Closed, Mode: CircuitMode.Automatic })
            return this;
        var wasOpen = before is { Mode: CircuitMode.Automatic, State: not CircuitState.Closed };
        var remembered = this with
        {
            FailureRuns = before.FailureRuns,
            LastFailure = before.LastFailure,
            TripCause = before.TripCause,
            BackoffExponent = before.BackoffExponent,
            QuietSince = before.QuietSince,
            IsSuspected = before.IsSuspected || (wasOpen && !mayOpen),
        };
        return !wasOpen || !mayOpen ? remembered
            : remembered.Enter(CircuitState.Open, Mode, now, policy, TransitionCause.Recalled) with
            {
                BackoffExponent = before.BackoffExponent,
                IsSessionSilent = before.IsSessionSilent,
                OpenedBy = before.OpenedBy,
                FailedProbes = before.FailedProbes,
                Deadline = before.State == CircuitState.Open ? before.Deadline : now,
            };
    }

    /// <summary>
    /// Returns what the next process needs to know, if the circuit opened by itself and is not closed yet; otherwise
    /// null.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public RememberedCircuit? Remember(TimeSpan now)
    {
        if (State == CircuitState.Closed || Mode != CircuitMode.Automatic)
            return null;
        var left = State == CircuitState.Open && Deadline > now ? Deadline.Value - now : TimeSpan.Zero;
        return new(left, BackoffExponent, TripCause, LastFailure, IsSessionSilent);
    }

    /// <summary>Creates the circuit that another process remembered. Pass it to <see cref="Recall"/>.</summary>
    /// <param name="remembered">What <see cref="Remember"/> returned there.</param>
    /// <param name="now">The current monotonic time.</param>
    public static Circuit Restore(RememberedCircuit remembered, TimeSpan now)
    {
        ArgumentNullException.ThrowIfNull(remembered);
        return new()
        {
            State = CircuitState.Open,
            Mode = CircuitMode.Automatic,
            Deadline = Later(now, remembered.Left),
            BackoffExponent = remembered.BackoffExponent,
            TripCause = remembered.TripCause,
            LastFailure = remembered.LastFailure,
            IsSessionSilent = remembered.IsSessionSilent,
            OpenedBy = remembered.IsSessionSilent ? OutcomeSource.Session : null,
            EnteredAt = now,
            GenerationBegan = now,
            QuietSince = now,
        };
    }

    private Circuit Release(TimeSpan at, CircuitPolicy policy, TransitionCause cause) =>
        Enter(State == CircuitState.Open && policy.Mode == CircuitMode.Automatic
            ? CircuitState.HalfOpen
            : CircuitState.Closed, policy.Mode, at, policy, cause);

    private Circuit Open(TimeSpan now, CircuitPolicy policy, TransitionCause cause, in CircuitInput failure)
    {
        var opened = Open(now, policy, cause, failure.Cause, ExponentAt(now, policy));
        opened.IsSessionSilent = IsSessionSilent || failure.Source == OutcomeSource.Session;
        if (State == CircuitState.HalfOpen)
            opened.FailedProbes = Math.Min(FailedProbes + 1, MaxDoublings);
        else if (failure.Kind == CircuitInput.What.Fail)
            opened.OpenedBy = failure.Source;
        opened.BackoffExponent = policy.Backoff.Grow(policy.OpenTimeout, opened.BackoffExponent);
        return opened;
    }

    // No probe failed, so the next open period is as long as the last one.
    private Circuit Reopen(TimeSpan now, CircuitPolicy policy) =>
        Open(now, policy, TransitionCause.HalfOpenExpired, LastFailure, Math.Max(0, BackoffExponent - 1));

    // Sets the properties of the new object instead of copying it again. No other code has a reference to it yet.
    private Circuit Open(
        TimeSpan now, CircuitPolicy policy, TransitionCause cause, FailureCause failure, int exponent)
    {
        var opened = Enter(CircuitState.Open, Mode, now, policy, cause);
        opened.TripCause = cause;
        opened.LastFailure = failure;
        opened.Deadline = Later(now, policy.Backoff.Period(policy.OpenTimeout, exponent, Seed ^ (ulong)Generation));
        return opened;
    }

    private Circuit Enter(
        CircuitState state,
        CircuitMode mode,
        TimeSpan now,
        CircuitPolicy policy,
        TransitionCause cause) => this with
    {
        State = state,
        Mode = mode,
        Generation = Generation + 1,
        Cause = cause,
        IsSuspected = false,
        FailureRuns = default,
        ProbesInFlight = 0,
        ProbesSucceeded = 0,
        EnteredAt = now,
        GenerationBegan = now,
        BackoffExponent = ExponentAt(now, policy),
        QuietSince = now,
        Deadline = null,
        IsSessionSilent = IsSessionSilent && state != CircuitState.Closed,
        OpenedBy = state != CircuitState.Closed && mode == CircuitMode.Automatic ? OpenedBy : null,
        FailedProbes = state != CircuitState.Closed ? FailedProbes : 0,
        IsAnswered = false,
        WaitsForCallsUntil = Later(now, policy.OpenTimeout),
    };

    private int ExponentAt(TimeSpan now, CircuitPolicy policy) => State != CircuitState.Closed || BackoffExponent == 0
        ? BackoffExponent
        : (int)Math.Max(0, BackoffExponent - Math.Max(0, (now - QuietSince).Ticks) / policy.OpenTimeout.Ticks);

    // Settings may contain periods as long as a TimeSpan can be, so sums and products stop there instead of
    // overflowing.
    private static TimeSpan Later(TimeSpan at, TimeSpan by) =>
        at > TimeSpan.MaxValue - by ? TimeSpan.MaxValue : at + by;

    private static TimeSpan Times(TimeSpan time, int count) =>
        time.Ticks > long.MaxValue / count ? TimeSpan.MaxValue : TimeSpan.FromTicks(time.Ticks * count);

    private static TimeSpan Longer(TimeSpan a, TimeSpan b) => a > b ? a : b;
}

/// <summary>The state of a circuit. The numbers are the values of the metric <c>circuit_breaker_state</c>.</summary>
public enum CircuitState
{
    /// <summary>Every use is admitted. Failures are counted, and too many of them open the circuit.</summary>
    Closed = 0,

    /// <summary>Every use is rejected until the deadline passes or the peer answers a ping.</summary>
    Open = 1,

    /// <summary>
    /// A limited number of probes is admitted at the same time. Their outcomes close the circuit or open it again.
    /// </summary>
    HalfOpen = 2,
}

/// <summary>What controls the state of a circuit.</summary>
public enum CircuitMode
{
    /// <summary>Outcomes and time change the state.</summary>
    Automatic = 0,

    /// <summary>An operator command holds the circuit open.</summary>
    ForcedOpen = 1,

    /// <summary>An operator command holds the circuit closed. Failures are counted, but do not open it.</summary>
    ForcedClosed = 2,

    /// <summary>
    /// The circuit stays closed and counts outcomes. Where it would have opened, <see cref="CircuitStep.Observed"/>
    /// says so. Failures within the open period that would have followed are not counted.
    /// </summary>
    ObserveOnly = 3,

    /// <summary>The circuit stays closed and counts nothing.</summary>
    Off = 4,

    /// <summary>The circuit is open because the peer is proven faulty. Only an operator command ends this.</summary>
    Quarantined = 5,
}

/// <summary>The number of consecutive failures of each <see cref="OutcomeSource"/>.</summary>
/// <remarks>
/// The sources are counted separately, because a session that works does not show that calls work, and the reverse.
/// </remarks>
/// <param name="Calls">Consecutive failures of calls and of what the application reports.</param>
/// <param name="Session">Consecutive failures of the session.</param>
/// <param name="Bulk">Consecutive failures of bulk messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct FailureRuns(int Calls, int Session, int Bulk = 0)
{
    /// <summary>
    /// The larger of <see cref="Calls"/> and <see cref="Session"/>. Failures of bulk messages never open a circuit, so
    /// they are left out.
    /// </summary>
    public int Longest => Math.Max(Calls, Session);

    /// <summary>The number of consecutive failures of one source.</summary>
    /// <param name="source">The source.</param>
    public int this[OutcomeSource source] => source switch
    {
        OutcomeSource.Session => Session,
        OutcomeSource.Bulk => Bulk,
        _ => Calls,
    };

    /// <summary>Adds one failure to a source. The number stops at <see cref="int.MaxValue"/>.</summary>
    /// <param name="source">The source that failed.</param>
    public FailureRuns Extend(OutcomeSource source) => source switch
    {
        OutcomeSource.Session => this with { Session = OneMore(Session) },
        OutcomeSource.Bulk => this with { Bulk = OneMore(Bulk) },
        _ => this with { Calls = OneMore(Calls) },
    };

    /// <summary>Sets the number of one source back to 0.</summary>
    /// <param name="source">The source that succeeded.</param>
    public FailureRuns End(OutcomeSource source) => source switch
    {
        OutcomeSource.Session => this with { Session = 0 },
        OutcomeSource.Bulk => this with { Bulk = 0 },
        _ => this with { Calls = 0 },
    };

    // A circuit that is forced closed may count failures forever, so the number must not overflow.
    private static int OneMore(int run) => run == int.MaxValue ? run : run + 1;
}

/// <summary>What outlives the process of a circuit that opened by itself.</summary>
/// <param name="Left">What is left of the open period.</param>
/// <param name="BackoffExponent">See <see cref="Circuit.BackoffExponent"/>.</param>
/// <param name="TripCause">See <see cref="Circuit.TripCause"/>.</param>
/// <param name="LastFailure">See <see cref="Circuit.LastFailure"/>.</param>
/// <param name="IsSessionSilent">Whether the silence of the peer's session opened the circuit.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RememberedCircuit(
    TimeSpan Left, int BackoffExponent, TransitionCause TripCause, FailureCause LastFailure, bool IsSessionSilent);
