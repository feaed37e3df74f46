using Akka.Actor;
using CretoAkka.Peers;

namespace CretoAkka.Sessions;

/// <summary>Limits the rate of one peer's reports about other peers. Used by the actor of its circuit only.</summary>
/// <remarks>
/// The reports of all peers go to a single actor, so one peer must not be able to flood that actor. A short burst
/// passes at once, and after that one report per interval. Each report supersedes the previous report, so only the
/// latest is kept while waiting.
/// </remarks>
internal sealed class ReportThrottle(Peer peer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxCredit = Interval * 4;

    private MemberReports.Reported? _waiting;
    private TimeSpan _nextAt;

    /// <summary>When <see cref="Advance"/> must be called next. Null if no report is waiting.</summary>
    public TimeSpan? NextDue => _waiting is null ? null : _nextAt;

    /// <summary>Passes a report to the circuit's actor, at once or as soon as the rate limit allows.</summary>
    public void Add(MemberReports.Reported report, TimeSpan now)
    {
        _waiting = report;
        Advance(now);
    }

    /// <summary>Passes the waiting report on, if it is due.</summary>
    public void Advance(TimeSpan now)
    {
        if (_waiting is null || now < _nextAt)
            return;
        peer.Actor.Tell(_waiting, ActorRefs.NoSender);
        var earliest = now - MaxCredit;
        _waiting = null;
        _nextAt = (earliest > _nextAt ? earliest : _nextAt) + Interval;
    }
}
