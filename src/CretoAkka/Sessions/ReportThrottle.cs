using Akka.Actor;
using CretoAkka.Gates;

namespace CretoAkka.Sessions;

/// <summary>Limits the rate of one peer's reports about other peers. Used by the actor of its circuit only.</summary>
/// <remarks>
/// All reports go to one actor, which no peer may keep busy. A short burst passes at once, then one report in each
/// interval. A report replaces the previous one, so only the latest waits.
/// </remarks>
internal sealed class ReportThrottle(Peer peer)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxCredit = Interval * 4;

    private MemberReports.Reported? _waiting;
    private TimeSpan _nextAt;

    /// <summary>When <see cref="Advance"/> must be called next; null: no report waits.</summary>
    public TimeSpan? NextDue => _waiting is null ? null : _nextAt;

    /// <summary>Passes a report to the actor of the circuit, now or when it is due.</summary>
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
        (_waiting, _nextAt) = (null, (earliest > _nextAt ? earliest : _nextAt) + Interval);
    }
}
