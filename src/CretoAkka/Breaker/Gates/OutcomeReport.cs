using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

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
