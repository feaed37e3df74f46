using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Tests.Support;

/// <summary>Makes a call at a gate, without a slot.</summary>
internal static class GateCalls
{
    extension(CircuitGate gate)
    {
        public bool TryAdmit(TimeSpan now, TimeSpan timeout, out Admission admission) =>
            gate.Admit(now, timeout, out admission) is null;

        public CompletionReply Complete(in Admission admission, Outcome outcome, FailureCause cause, TimeSpan due) =>
            outcome == Outcome.Success && admission.Counter is { } counter
                ? gate.CountSuccess(counter, stripe: null)
                : gate.Record(new(outcome, cause) { Admission = admission, Deadline = due });
    }
}
