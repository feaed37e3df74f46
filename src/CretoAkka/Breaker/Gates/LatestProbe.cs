using CretoAkka.Calls;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>Remembers whether a peer has failed its latest ping, check or probe. Thread-safe; takes no lock.</summary>
/// <remarks>
/// The average of a peer's outcomes stands still while the peer is cut off. By that average alone, a dead peer would
/// look better than one that has just paused, and would have to give up its slot in the isolation budget.
/// </remarks>
internal sealed class LatestProbe
{
    private const long Passed = -1;

    private long _failedAt = Passed;

    public void Record(Outcome outcome, TimeSpan now)
    {
        if (outcome != Outcome.Neutral)
            Volatile.Write(ref _failedAt, outcome == Outcome.Failure ? now.Ticks : Passed);
    }

    /// <summary>
    /// Returns whether the peer is known to fail. A circuit that nobody tries stays half-open for good, so a failure
    /// no longer counts after <paramref name="timeout"/> in that state.
    /// </summary>
    public bool HasFailed(Circuit circuit, TimeSpan timeout, TimeSpan now) =>
        Volatile.Read(ref _failedAt) is var failedAt and not Passed
        && (circuit is not { State: CircuitState.HalfOpen, ProbesInFlight: 0 }
            || now - Times.Max(circuit.EnteredAt, new(failedAt)) < timeout);
}
