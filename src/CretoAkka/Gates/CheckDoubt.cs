using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>Keeps the evidence with which calls can overrule health checks. Thread-safe.</summary>
/// <remarks>
/// Checks that get no response may have a problem that calls do not have: a dead connection, a missing certificate, or
/// a timeout that is too short for the link. So a trial call passes the open circuit from time to time. If a call
/// succeeds between two unanswered checks, the checks are in doubt. They then pass, and only calls can notice a hang.
/// </remarks>
internal sealed class CheckDoubt
{
    // A check that is only sometimes in time must stay in doubt.
    private const int ResponsesToTrust = 5;

    // A check that times out can cost the client a connection, so a busy client rarely tries one.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly TrialSchedule _trials = new();

    // When the latest check ended, if it got no response.
    private TimeSpan? _unansweredAt;

    // Since when unanswered checks are the only evidence against a peer that is cut off or suspected.
    private TimeSpan? _onlyChecksSince;
    private TimeSpan _outageStart;
    private int _responsesNeeded;
    private long _successRun;
    private long _lastSuccess;

    /// <summary>When the latest successful call began. A stopping server still finishes older calls.</summary>
    public TimeSpan LastSuccess
    {
        get => new(Volatile.Read(ref _lastSuccess));
        set => Volatile.Write(ref _lastSuccess, Math.Max(value.Ticks, Volatile.Read(ref _lastSuccess)));
    }

    /// <summary>How many calls in a row have succeeded during this outage, including those that ended stale.</summary>
    public long SuccessRun => Volatile.Read(ref _successRun);

    /// <summary>Whether a call has overruled the checks, and they have not worked for long enough since.</summary>
    public bool IsInDoubt => Volatile.Read(ref _responsesNeeded) > 0;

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
            if (isTrusted ? IsInDoubt : lastSuccess >= _onlyChecksSince)
            {
                _responsesNeeded = ResponsesToTrust;
                _trials.Stop();
                var problem = $"{result.Problem}, although the peer answers calls";
                return result with { Outcome = Outcome.Success, Problem = problem };
            }
            _trials.Start(now, atOnce: IsInDoubt);
            return result;
        }
    }

    /// <summary>Records the success of a probe, or of a call or stream that has no permit.</summary>
    /// <param name="began">When the work began. Null for a probe, which only an outage admits.</param>
    public void OnCallSucceeded(TimeSpan? began = null)
    {
        lock (_lock)
        {
            if (began is null || began > _outageStart)
                _successRun++;
        }
    }

    /// <summary>Records a failed call. Only a later success can overrule a check.</summary>
    public void OnCallFailed()
    {
        lock (_lock)
            (_onlyChecksSince, _successRun) = (null, 0);
    }

    /// <summary>Records that the peer is newly cut off or suspected. Nothing from an earlier outage counts.</summary>
    public void OnOutage(TimeSpan now)
    {
        lock (_lock)
        {
            (_onlyChecksSince, _successRun, _outageStart) = (null, 0, now);
            _trials.Stop();
        }
    }

    /// <summary>Returns whether checks in doubt should wait, because one has just failed while calls succeed.</summary>
    public bool IsPausing(TimeSpan now)
    {
        lock (_lock)
            return now - _unansweredAt < RetryInterval && now - LastSuccess < RetryInterval;
    }

    /// <summary>Returns whether a call may pass the open circuit as a trial.</summary>
    public bool TryBeginTrial(TimeSpan maxWait, TimeSpan now)
    {
        lock (_lock)
        {
            if (_unansweredAt is null || !_trials.TryBegin(maxWait, now))
                return false;
            _onlyChecksSince ??= now; // This trial counts even if another has just failed.
            return true;
        }
    }

    /// <inheritdoc cref="TrialSchedule.OnCallEnded"/>
    public void OnCallEnded(Outcome outcome, TimeSpan began, TimeSpan now)
    {
        lock (_lock)
            _trials.OnCallEnded(outcome, began, now);
    }
}
