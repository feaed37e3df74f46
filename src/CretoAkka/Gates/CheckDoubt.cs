using CretoAkka.Calls;

namespace CretoAkka.Gates;

/// <summary>Lets calls overrule health checks that get no response. Thread-safe.</summary>
/// <remarks>
/// Such checks may have a problem that calls do not have: a dead connection, a missing certificate, or a timeout that
/// is too short for the link. So a trial call passes the open circuit from time to time. If the peer answers a call
/// between two unanswered checks, the checks are in doubt, and pass for as long as the peer answers its calls.
/// </remarks>
internal sealed class CheckDoubt
{
    // A check that is only sometimes in time must stay in doubt.
    private const int ResponsesToTrust = 10;

    private static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(30);

    // Streams, polls and calls with a short deadline do not fail on a hung peer. Checks count again after this wait.
    private static readonly TimeSpan MaxWaitForAnswer = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    // Long calls have trials of their own. Otherwise a quiet stream might take every trial.
    private (TimeSpan? Short, TimeSpan? Long) _trialAt;

    // The start of the latest check, if it got no response.
    private TimeSpan? _unansweredAt;

    // Unless the peer has answered a call after Since, checks in doubt count again from Until on.
    private (TimeSpan Since, TimeSpan Until)? _wait;
    private volatile int _responsesNeeded;

    private bool IsInDoubt => _responsesNeeded > 0;

    /// <summary>Records the result of a check, and returns the result that counts.</summary>
    public CheckResult Review(CheckResult result, in CheckStart start, TimeSpan? lastAnswer)
    {
        lock (_lock)
        {
            if (start.IsClosed)
                _trialAt = default;
            var isBetween = start.LastAnswer >= _unansweredAt;
            _unansweredAt = result.IsUnanswered ? start.At : null;
            if (!result.IsUnanswered)
            {
                if (result.Outcome == Outcome.Failure)
                    _wait = (start.At, start.At);
                else if (IsInDoubt)
                    _responsesNeeded--;
                return result;
            }
            if (IsInDoubt || (isBetween && (start.IsSuspected || !start.IsClosed)))
                _responsesNeeded = ResponsesToTrust;
            if (IsInDoubt && !(IsWaiting(lastAnswer) && _wait?.Until <= start.At))
                return new(Outcome.Success, $"{result.Problem}, although the peer answers calls");
            var firstTrial = IsInDoubt ? start.At : start.At + TrialInterval;
            _trialAt = (_trialAt.Short ?? firstTrial, _trialAt.Long ?? firstTrial);
            return result;
        }
    }

    /// <summary>Records that a client sends a request to the peer.</summary>
    public void OnRequest(CircuitGate gate)
    {
        if (!IsInDoubt)
            return;
        lock (_lock)
        {
            var now = gate.Now;
            if (!IsWaiting(gate.Latency.LastAnswer))
                _wait = (now, now + MaxWaitForAnswer);
        }
    }

    /// <summary>Returns whether a call may pass the open circuit as a trial.</summary>
    public bool TryBeginTrial(bool isLong, TimeSpan now)
    {
        lock (_lock)
        {
            ref var dueAt = ref isLong ? ref _trialAt.Long : ref _trialAt.Short;
            if (_unansweredAt is null || !(dueAt <= now))
                return false;
            dueAt = now + TrialInterval;
            return true;
        }
    }

    // The time of an answer is exact only to a millisecond.
    private bool IsWaiting(TimeSpan? lastAnswer) =>
        _wait is { } wait && !(lastAnswer + TimeSpan.FromMilliseconds(1) > wait.Since);
}

/// <summary>What was known of a peer when a health check began.</summary>
internal readonly record struct CheckStart(TimeSpan At, bool IsClosed, bool IsSuspected, TimeSpan? LastAnswer);
