using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Metrics;

namespace CretoAkka.Gates;

/// <summary>How a call, a marker, a ping, a health check or work of the application has ended.</summary>
/// <param name="Outcome">Whether the work succeeded.</param>
/// <param name="Cause">The kind of failure, if the outcome is a failure.</param>
internal readonly record struct OutcomeReport(Outcome Outcome, FailureCause Cause = FailureCause.Unspecified)
{
    /// <summary>How the gate admitted the work. Null if nobody asked the gate.</summary>
    public Admission? Admission { get; init; }

    /// <summary>Where the outcome comes from. A health check counts as part of the session.</summary>
    public OutcomeSource Source { get; init; } = OutcomeSource.Calls;

    /// <summary>When the work began, or null for now. Needed only for work without a permit.</summary>
    public TimeSpan? StartedAt { get; init; }

    /// <summary>The deadline of a call, by which the gate finds that call among its probes.</summary>
    public TimeSpan Deadline { get; init; }

    /// <summary>Whether the work succeeded, but too slowly for the slow-call rule.</summary>
    public bool IsSlow { get; init; }

    /// <summary>Whether a failed call got no answer, and so earns an early probe.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>How long a neutral call has waited for the peer. Null if this node has interrupted the call.</summary>
    public TimeSpan? Waited { get; init; }

    /// <summary>The kind of the call. Empty if it has none.</summary>
    public string Kind { get; init; } = "";

    /// <summary>If above zero, this is not the outcome of a call, but says that so many calls are overdue.</summary>
    public int OverdueCalls { get; init; }

    /// <summary>The exception of a failed call, for the log.</summary>
    public CallError Error { get; init; }

    /// <summary>The generation of the work's permit. Null if the work has no permit.</summary>
    public long? Permit => Admission is { HasPermit: true } admitted ? admitted.Generation : null;

    /// <summary>Returns the input for the circuit's state machine.</summary>
    public CircuitInput ToInput(TimeSpan now) => (Permit, Outcome) switch
    {
        ({ } permit, Outcome.Success) => CircuitInput.Succeed(permit, Source),
        ({ } permit, Outcome.Failure) =>
            CircuitInput.Fail(permit, Cause, Source) with { IsUnanswered = IsUnanswered, IsOverdue = OverdueCalls > 0 },
        ({ } permit, _) => CircuitInput.Ignore(permit),
        (_, Outcome.Failure) =>
            CircuitInput.ReportFailure(StartedAt, cause: Cause) with { IsUnanswered = IsUnanswered },
        _ when Admission is null => CircuitInput.ReportSuccess(StartedAt ?? now),
        _ => CircuitInput.SucceedWithoutPermit(StartedAt ?? now, Source),
    };

    /// <summary>Adds this failure to the average by which the isolation budget compares peers.</summary>
    public OutcomeAverage AddTo(OutcomeAverage average)
    {
        for (var i = 1; i < OverdueCalls; i++)
            average = average.Fail();
        return average.Fail();
    }
}

/// <summary>The exception of a call, if any. Reading it from a task allocates, so only a trip does that.</summary>
internal readonly record struct CallError(Exception? Thrown, Task? Faulted = null)
{
    public Exception? Read() => Thrown ?? Faulted?.Exception?.InnerException;
}

/// <summary>Shorthands for the reports that several callers pass to <see cref="CircuitGate.Record"/>.</summary>
internal static class OutcomeReports
{
    extension(CircuitGate gate)
    {
        /// <summary>Records a success that the application reports, and its latency if that was measured.</summary>
        public CompletionReply ReportSuccess(TimeSpan? latency = null)
        {
            var now = gate.Now;
            gate.Peer.OnReported();
            gate.Calls.OnAnswer(now);
            if (latency is not { } took)
                return gate.Record(new(Outcome.Success));
            gate.Latency.Calls.CountAnswer();
            gate.Latency.Record(took, LatencyStatus.Success, now);
            return gate.Record(new(Outcome.Success) { StartedAt = now - took, IsSlow = gate.IsSlow(took) });
        }

        /// <summary>Records a failure that the application reports. A start of null means now.</summary>
        public CompletionReply ReportFailure(TimeSpan? startedAt, FailureCause cause = FailureCause.Reported)
        {
            gate.Peer.OnReported();
            return gate.Record(new(Outcome.Failure, cause) { StartedAt = startedAt });
        }

        /// <summary>Records that a call is overdue, and opens the circuit if enough calls are.</summary>
        /// <param name="admission">How the gate admitted the call.</param>
        /// <param name="startedAt">When the call began.</param>
        /// <param name="allowed">The time that the call has exceeded.</param>
        /// <param name="minSpan">For how long calls must have been overdue.</param>
        public void ReportOverdue(in Admission admission, TimeSpan startedAt, TimeSpan allowed, TimeSpan minSpan)
        {
            var (circuit, threshold) = (gate.Circuit, gate.Peer.Settings.Circuit.FailureThreshold);
            gate.Calls.Overdue.OnMiss(allowed, gate.Now);
            if (circuit.AdmitsFreely && circuit.Generation == admission.Generation
                && gate.Calls.Overdue.Add(admission.Generation, startedAt, threshold, minSpan))
                gate.Record(new(Outcome.Failure, FailureCause.Timeout)
                {
                    Admission = admission, OverdueCalls = threshold, IsUnanswered = true,
                });
        }

        /// <summary>Records the outcome of a ping, a marker or a health check.</summary>
        public CompletionReply CompleteProbe(in Admission admission, Outcome outcome, FailureCause cause) =>
            gate.Record(new(outcome, cause) { Admission = admission, Source = OutcomeSource.Session });

        /// <summary>Records that a bulk message arrived or was lost. A loss never opens the circuit.</summary>
        public void CountBulk(bool arrived) => gate.Record(
            new(arrived ? Outcome.Success : Outcome.Failure, FailureCause.Loss) { Source = OutcomeSource.Bulk });

        /// <summary>Records the outcome of a call that has a permit and was not timed.</summary>
        public CompletionReply Complete(in Admission admission, Outcome outcome, FailureCause cause, TimeSpan due) =>
            outcome == Outcome.Success && admission.Counter is { } counter
                ? gate.CountSuccess(counter, stripe: null)
                : gate.Record(new(outcome, cause) { Admission = admission, Deadline = due });
    }
}
