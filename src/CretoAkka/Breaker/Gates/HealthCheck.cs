using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>The health check of one peer, and what its latest results mean for the circuit. Thread-safe.</summary>
/// <remarks>
/// A check may have a problem that calls do not have, such as a slow page or an expired token. So a successful call
/// silences the checks that get no answer, until enough checks have passed in a row.
/// </remarks>
/// <param name="begin">Prepares a run of the check. It must not throw.</param>
/// <param name="actor">The actor that starts the runs.</param>
internal sealed class HealthCheck(Func<ICheckRun> begin, IActorRef actor)
{
    private readonly Lock _lock = new();
    private volatile CheckResult? _last;
    private volatile bool _isSilenced;
    private TimeSpan? _unansweredSince;
    private bool _hasPassed;
    private long _passesInARow;

    private readonly Once _once = new();

    /// <summary>Prepares a run. Replacing it keeps what the earlier runs have shown.</summary>
    public Func<ICheckRun> Begin { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = begin;

    public IActorRef Actor => actor;

    /// <summary>Whether checks that get no answer count for nothing.</summary>
    public bool IsSilenced => _isSilenced;

    /// <summary>Whether the peer has answered the latest check, and reported that it is unhealthy.</summary>
    public bool ReportsUnhealthy => _last is { Verdict: CheckVerdict.No };

    /// <summary>Whether the checks can be expected to notice that the peer is back.</summary>
    public bool IsWorking => ReportsUnhealthy || (!IsSilenced && _last is not { Verdict: CheckVerdict.Unknown });

    /// <summary>Why the latest run failed. Null if it did not fail, or is silenced.</summary>
    public string? LastFailure => _last is { } last && OutcomeOf(last) == Outcome.Failure ? last.Problem : null;

    /// <summary>Records a result, and returns how it counts for the peer.</summary>
    public Outcome Record(CheckResult result, int passesToTrust, TimeSpan now)
    {
        lock (_lock)
        {
            _last = result;
            _unansweredSince = result.Verdict == CheckVerdict.NoAnswer ? _unansweredSince ?? now : null;
            _passesInARow = result.Verdict == CheckVerdict.Passed ? _passesInARow + 1 : 0;
            _hasPassed |= _passesInARow > 0;
            _isSilenced &= _passesInARow < passesToTrust;
            return OutcomeOf(result);
        }
    }

    /// <summary>Records a successful call. Its start matters, because a stopping server finishes older calls.</summary>
    public void OnCallSucceeded(TimeSpan began)
    {
        if (IsSilenced || _last is { Verdict: CheckVerdict.Passed })
            return;
        lock (_lock)
            _isSilenced |= !_hasPassed || began >= _unansweredSince;
    }

    /// <summary>Starts a check of a half-open circuit, and adds the reason to a trip that checks have caused.</summary>
    public CircuitTransition OnTransition(CircuitGate gate, CircuitTransition transition)
    {
        if (transition.To == CircuitState.HalfOpen)
            actor.Tell(new CheckWanted(), ActorRefs.NoSender);
        return gate.Circuit is { State: CircuitState.Open, OpenedBy: OutcomeSource.Session }
            ? transition with { CheckFailure = LastFailure }
            : transition;
    }

    /// <summary>Returns true once for each verdict.</summary>
    public bool ShouldLog(CheckVerdict verdict) => _once.IsFirst(verdict);

    private Outcome OutcomeOf(CheckResult result) => result.Verdict switch
    {
        CheckVerdict.Passed => Outcome.Success,
        CheckVerdict.No => Outcome.Failure,
        CheckVerdict.NoAnswer when !IsSilenced => Outcome.Failure,
        _ => Outcome.Neutral,
    };
}

/// <summary>One run of a health check.</summary>
internal interface ICheckRun
{
    /// <summary>The result if the run ended now. It is read when the run ends or times out.</summary>
    CheckResult Result { get; }

    /// <summary>Runs the check. If the check ends with an exception, this method may throw it.</summary>
    Task RunAsync(CancellationToken token);
}

/// <summary>What a health check says of its peer. It is unknown if another handler or host has failed.</summary>
internal enum CheckVerdict { Passed, No, NoAnswer, Unknown }

/// <summary>The result of one run of a health check.</summary>
/// <param name="Verdict">What the run says of the peer.</param>
/// <param name="Problem">What went wrong, as a clause such as "it got status 503". Null if nothing did.</param>
internal sealed record CheckResult(CheckVerdict Verdict, string? Problem)
{
    public static readonly CheckResult Passed = new(CheckVerdict.Passed, null);

    public static readonly CheckResult TimedOut =
        new(CheckVerdict.NoAnswer, "it took longer than creto.session.min-timeout");

    /// <summary>Returns the result of a run that ended with an exception.</summary>
    public static CheckResult Of(CheckVerdict verdict, Exception error)
    {
        var cause = error.GetBaseException();
        return new(verdict, $"it threw {Describe(error)}" + (cause == error ? "" : $" ({Describe(cause)})"));
    }

    private static string Describe(Exception error) => $"{error.GetType().Name}: {error.Message}";
}
