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
    public void QuarantineCharged()
    {
        foreach (var peer in budget.Charges.Peers)
        {
            if (find(peer) is { Circuit: { State: CircuitState.Closed, Mode: CircuitMode.Automatic } } gate)
                gate.Quarantine();
        }
    }

    /// <summary>Checks whether this node itself is cut off.</summary>
    public void CheckLocalIsolation() => budget.CheckLocalIsolation(clock.Now);

    /// <summary>Lets the circuits that opened while this node was cut off probe their peers at once.</summary>
    public void Reconsider() => isolation.Reconsider();
}
