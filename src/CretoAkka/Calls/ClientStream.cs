using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>A stream that a circuit has admitted. It has no permit and no deadline. Thread-safe.</summary>
internal sealed class ClientStream(CircuitGate gate)
{
    private TimeSpan _waitsSince = gate.Now;
    private int _hasOutcome;

    // A stream may be the only call to its peer. If it began while the peer was in doubt, its responses must therefore
    // count until the doubt is over.
    private volatile bool _isProbe = IsInDoubt(gate.Circuit);

    /// <summary>Whether the stream has been counted.</summary>
    public bool HasOutcome => Volatile.Read(ref _hasOutcome) != 0;

    /// <summary>Whether the next response should be reported.</summary>
    public bool WantsResponse => !HasOutcome || (_isProbe &= IsInDoubt(gate.Circuit));

    /// <summary>Reports an outcome. After the first, only the successes of a probe count.</summary>
    public void Report(
        Outcome outcome, bool isUnanswered = false, Exception? error = null,
        FailureCause cause = FailureCause.Exception)
    {
        if (Interlocked.Exchange(ref _hasOutcome, 1) != 0 && !(outcome == Outcome.Success && WantsResponse))
            return;
        if (outcome == Outcome.Success)
        {
            gate.Peer.HealthCheck?.OnCallSucceeded(_waitsSince);
            gate.Calls.OnAnswer(gate.Now);
        }
        gate.Record(new(outcome, cause)
        {
            Admission = new(gate.Circuit.Generation, Counter: null, HasPermit: false),
            StartedAt = _waitsSince,
            IsUnanswered = isUnanswered,
            Error = new(error),
        });
        _waitsSince = gate.Now; // The next response counts also if a new epoch has begun since the stream's start.
    }

    private static bool IsInDoubt(Circuit circuit) =>
        circuit is { State: CircuitState.HalfOpen } or { IsSuspected: true };
}
