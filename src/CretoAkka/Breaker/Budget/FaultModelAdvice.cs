using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Budget;

/// <summary>Warns once if the default fault model makes a difference to a quorum. Thread-safe.</summary>
internal sealed class FaultModelAdvice(QuorumSettings settings, ILoggingAdapter log)
{
    private bool _isSettled = settings.HasOwnFaultModel;

    /// <summary>Records that another warning has named the setting.</summary>
    public void Settle() => _isSettled = true;

    /// <summary>Checks the rule of a set of members.</summary>
    public void Check(QuorumRule rule)
    {
        if (_isSettled)
            return;
        var crash = QuorumRule.Of(FaultModel.Crash, rule.Total);
        if (crash == rule || Interlocked.Exchange(ref _isSettled, true))
            return;
        log.Warning(
            "creto.quorum.fault-model is not set, so it is byzantine: the quorum is {Quorum} of {Total}, and {Faulty} "
            + "may fail. With crash, as for Raft, the quorum is {CrashQuorum}, and {CrashFaulty} may fail. Set it to "
            + "one of the two",
            rule.Quorum, rule.Total, rule.Faulty, crash.Quorum, crash.Faulty);
    }
}
