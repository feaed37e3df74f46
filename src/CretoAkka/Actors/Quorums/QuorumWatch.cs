using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Quorums;

/// <summary>
/// Checks the circuits again when the isolation budget or this node's own connectivity changes. Thread-safe.
/// </summary>
internal sealed class QuorumWatch(
    SharedBudget budget, LocalIsolation isolation, Func<PeerId, CircuitGate?> find, NodeClock clock)
{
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
            if (find(peer) is { Circuit: { State: CircuitState.Closed, Mode: CircuitMode.Automatic } } gate)
                gate.Quarantine();
        }
    }

    /// <summary>Checks whether this node itself is cut off.</summary>
    public void CheckLocalIsolation() => budget.CheckLocalIsolation(clock.Now);

    /// <summary>Tells the log whether this node reaches a quorum now, by the same measure as the metrics.</summary>
    public void Report(QuorumLog log, TimeSpan keepAlive)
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
        var others = members.Weights.Keys.Where(member => member != members.Self).ToList();
        var missing = others.FindAll(member => !budget.IsReached(member));
        var isAlone = missing.Count == others.Count
            && missing.TrueForAll(member => find(member)?.Peer.IsSilent(keepAlive, now) is not false);
        log.OnNoQuorum(members, reached, missing, isAlone, now);
    }

    /// <summary>Lets the circuits that opened while this node was cut off probe their peers at once.</summary>
    public void Reconsider() => isolation.Reconsider();
}
