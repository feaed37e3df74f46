using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka;

/// <summary>The circuit of a peer refused a call. The operation was not started.</summary>
/// <remarks><c>TryExecuteAsync</c> returns the same refusal without an exception.</remarks>
/// <param name="rejection">Why the circuit refused the call.</param>
public sealed class CircuitOpenException(CircuitRejection rejection) : Exception(Describe(rejection))
{
    /// <summary>The details of the refusal.</summary>
    public CircuitRejection Rejection { get; } = rejection;

    /// <summary>The peer that was called.</summary>
    public PeerId Peer => Rejection.Peer;

    /// <summary>The circuit's state. It can be closed: see <see cref="CircuitRejection.IsOverLimit"/>.</summary>
    public CircuitState State => Rejection.State;

    /// <summary>Why the circuit last opened.</summary>
    public TransitionCause Cause => Rejection.Cause;

    /// <summary>
    /// How long to wait before the next attempt. Null while the circuit is forced open or the peer is quarantined.
    /// </summary>
    public TimeSpan? RetryAfter => Rejection.RetryAfter;

    private static string Describe(CircuitRejection r) => r.IsOverLimit
        ? $"As many calls wait for peer '{r.Peer}' as creto.circuit-breaker.max-concurrent-calls allows."
        : string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"The circuit of peer '{r.Peer}' is {r.State} ({r.Cause}){Wait(r.RetryAfter)}.");

    private static string Wait(TimeSpan? retryAfter) =>
        retryAfter is { } time ? "; retry after " + time.ToString("c") : "";
}
