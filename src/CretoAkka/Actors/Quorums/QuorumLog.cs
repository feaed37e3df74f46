using Akka.Event;
using CretoAkka.Budget;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>Logs when this node loses its quorum, and when the quorum is back. Not thread-safe.</summary>
/// <param name="log">The log.</param>
/// <param name="announce">Gets each warning too, and how long ago its change was, for the live page.</param>
internal sealed class QuorumLog(ILoggingAdapter log, Action<QuorumChange, string, TimeSpan> announce)
{
    // A loss must last this long, so that members that fail together are named together.
    private static readonly TimeSpan MinLoss = TimeSpan.FromSeconds(1);

    // A member that has just answered for the first time may still have an open circuit.
    private static readonly TimeSpan MinLossAtStart = TimeSpan.FromSeconds(30);

    // If the quorum is lost again within this time, a member flaps. That loss is logged, and then stands until a return
    // or another loss has lasted this long.
    private static readonly TimeSpan FlapTime = TimeSpan.FromSeconds(30);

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

    /// <summary>Records that this node reaches a quorum: in each of its groups, or of the declared members.</summary>
    public void OnQuorum(TimeSpan now, bool hasGroups = false)
    {
        if (!_hasHadQuorum && _hasLoggedWait)
            log.Info("A quorum has answered");
        (_hasHadQuorum, _lostAt) = (true, null);
        if (_outage is not { } outage)
            return;
        var backAt = outage.BackAt ??= now;
        if (outage.Began - _returnLoggedAt < FlapTime && now - backAt < FlapTime)
            return;
        var seconds = Math.Round((backAt - outage.Began).TotalSeconds, 1);
        if (hasGroups)
            log.Warning("This node reaches a quorum in each of its groups, after {Seconds} s", seconds);
        else if (outage.IsLoss)
            log.Warning("This node has its quorum back, after {Seconds} s", seconds);
        else
            log.Warning("This node reaches a quorum, after {Seconds} s", seconds);
        announce(
            outage.IsLoss ? QuorumChange.QuorumBack : QuorumChange.QuorumReached,
            FormattableString.Invariant($"after {seconds} s"),
            now - backAt);
        (_outage, _returnLoggedAt) = (null, now);
    }

    /// <summary>Records that this node reaches no quorum.</summary>
    /// <param name="members">The members.</param>
    /// <param name="reached">The weight of the members that this node reaches, including its own.</param>
    /// <param name="missing">The members that this node does not reach, sorted by name.</param>
    /// <param name="seemsCutOff">Whether this node's own network is the likely cause.</param>
    /// <param name="now">The current time.</param>
    public void OnNoQuorum(Membership members, Int128 reached, List<PeerId> missing, bool seemsCutOff, TimeSpan now)
    {
        if (Continue(isVoter: !members.IsLearner, now) is not { } outage)
            return;
        if (!outage.Named.IsSupersetOf(missing))
        {
            Warn(members, reached, Names(missing.Select(member => member.Value)), outage.IsLoss);
            Announce(outage, QuorumWords.Describe(members, reached, missing), missing, now);
        }
        if (!seemsCutOff || outage.WasCutOff)
            return;
        log.Warning("{Advice}", QuorumWords.CutOff);
        announce(QuorumChange.CutOff, QuorumWords.CutOff, TimeSpan.Zero);
        outage.WasCutOff = true;
    }

    /// <summary>Records that this node reaches no quorum in some of its groups.</summary>
    public void OnLostGroups(GroupSummary groups, TimeSpan now)
    {
        if (Continue(isVoter: true, now) is not { } outage || outage.Named.IsSupersetOf(groups.MissingFromLost))
            return;
        log.Warning(
            "This node reaches no quorum in {Count}: {Groups}. Bring back the missing members, or repair the links to "
            + "them: {Members}",
            groups.OfAll(groups.Lost), groups.LostNames, Names(groups.MissingFromLost.Select(member => member.Value)));
        Announce(outage, $"in {groups.OfAll(groups.Lost)}: {groups.LostNames}", groups.MissingFromLost, now);
    }

    // Returns the outage, or null while it is too short to be logged.
    private Outage? Continue(bool isVoter, TimeSpan now)
    {
        var lostAt = _lostAt ??= now;
        _outage?.BackAt = null;
        if (now - lostAt < (_hasHadQuorum ? MinLoss : MinLossAtStart))
            return null;
        if (_outage is null || (_outage.Began < lostAt && now - lostAt >= FlapTime))
            _outage = new(lostAt, isLoss: _hasHadQuorum && isVoter);
        return _outage;
    }

    private void Announce(Outage outage, string detail, IEnumerable<PeerId> missing, TimeSpan now)
    {
        announce(
            outage.IsLoss ? QuorumChange.QuorumLost : QuorumChange.NoQuorum,
            detail,
            outage.Named.Count == 0 ? now - _lostAt!.Value : TimeSpan.Zero);
        outage.Named.UnionWith(missing);
    }

    private void Warn(Membership members, Int128 reached, string missing, bool isLoss)
    {
        var (total, unit, quorum) = (members.Rule.Total, QuorumWords.UnitOf(members), members.Rule.Quorum);
        if (members.IsLearner)
            log.Warning(
                "This node is not a member, and reaches {Reached} of {Total} {Unit}, of which a quorum needs {Quorum}. "
                + "If it was removed, stop it. Otherwise bring back the missing members: {Members}",
                reached, total, unit, quorum, missing);
        else if (isLoss)
            log.Warning(
                "This node has lost its quorum: it reaches {Reached} of {Total} {Unit}, and needs {Quorum}. Bring back "
                + "the missing members, or repair the links to them: {Members}",
                reached, total, unit, quorum, missing);
        else
            log.Warning(
                "This node has no quorum yet: it reaches {Reached} of {Total} {Unit}, and needs {Quorum}. Start the "
                + "missing members, or repair the links to them: {Members}",
                reached, total, unit, quorum, missing);
    }

    private static string Names(IEnumerable<string> members) => Printable.Line(string.Join(", ", members));

    // A time without a quorum that was logged, until its end is logged. It is a loss if this node had a quorum before.
    private sealed class Outage(TimeSpan began, bool isLoss)
    {
        public TimeSpan Began => began;

        public bool IsLoss => isLoss;

        public HashSet<PeerId> Named { get; } = [];

        public TimeSpan? BackAt { get; set; }

        public bool WasCutOff { get; set; }
    }
}
