using Akka.Actor;
using CretoAkka.Calls;

namespace CretoAkka.Gates;

/// <summary>The health check of one peer, with its latest result. Thread-safe.</summary>
/// <param name="begin">Prepares a run of the check. It must not throw.</param>
/// <param name="actor">The actor that starts the runs.</param>
internal sealed class HealthCheck(Func<ICheckRun> begin, IActorRef actor)
{
    private volatile CheckResult? _last;

    // Two bits for each outcome: with a response, and without.
    private int _reportedOutcomes;

    public Func<ICheckRun> Begin => begin;

    /// <summary>The actor that starts the runs. The gate notifies it when the circuit becomes half-open.</summary>
    public IActorRef Actor => actor;

    /// <summary>Decides whether the runs that get no response count.</summary>
    public CheckDoubt Doubt { get; } = new();

    /// <summary>Whether the latest run said nothing about the peer, so that calls must probe the circuit.</summary>
    public bool IsInconclusive => _last is { Outcome: Outcome.Neutral };

    /// <summary>Why the latest run failed. Null if it did not fail.</summary>
    public string? LastFailure => _last is { Outcome: Outcome.Failure } last ? last.Problem : null;

    /// <summary>Records a result, and returns whether it is the first with this outcome that has a problem.</summary>
    public bool Record(CheckResult result)
    {
        _last = result;
        var bit = (result.IsUnanswered ? 2 : 1) << (2 * (int)result.Outcome);
        return result.Problem is not null && (Interlocked.Or(ref _reportedOutcomes, bit) & bit) == 0;
    }
}

/// <summary>One run of a health check.</summary>
internal interface ICheckRun
{
    /// <summary>The result if the run ended now. It is read when the run ends or times out.</summary>
    CheckResult Result { get; }

    /// <summary>Runs the check. If the check ends with an exception, this method may throw it.</summary>
    Task RunAsync(CancellationToken token);
}

/// <summary>The result of one run of a health check.</summary>
/// <param name="Outcome">How the run counts for the peer.</param>
/// <param name="Problem">What went wrong, as a clause such as "it got status 503". Null if nothing did.</param>
internal sealed record CheckResult(Outcome Outcome, string? Problem)
{
    public static readonly CheckResult Passed = new(Outcome.Success, null);

    public static readonly CheckResult TimedOut = new(Outcome.Failure, "it took longer than creto.session.min-timeout");

    public static readonly CheckResult Overruled =
        new(Outcome.Success, "its failures are overruled, because the peer answers calls that the quorum needs");

    /// <summary>Whether an HTTP check has failed without a response, although its connection was not refused.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>Returns the result of a run that ended with an exception.</summary>
    public static CheckResult Of(Outcome outcome, Exception error)
    {
        var cause = error.GetBaseException();
        return new(outcome, $"it threw {Describe(error)}" + (cause == error ? "" : $" ({Describe(cause)})"));
    }

    private static string Describe(Exception error) => $"{error.GetType().Name}: {error.Message}";
}
