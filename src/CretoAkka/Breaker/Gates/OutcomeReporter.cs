using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;

namespace CretoAkka.Gates;

/// <summary>Turns each kind of outcome into a report for <see cref="CircuitGate.Record"/>.</summary>
internal readonly struct OutcomeReporter(CircuitGate gate)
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
}
