using Akka.Event;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>Logs when this node loses its quorum, and when the quorum is back. Not thread-safe.</summary>
internal sealed class QuorumLog(ILoggingAdapter log)
{
    // A loss must last this long, so that members that fail together are named together.
    private static readonly TimeSpan MinLoss = TimeSpan.FromSeconds(1);

    // A member that has just answered for the first time may still have an open circuit.
    private static readonly TimeSpan MinLossAtStart = TimeSpan.FromSeconds(30);

    // If the quorum is lost again within this time, a member flaps. The next return must then last this long to count.
    private static readonly TimeSpan FlapTime = TimeSpan.FromMinutes(1);

    private bool _hasHadQuorum;
    private bool _hasLoggedWait;
    private TimeSpan? _lostAt;
    private Outage? _outage;
    private TimeSpan? _returnLoggedAt;

    /// <summary>Says whom a starting node waits for.</summary>
    public void OnWaiting(IReadOnlyList<string> members)
    {
        _hasLoggedWait = true;
        log.Info("No quorum has answered yet. This node is waiting for {Members}", Names(members));
    }

    /// <summary>Records that this node reaches a quorum.</summary>
    public void OnQuorum(TimeSpan now)
    {
        if (!_hasHadQuorum && _hasLoggedWait)
            log.Info("A quorum has answered");
        (_hasHadQuorum, _lostAt) = (true, null);
        if (_outage is not { } outage)
            return;
        var backAt = outage.BackAt ??= now;
        if (outage.Began - _returnLoggedAt < FlapTime && now - backAt < FlapTime)
            return;
        log.Warning(
            "This node has its quorum back, after {Seconds} s", Math.Round((backAt - outage.Began).TotalSeconds, 1));
        (_outage, _returnLoggedAt) = (null, now);
    }

    /// <summary>Records that this node reaches no quorum.</summary>
    /// <param name="members">The members.</param>
    /// <param name="reached">The weight of the members that this node reaches, including its own.</param>
    /// <param name="missing">The members that this node does not reach.</param>
    /// <param name="isAlone">Whether no other member answers at all.</param>
    /// <param name="now">The current time.</param>
    public void OnNoQuorum(Membership members, Int128 reached, List<string> missing, bool isAlone, TimeSpan now)
    {
        var lostAt = _lostAt ??= now;
        _outage?.BackAt = null;
        if (now - lostAt < (_hasHadQuorum ? MinLoss : MinLossAtStart))
            return;
        _outage ??= new(lostAt);
        if (!_outage.Named.IsSupersetOf(missing))
        {
            log.Warning(
                "This node has lost its quorum: it reaches {Reached} of {Total} {Unit}, and needs {Quorum}. Bring back "
                + "the missing members, or repair the links to them: {Members}",
                reached, members.Rule.Total, members.Rule.Total == members.Weights.Count ? "members" : "votes",
                members.Rule.Quorum, Names(missing));
            _outage.Named.UnionWith(missing);
        }
        if (isAlone && !_outage.WasAlone)
            log.Warning("No other member answers this node. If they are running, check its network");
        _outage.WasAlone |= isAlone;
    }

    private static string Names(IEnumerable<string> members) =>
        Printable.Line(string.Join(", ", members.Order(StringComparer.Ordinal)));

    // A loss that was logged, until its end is logged.
    private sealed class Outage(TimeSpan began)
    {
        public TimeSpan Began => began;

        public HashSet<string> Named { get; } = new(StringComparer.Ordinal);

        public TimeSpan? BackAt { get; set; }

        public bool WasAlone { get; set; }
    }
}
