using CretoAkka.Budget;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;

namespace CretoAkka.Quorums;

/// <summary>
/// Checks the circuits again when the isolation budget or this node's own connectivity changes. Thread-safe.
/// </summary>
internal sealed class QuorumWatch(
    SharedBudget budget, LocalIsolation isolation, Func<PeerId, CircuitGate?> find, NodeClock clock)
{
    /// <inheritdoc cref="PeerCircuits.Instance"/>
    public string Instance { get; init; } = "";

    /// <inheritdoc cref="LocalIsolation.Awaited"/>
    public IReadOnlyList<string> AwaitedMembers => isolation.Awaited;

    /// <summary>
    /// Quarantines the peers that were proven faulty while the isolation budget had no free slot. A peer for which
    /// there is still no slot stays suspected.
    /// </summary>
    public void QuarantineProvenFaulty()
    {
        foreach (var peer in budget.Charges.Peers)
        {
            if (find(peer) is { Circuit: { State: CircuitState.Closed, Mode: not CircuitMode.ForcedClosed } } gate)
                gate.Quarantine();
        }
    }

    /// <summary>Checks whether this node itself is cut off.</summary>
    public void CheckLocalIsolation() => budget.CheckLocalIsolation(clock.Now);

    /// <summary>Tells the log whether this node reaches a quorum now, by the same measure as the metrics.</summary>
    public void Report(QuorumLog log, TimeSpan keepAlive)
    {
        if (budget.Groups?.Summarize() is not { } groups)
            ReportMembers(log, keepAlive);
        else if (groups.Lost == 0)
            log.OnQuorum(clock.Now, hasGroups: true);
        else
            log.OnLostGroups(groups, clock.Now);
    }

    private void ReportMembers(QuorumLog log, TimeSpan keepAlive)
    {
        // Until a quorum has answered, a member may count as reached only because it has not been added yet.
        if (budget.Now.Membership is not { } members || budget.IsAwaitingMembers)
            return;
        var (reached, now) = (budget.Reached(members), clock.Now);
        if (reached >= members.Rule.Quorum)
        {
            log.OnQuorum(now);
            return;
        }
        log.OnNoQuorum(members, reached, Missing(members), SeemsCutOff(members, keepAlive), now);
    }

    /// <summary>Returns the members that this node does not reach, sorted by name.</summary>
    public List<PeerId> Missing(Membership members) =>
    [
        .. members.Weights.Keys.Where(member => member != members.Self && !budget.IsReached(member))
            .Order(StringComparer.Ordinal).Select(member => (PeerId)member),
    ];

    /// <summary>
    /// Returns whether this member's own network has probably failed: no other member answers, and the last two fell
    /// silent together. Members that fail by themselves rarely do so at once, and a killed process ends its connection.
    /// </summary>
    public bool SeemsCutOff(Membership members, TimeSpan keepAlive)
    {
        var others = members.Weights.Keys.Where(member => member != members.Self).ToList();
        if (members.IsLearner || others.Exists(member => budget.IsReached(member)))
            return false;
        var gates = others.Select(member => find(member)).OfType<CircuitGate>()
            .OrderByDescending(gate => gate.Peer.Liveness.LastAckAt).ToList();
        return gates is [var last, var before, ..]
            && gates.TrueForAll(gate => gate.Peer.IsSilent(keepAlive, clock.Now))
            && last.Peer.Liveness.LastAckAt - before.Peer.Liveness.LastAckAt <= 2 * keepAlive
            && gates.Take(2).All(gate => gate.Stats().Outage is not { Failure: FailureCause.Disconnected });
    }

    /// <summary>Lets the circuits that opened while this node was cut off probe their peers at once.</summary>
    public void Reconsider() => isolation.Reconsider();
}
