using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>
/// Tracks the outages of one peer by following the changes of its circuit. See <see cref="CircuitOutage"/>. Immutable.
/// </summary>
internal sealed record OutageRecord
{
    /// <summary>No outage so far.</summary>
    public static readonly OutageRecord Empty = new();

    private OutageRecord() { }

    private long Number { get; init; }

    // The start of the current outage. Null if the peer is not in an outage.
    private TimeSpan? Since { get; init; }

    private TransitionCause Cause { get; init; }

    private FailureCause Failure { get; init; }

    private string? ErrorType { get; init; }

    private long FailedProbes { get; init; }

    /// <summary>
    /// Returns the current outage with its length at <paramref name="now"/>, or null if there is no outage.
    /// </summary>
    public CircuitOutage? At(TimeSpan now) => Since is not { } since ? null : new CircuitOutage
    {
        Number = Number,
        Length = now > since ? now - since : TimeSpan.Zero,
        Cause = Cause,
        Failure = Failure,
        ErrorType = ErrorType,
        FailedProbes = FailedProbes,
    };

    /// <summary>Returns the record after a change of the circuit.</summary>
    /// <param name="before">The circuit before the change.</param>
    /// <param name="after">The circuit after the change.</param>
    /// <param name="observed">
    /// Why the circuit would have opened, if this change is a trip that was only observed and not carried out.
    /// </param>
    /// <param name="now">The time of the change.</param>
    /// <param name="error">The exception of the call that caused the change, if any.</param>
    public OutageRecord After(
        Circuit before, Circuit after, TransitionCause observed, TimeSpan now, CallError error = default)
    {
        var isClosed = after.State == CircuitState.Closed;
        if (isClosed && !after.IsSuspected)
            return Since is null ? this : this with { Since = null };
        if (Since is null)
            return new()
            {
                Number = Number + 1,
                Since = isClosed ? now : after.EnteredAt,
                Cause = isClosed ? observed : after.Cause,
                Failure = after.LastFailure,
                ErrorType = error.Read()?.GetType().Name,
            };
        var isReopened = before.State == CircuitState.HalfOpen
            && after.Cause is TransitionCause.ProbeFailed or TransitionCause.HalfOpenExpired;
        return isReopened ? this with { FailedProbes = FailedProbes + 1 } : this;
    }
}
