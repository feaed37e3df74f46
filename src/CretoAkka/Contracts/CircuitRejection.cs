using CretoAkka.Core.Circuits;

namespace CretoAkka.Calls;

/// <summary>The details of a refused call: which circuit refused it, why, and when to try again.</summary>
/// <param name="Peer">The peer that was called.</param>
/// <param name="State">The state of the peer's circuit. A closed circuit refuses only calls over the limit.</param>
/// <param name="Mode">
/// Whether the circuit's state follows successes and failures, or is set by an operator or a quarantine.
/// </param>
/// <param name="Cause">Why the circuit last opened. None for a call over the limit.</param>
/// <param name="RetryAfter">
/// How long to wait before the next attempt. Null while the circuit is forced open or the peer is quarantined.
/// </param>
public readonly record struct CircuitRejection(
    PeerId Peer,
    CircuitState State,
    CircuitMode Mode,
    TransitionCause Cause,
    TimeSpan? RetryAfter)
{
    /// <summary>Whether the call was refused because <c>max-concurrent-calls</c> calls wait for the peer.</summary>
    public bool IsOverLimit { get; init; }
}
