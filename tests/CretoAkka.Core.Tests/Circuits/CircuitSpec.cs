using CretoAkka.Core.Circuits;
using CsCheck;
using static CretoAkka.Core.Circuits.CircuitState;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>
/// An executable specification of the circuit: actions, requirements from the design decisions, and injected faults
/// that show that each requirement can fail. It uses the implementation's states, modes and causes, but none of its
/// logic.
/// </summary>
internal static class CircuitSpec
{
    /// <summary>The outcomes that a permit of an earlier generation may end with.</summary>
    public static readonly string[] Outcomes = ["success", "failure", "neutral"];

    /// <summary>The modes that settings can ask for.</summary>
    public static readonly CircuitMode[] Modes = [CircuitMode.Automatic, CircuitMode.ObserveOnly, CircuitMode.Off];

    /// <summary>The durations of a forced state. 0 means until it is released.</summary>
    public static int[] Holds(SpecNumbers numbers) => [0, numbers.Hold];

    /// <summary>The specification without planted faults.</summary>
    public static Spec<SpecState> Of(SpecNumbers numbers) => Require(Actions(numbers), numbers);

    private static Spec<SpecState> Actions(SpecNumbers numbers)
    {
        var steps = new SpecSteps(numbers);
        return Spec.From(new SpecState())
            .Action("Admit", steps.Admit)
            .Action("Succeed", HasPermit, steps.Succeed)
            .Action("Fail", HasPermit, steps.Fail)
            .Action("FailOverRate", HasPermit, steps.FailOverRate)
            .Action("FailDeclined", HasPermit, steps.FailDeclined)
            .Action("Ignore", HasPermit, steps.Ignore)
            .Action("Late", Outcomes, (s, _) => s.Aged, (s, _) => steps.Stale(s))
            .Action("Unpermitted", Outcomes, (s, _) => !HasPermit(s), (s, _) => steps.Stale(s))
            .Action("ReportFreshSuccess", steps.ReportFreshSuccess)
            .Action("ReportOldSuccess", steps.ReportOldSuccess)
            .Action("ReportFailure", steps.ReportFailure)
            .Action("ReportOldFailure", steps.ReportOldFailure)
            .Action("Answer", steps.Answer)
            .Action("LateAnswer", s => s.Aged, steps.Stale)
            .Action("Tick", steps.Tick)
            .Action("ForceOpen", Holds(numbers), steps.ForceOpen)
            .Action("ForceClose", Holds(numbers), steps.ForceClose)
            .Action("Reset", steps.Reset)
            .Action("SetMode", Modes, steps.SetMode)
            .Action("Quarantine", steps.Quarantine)
            .Action("ReleaseQuarantine", steps.ReleaseQuarantine)
            .Action("Renew", steps.Renew)
            .Action("DeclineForce", s => s.At == CircuitState.Closed, s => SpecSteps.Say(s, CircuitReply.Declined))
            .Action("DeclineQuarantine", s => s.At == CircuitState.Closed, steps.DeclineQuarantine)
            .Action("Evict", steps.Evict)
            .Action("Reconsider", steps.Reconsider)
            .Action("LastResort", steps.LastResort)
            .Action("Trust", steps.Trust);
    }

    private static bool HasPermit(SpecState s) => s.At == CircuitState.Closed || s.Out > 0;

    /// <summary>The faults of <see cref="WithFaults"/>, and the requirement that catches each.</summary>
    public static readonly IReadOnlyDictionary<string, string> CaughtBy = new Dictionary<string, string>
    {
        ["one probe too many"] = "probes/bound",
        ["probes counted per period"] = "probes/room",
        ["a late failure re-opens"] = "permits/stale",
        ["a change keeps its generation"] = "permits/generation",
        ["an unpermitted success closes"] = "permits/unpermitted",
        ["neutral counts as success"] = "outcomes/neutral",
        ["a rejection prolongs open"] = "open-period/rejection",
        ["open for ever"] = "open-period/timeout",
        ["open for a unit less"] = "open-period/early",
        ["a ping ends a forced open"] = "open-period/answer",
        ["a failed probe is forgiven"] = "probes/failure",
        ["a hung probe wedges"] = "probes/ends",
        ["each probe moves the deadline"] = "probes/first",
        ["idle half-open flaps"] = "probes/idle",
        ["one failure more before the trip"] = "trips/trips",
        ["one failure fewer before the trip"] = "trips/early",
        ["the rate is ignored"] = "trips/rate",
        ["a success keeps the run"] = "trips/run",
        ["a success opens"] = "trips/success",
        ["the clock opens"] = "trips/clock",
        ["a reported success closes"] = "reports/success",
        ["a late success counts"] = "reports/late",
        ["a fresh success proves nothing"] = "reports/proof",
        ["an old report re-opens"] = "reports/old",
        ["a fresh report is stale"] = "reports/fresh",
        ["a report prolongs open"] = "reports/open",
        ["forced closed trips"] = "modes/holds",
        ["a timed ForceOpen ends closed"] = "modes/timed-open",
        ["a timed ForceClose ends half-open"] = "modes/timed-close",
        ["Reset keeps the position"] = "modes/reset",
        ["Reset ends quarantine"] = "modes/quarantine",
        ["ForceClose is not refused"] = "modes/refused",
        ["observed trips are silent"] = "modes/observe",
        ["Off counts"] = "modes/off",
        ["ObserveOnly opens"] = "modes/position",
        ["suspicion outlives a trip"] = "isolation-budget/closed",
        ["a declined trip is taken"] = "isolation-budget/declined",
        ["a declined trip is silent"] = "isolation-budget/suspected",
        ["a declined force holds"] = "isolation-budget/force",
        ["declined evidence is forgotten"] = "isolation-budget/evidence",
        ["an evicted peer is trusted"] = "isolation-budget/evicted",
        ["a forced peer gives way"] = "isolation-budget/kept",
        ["a trip of ours stands"] = "isolation-budget/reconsider",
        ["a last resort is refused"] = "isolation-budget/last-resort",
        ["trust begins a generation of failures"] = "isolation-budget/trust",
    };

    /// <summary>The specification with a fault planted for each requirement.</summary>
    public static Spec<SpecState> WithFaults(SpecNumbers numbers)
    {
        var steps = new SpecSteps(numbers);
        var spec = TimeFaults(PermitFaults(Of(numbers), numbers, steps), numbers, steps);
        if (numbers.Policy.FailureThreshold > 1)
            spec.Fault("one failure fewer before the trip", "Fail",
                (b, a) => b.Is(Closed) && a.At == Closed, (_, s) => steps.Trip(s, TransitionCause.ConsecutiveFailures));
        return BudgetFaults(ManualFaults(ReportFaults(spec, steps), steps), steps);
    }

    private static Spec<SpecState> BudgetFaults(Spec<SpecState> spec, SpecSteps steps) => spec
        .Fault("suspicion outlives a trip", "Fail",
            (b, a) => b.Suspected && a.At == Open, (_, s) => s with { Suspected = true })
        .Fault("a declined trip is taken", "FailDeclined",
            (b, a) => b.Is(Closed) && a.Announced, (_, s) => steps.Trip(s, TransitionCause.ConsecutiveFailures))
        .Fault("a declined trip is silent", "FailDeclined",
            (b, a) => b.Is(Closed) && a.Announced, (_, s) => s with { Announced = false })
        .Fault("a declined force holds", "DeclineForce", (_, s) => s with { Reply = CircuitReply.Recorded })
        .Fault("declined evidence is forgotten", "DeclineQuarantine",
            (b, a) => a.Suspected, (_, s) => s with { Suspected = false })
        .Fault("an evicted peer is trusted", "Evict",
            (b, a) => b.At == HalfOpen, (_, s) => s with { Suspected = false })
        .Fault("a forced peer gives way", "Evict",
            (b, a) => b.Mode == CircuitMode.ForcedOpen,
            (_, s) => s with { Cause = TransitionCause.Evicted })
        .Fault("a trip of ours stands", "Reconsider",
            (b, a) => b.Is(Open), (_, s) => steps.Trip(s, TransitionCause.ConsecutiveFailures))
        .Fault("a last resort is refused", "LastResort",
            (b, a) => b.Is(Open), (_, s) => steps.Trip(s, TransitionCause.ConsecutiveFailures))
        .Fault("trust begins a generation of failures", "Trust",
            (b, a) => b.At == Closed && b.Suspected, (_, s) => s with { Cause = TransitionCause.Reset });

    private static Spec<SpecState> PermitFaults(Spec<SpecState> spec, SpecNumbers numbers, SpecSteps steps) => spec
        .Fault("one probe too many", "Admit",
            (b, a) => b.At == HalfOpen && b.Out == numbers.Policy.HalfOpenMaxCalls,
            (_, s) => s with { Out = s.Out + 1 })
        .Fault("probes counted per period", "Admit",
            (b, a) => b.At == HalfOpen && b.Out + b.Good == b.Out && b.Left > 0 && a.Reply == CircuitReply.Admitted,
            (_, s) => s with { Out = s.Out - 1, Reply = CircuitReply.Rejected })
        .Fault("a late failure re-opens", "Late",
            (b, a) => b.At == HalfOpen, (_, s) => steps.Trip(s, TransitionCause.ProbeFailed))
        .Fault("a change keeps its generation",
            (b, a) => a.At != b.At, (_, s) => s with { Renewed = false })
        .Fault("an unpermitted success closes", "Unpermitted",
            (_, s) => SpecSteps.Enter(s, Closed, CircuitMode.Automatic, TransitionCause.ProbesSucceeded))
        .Fault("neutral counts as success", "Ignore",
            (b, a) => b.At == HalfOpen, (_, s) => s with { Good = s.Good + 1 });

    private static Spec<SpecState> TimeFaults(Spec<SpecState> spec, SpecNumbers numbers, SpecSteps steps) => spec
        .Fault("a rejection prolongs open", "Admit",
            (b, a) => b.Is(Open) && b.Left < numbers.Timeout, (_, s) => s with { Left = s.Left + 1 })
        .Fault("open for ever", "Tick",
            (b, a) => b.Is(Open) && a.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, Open, CircuitMode.Automatic, s.Cause) with { Left = 1, Age = numbers.Timeout })
        .Fault("open for a unit less", "Fail",
            (b, a) => b.Is(Closed) && a.At == Open, (_, s) => s with { Left = s.Left - 1 })
        .Fault("a ping ends a forced open", "Answer",
            (b, a) => b.Mode == CircuitMode.ForcedOpen,
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, TransitionCause.Reset))
        .Fault("a failed probe is forgiven", "Fail",
            (b, a) => b.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, TransitionCause.OpenExpired))
        .Fault("a hung probe wedges", "Tick",
            (b, a) => b.At == HalfOpen && a.At == Open,
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, s.Cause) with { Left = 1, Out = 1 })
        .Fault("each probe moves the deadline", "Admit",
            (b, a) => b.At == HalfOpen && a.Out > b.Out, (_, s) => s with { Left = numbers.Bound })
        .Fault("idle half-open flaps", "Tick",
            (b, a) => b.At == HalfOpen && b.Left == 0, (_, s) => steps.Trip(s, TransitionCause.HalfOpenExpired))
        .Fault("one failure more before the trip", "Fail",
            (b, a) => b.Is(Closed) && a.At == Open,
            (_, s) => SpecSteps.Enter(s, Closed, CircuitMode.Automatic, TransitionCause.Reset))
        .Fault("the rate is ignored", "FailOverRate",
            (b, a) => b.Is(Closed) && a.At == Open,
            (_, s) => SpecSteps.Enter(s, Closed, CircuitMode.Automatic, TransitionCause.Reset))
        .Fault("a success keeps the run", "Succeed",
            (b, a) => b.At == Closed && b.Run > 0, (_, s) => s with { Run = 1 })
        .Fault("a success opens", "Succeed",
            (b, a) => b.Is(Closed) && b.Run == 0, (_, s) => steps.Trip(s, TransitionCause.FailureRate))
        .Fault("the clock opens", "Tick", (b, a) => b.Is(Closed), (_, s) => steps.Trip(s, TransitionCause.FailureRate));

    private static Spec<SpecState> ReportFaults(Spec<SpecState> spec, SpecSteps steps) => spec
        .Fault("a reported success closes", "ReportOldSuccess",
            (b, a) => b.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, Closed, CircuitMode.Automatic, TransitionCause.ProbesSucceeded))
        .Fault("a late success counts", "ReportOldSuccess",
            (b, a) => b.At == HalfOpen, (_, s) => s with { Good = s.Good + 1, Reply = CircuitReply.Recorded })
        .Fault("a fresh success proves nothing", "ReportFreshSuccess",
            (b, a) => b.At == HalfOpen, (b, _) => SpecSteps.Say(b))
        .Fault("an old report re-opens", "ReportOldFailure",
            (b, a) => b.At == HalfOpen, (_, s) => steps.Trip(s, TransitionCause.ProbeFailed))
        .Fault("a fresh report is stale", "ReportFailure",
            (b, a) => b.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, TransitionCause.OpenExpired))
        .Fault("a report prolongs open", "ReportFailure",
            (b, a) => b.Is(Open) && b.Left == 1, (_, s) => s with { Left = 2 });

    private static Spec<SpecState> ManualFaults(Spec<SpecState> spec, SpecSteps steps) => spec
        .Fault("forced closed trips", "ReportFailure",
            (b, a) => b.Mode == CircuitMode.ForcedClosed, (_, s) => steps.Trip(s, TransitionCause.ConsecutiveFailures))
        .Fault("a timed ForceOpen ends closed", "Tick",
            (b, a) => b.Mode == CircuitMode.ForcedOpen && a.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, Closed, CircuitMode.Automatic, TransitionCause.ForceExpired))
        .Fault("a timed ForceClose ends half-open", "Tick",
            (b, a) => b.Mode == CircuitMode.ForcedClosed && a.Is(Closed),
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, TransitionCause.ForceExpired))
        .Fault("Reset keeps the position", "Reset",
            (b, a) => b.At == HalfOpen,
            (_, s) => SpecSteps.Enter(s, HalfOpen, CircuitMode.Automatic, TransitionCause.Reset))
        .Fault("Reset ends quarantine", "Reset",
            (b, a) => b.Mode == CircuitMode.Quarantined,
            (_, s) => SpecSteps.Enter(s, Closed, s.Configured, TransitionCause.Reset))
        .Fault("ForceClose is not refused", "ForceClose",
            (b, a) => b.Mode == CircuitMode.Quarantined, (_, s) => s with { Reply = CircuitReply.Recorded })
        .Fault("observed trips are silent", "Fail", (b, a) => a.Announced, (_, s) => s with { Announced = false })
        .Fault("Off counts", "Fail", (b, a) => b.Mode == CircuitMode.Off, (_, s) => s with { Run = 1 })
        .Fault("ObserveOnly opens", "Fail",
            (b, a) => a.Announced,
            (_, s) => SpecSteps.Enter(s, Open, CircuitMode.ObserveOnly, TransitionCause.ConsecutiveFailures));

    private static Spec<SpecState> Require(Spec<SpecState> spec, SpecNumbers numbers) =>
        Budget(Operators(Reports(Trips(Times(Permits(spec, numbers), numbers), numbers)), numbers), numbers);

    private static Spec<SpecState> Permits(Spec<SpecState> spec, SpecNumbers numbers) => spec
        .Invariant("probes/bound", "No more probes are in flight than half-open-max-calls.",
            s => s.Out >= 0 && s.Out <= numbers.Policy.HalfOpenMaxCalls)
        .Rule("probes/room", "A probe that ended makes room for the next.", "Admit",
            (b, a) => b.At == HalfOpen && b.Out < numbers.Policy.HalfOpenMaxCalls,
            (b, a) => a.Reply == CircuitReply.Admitted && a.Out == b.Out + 1)
        .Reachable("probes/closes", "Enough probes can succeed, however few may be in flight.",
            s => s.Is(Closed) && s.Cause == TransitionCause.ProbesSucceeded)
        .Rule("permits/stale", "An outcome whose generation has passed changes nothing.", "Late",
            (b, a) => a.Same(b) && a.Reply == CircuitReply.Stale)
        .Rule("permits/unpermitted", "Nor does one that nobody can hold a permit for.", "Unpermitted",
            (b, a) => a.Same(b) && a.Reply == CircuitReply.Stale)
        .Rule("permits/generation", "A generation begins at every change of state or mode.",
            (b, a) => a.At != b.At || a.Mode != b.Mode,
            (b, a) => a.Renewed)
        .Rule("outcomes/neutral", "Neutral returns the permit and changes nothing else.", "Ignore",
            (b, a) => a.Same(b.At == HalfOpen ? b with { Out = b.Out - 1 } : b));

    private static Spec<SpecState> Times(Spec<SpecState> spec, SpecNumbers numbers) => spec
        .Response("open-period/timeout", "Open becomes half-open within the timeout, without traffic.",
            (b, a) => a.Is(Open) && !b.Is(Open), (b, a) => !a.Is(Open), numbers.Timeout, null, "Tick")
        .Never("open-period/early", "Time alone does not end it earlier.", "Tick",
            (b, a) => b.Is(Open) && a.At == HalfOpen && b.Age + 1 < numbers.Timeout)
        .Rule("open-period/rejection", "A rejection does not move that moment.", "Admit",
            (b, a) => b.At == Open, (b, a) => a.Same(b) && a.Reply == CircuitReply.Rejected)
        .Rule("open-period/answer", "An answered ping takes it earlier, a forced one not.", "Answer",
            (b, a) => b.At == Open, (b, a) => a.At == (b.Mode == CircuitMode.Automatic ? HalfOpen : Open))
        .Rule("probes/failure", "A failed probe re-opens for a full period.", "Fail",
            (b, a) => b.At == HalfOpen, (b, a) => a.Is(Open) && a.Left == numbers.Timeout)
        .Response("probes/ends", "Half-open ends within its bound of its first probe.",
            (b, a) => a.At == HalfOpen && a.Left > 0 && (b.At != HalfOpen || b.Left == 0),
            (b, a) => a.At != HalfOpen, numbers.Bound, null, "Tick")
        .Rule("probes/first", "A later probe does not move the deadline.", "Admit",
            (b, a) => b.At == HalfOpen && b.Left > 0, (b, a) => a.Left == b.Left)
        .Never("probes/idle", "Without a probe half-open has no end.", "Tick",
            (b, a) => b.At == HalfOpen && b.Left == 0 && a.At != HalfOpen);

    private static Spec<SpecState> Trips(Spec<SpecState> spec, SpecNumbers numbers) => spec
        .Rule("trips/trips", "As many failures in a row as the threshold open the circuit.", "Fail",
            (b, a) => b.Is(Closed) && b.Run + 1 == numbers.Policy.FailureThreshold,
            (b, a) => a.Is(Open) && a.Cause == TransitionCause.ConsecutiveFailures)
        .Never("trips/early", "Fewer do not.", "Fail",
            (b, a) => b.Is(Closed) && b.Run + 1 < numbers.Policy.FailureThreshold && a.At != Closed)
        .Rule("trips/rate", "A failure rate past its bound opens, however short the run.", "FailOverRate",
            (b, a) => b.Is(Closed), (b, a) => a.Is(Open))
        .Rule("trips/run", "A success ends the run.", "Succeed", (b, a) => b.At == Closed, (b, a) => a.Run == 0)
        .Never("trips/success", "A success never opens.", "Succeed", (b, a) => a.At == Open)
        .Never("trips/clock",
            "Nor does the clock open what is closed.", "Tick", (b, a) => b.At == Closed && a.At == Open);

    private static Spec<SpecState> Reports(Spec<SpecState> spec) => spec
        .Never("reports/success", "A reported success of earlier work changes no state.", "ReportOldSuccess",
            (b, a) => a.At != b.At)
        .Rule("reports/proof",
            "One of something started in this generation counts like a probe's.", "ReportFreshSuccess",
            (b, a) => b.At == HalfOpen, (b, a) => a.At == Closed || a.Good == b.Good + 1)
        .Rule("reports/late", "One of something older is stale.", "ReportOldSuccess",
            (b, a) => b.At == HalfOpen, (b, a) => a.Same(b) && a.Reply == CircuitReply.Stale)
        .Rule("reports/old", "In half-open a failure of something older is stale.", "ReportOldFailure",
            (b, a) => b.At == HalfOpen, (b, a) => a.Same(b) && a.Reply == CircuitReply.Stale)
        .Rule("reports/fresh", "One of something started in this generation re-opens.", "ReportFailure",
            (b, a) => b.At == HalfOpen, (b, a) => a.Is(Open))
        .Rule("reports/open", "In open it is only counted.", "ReportFailure",
            (b, a) => b.At == Open, (b, a) => a.Same(b) && a.Reply == CircuitReply.Recorded);

    private static Spec<SpecState> Budget(Spec<SpecState> spec, SpecNumbers numbers) => spec
        .Invariant("isolation-budget/closed",
            "Only what is closed by itself is suspected.", s => !s.Suspected || s.Is(Closed))
        .Never("isolation-budget/declined", "A failure that may not open does not.", "FailDeclined",
            (b, a) => b.At == Closed && a.At != Closed)
        .Rule("isolation-budget/suspected",
            "Instead the peer is suspected, the trip announced, and counting starts anew.",
            "FailDeclined", (b, a) => b.Is(Closed) && b.Run + 1 == numbers.Policy.FailureThreshold,
            (b, a) => a.Suspected && a.Announced && a.Run == 0)
        .Rule("isolation-budget/force", "An operator who may not cut off the peer changes nothing.", "DeclineForce",
            (b, a) => a.Same(b) && a.Reply == CircuitReply.Declined)
        .Rule("isolation-budget/evidence", "Evidence that may not cut off the peer is suspicion.", "DeclineQuarantine",
            (b, a) => a.At == Closed && a.Mode == b.Mode && a.Suspected == b.Is(Closed))
        .Rule("isolation-budget/evicted", "Whoever gives way is closed and suspected.", "Evict",
            (b, a) => b.Mode == CircuitMode.Automatic && b.At != Closed, (b, a) => a.Is(Closed) && a.Suspected)
        .Rule("isolation-budget/kept", "What an operator or evidence cut off does not give way.", "Evict",
            (b, a) => b.Mode is CircuitMode.ForcedOpen or CircuitMode.Quarantined, (b, a) => a.Same(b))
        .Rule("isolation-budget/reconsider",
            "What opened while we were cut off ourselves may prove itself at once.", "Reconsider",
            (b, a) => b.At == Open, (b, a) => a.At == (b.Mode == CircuitMode.Automatic ? HalfOpen : Open))
        .Rule("isolation-budget/last-resort", "Only a circuit that opened by itself is a last resort.", "LastResort",
            (b, a) => b.At == Open, (b, a) => a.At == (b.Mode == CircuitMode.Automatic ? HalfOpen : Open))
        .Rule("isolation-budget/trust", "Trust ends suspicion and nothing else.", "Trust",
            (b, a) => a.Same(b with { Suspected = false }));

    private static Spec<SpecState> Operators(Spec<SpecState> spec, SpecNumbers numbers) => spec
        .Invariant("modes/position", "Each mode but Automatic has one position.", s => s.Mode switch
        {
            CircuitMode.Automatic => true,
            CircuitMode.ForcedOpen or CircuitMode.Quarantined => s.At == Open,
            _ => s.At == Closed,
        })
        .Rule("modes/holds", "Neither traffic nor reports end a forced mode.", (b, a) =>
            b.Mode is not (CircuitMode.ForcedOpen or CircuitMode.ForcedClosed) || a.Mode == b.Mode
            || a.Cause is TransitionCause.ForceExpired or TransitionCause.ForcedOpen or TransitionCause.ForcedClosed
                or TransitionCause.Reset or TransitionCause.Evidence)
        .Rule("modes/timed-open", "A timed ForceOpen ends in half-open.", "Tick",
            (b, a) => b.Mode == CircuitMode.ForcedOpen && b.Configured == CircuitMode.Automatic && a.Mode != b.Mode,
            (b, a) => a.Is(HalfOpen))
        .Rule("modes/timed-close", "A timed ForceClose ends in closed.", "Tick",
            (b, a) => b.Mode == CircuitMode.ForcedClosed && a.Mode != b.Mode, (b, a) => a.Is(Closed, b.Configured))
        .Rule("modes/reset", "Reset returns to closed and releases a forced mode.", "Reset",
            (b, a) => b.Mode != CircuitMode.Quarantined, (b, a) => a.Is(Closed, b.Configured) && a.Run == 0)
        .Rule("modes/quarantine", "Quarantine ends only when it is released.",
            (b, a) => b.Mode != CircuitMode.Quarantined || a.Mode == CircuitMode.Quarantined
                || a.Cause == TransitionCause.QuarantineReleased)
        .Rule("modes/refused", "ForceClose is refused there.", "ForceClose",
            (b, a) => b.Mode == CircuitMode.Quarantined, (b, a) => a.Reply == CircuitReply.Refused)
        .Rule("modes/observe", "ObserveOnly announces the trip that would have been, unless it would be open.", "Fail",
            (b, a) => b.Mode == CircuitMode.ObserveOnly,
            (b, a) => a.Announced == (b.Would == 0 && b.Run + 1 == numbers.Policy.FailureThreshold))
        .Rule("modes/off", "Off counts nothing.", "Fail", (b, a) => b.Mode == CircuitMode.Off, (b, a) => a.Same(b));
}
