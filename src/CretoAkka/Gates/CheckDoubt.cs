using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>Lets calls overrule health checks that get no response. Thread-safe.</summary>
/// <remarks>
/// Such checks may have a problem that calls do not have: a dead connection, a missing certificate, or a timeout that
/// is too short for the link. So a trial call passes the open circuit from time to time. If a call succeeds between two
/// unanswered checks, the checks are in doubt. They then pass, and only calls can notice a hang.
/// </remarks>
internal sealed class CheckDoubt
{
    // A check that is only sometimes in time must stay in doubt.
    private const int ResponsesToTrust = 5;

    private static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(30);

    // A check that times out can cost the client a connection, so a busy client rarely tries one.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();

    private TimeSpan? _trialAt;

    // When the latest check ended, if it got no response.
    private TimeSpan? _unansweredAt;

    // Since when unanswered checks are the only evidence against a peer that is cut off or suspected.
    private TimeSpan? _onlyChecksSince;
    private int _responsesNeeded;
    private long _lastSuccess;

    /// <summary>When the latest successful call began. A stopping server still finishes older calls.</summary>
    public TimeSpan LastSuccess
    {
        get => new(Volatile.Read(ref _lastSuccess));
        set => Volatile.Write(ref _lastSuccess, Math.Max(value.Ticks, Volatile.Read(ref _lastSuccess)));
    }

    private bool IsInDoubt => _responsesNeeded > 0;

    /// <summary>Records the result of a check, and returns the result that counts.</summary>
    /// <param name="result">How the check has ended.</param>
    /// <param name="circuit">The circuit when the check began.</param>
    /// <param name="lastSuccess">The value of <see cref="LastSuccess"/> when the check began.</param>
    /// <param name="now">The current time.</param>
    public CheckResult Review(CheckResult result, Circuit circuit, TimeSpan lastSuccess, TimeSpan now)
    {
        lock (_lock)
        {
            _unansweredAt = result.IsUnanswered ? now : null;
            if (!result.IsUnanswered)
            {
                // A single pass does not end an outage that checks have begun, so a trial before it still counts.
                if (IsInDoubt && result.Outcome != Outcome.Failure)
                    _responsesNeeded--;
                else if (result.Outcome == Outcome.Failure || circuit.OpenedBy != OutcomeSource.Session)
                    _onlyChecksSince = null;
                return result;
            }
            var isTrusted = circuit is { AdmitsFreely: true, IsSuspected: false };
            _onlyChecksSince = isTrusted ? null : _onlyChecksSince ?? now;
            if (isTrusted ? IsInDoubt : lastSuccess > _onlyChecksSince)
            {
                (_responsesNeeded, _trialAt) = (ResponsesToTrust, null);
                var problem = $"{result.Problem}, although the peer answers calls";
                return result with { Outcome = Outcome.Success, Problem = problem };
            }
            _trialAt ??= IsInDoubt ? now : now + TrialInterval;
            return result;
        }
    }

    /// <summary>Records a failed call. Only a later success can overrule a check.</summary>
    public void OnCallFailed()
    {
        lock (_lock)
            _onlyChecksSince = null;
    }

    /// <summary>Records that a closed circuit has opened. Nothing from an earlier outage counts for this one.</summary>
    public void OnOutage()
    {
        lock (_lock)
            _onlyChecksSince = _trialAt = null;
    }

    /// <summary>Returns whether a closed circuit should run a check now. Null if the checks are not in doubt.</summary>
    public bool? WantsCheck(TimeSpan now)
    {
        lock (_lock)
            return IsInDoubt ? !(now - _unansweredAt < RetryInterval && now - LastSuccess < RetryInterval) : null;
    }

    /// <summary>Returns whether a call may pass the open circuit as a trial.</summary>
    /// <remarks>The peer may really hang, so a call that would wait for long is never a trial.</remarks>
    public bool TryBeginTrial(TimeSpan maxWait, TimeSpan now)
    {
        lock (_lock)
        {
            if (_unansweredAt is null || maxWait > 2 * TrialInterval || !(_trialAt <= now))
                return false;
            _trialAt = now + TrialInterval + (3 * maxWait); // A hung peer must not take all of a caller's time.
            return true;
        }
    }
}
