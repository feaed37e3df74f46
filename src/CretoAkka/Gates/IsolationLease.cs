using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Gates;

/// <summary>
/// One circuit's slot in the node's isolation budget. The circuit takes it before it leaves Closed, and releases it
/// when it is closed again. Used under the gate's lock.
/// </summary>
/// <param name="peer">The name of the peer.</param>
/// <param name="budget">The budget; null: there is no limit.</param>
internal sealed class IsolationLease(PeerId peer, SharedBudget? budget)
{
    /// <summary>
    /// Whether the peer was removed. The lease then leaves the budget alone: a new peer of the same name may hold the
    /// slot.
    /// </summary>
    public bool IsRetired { get; private set; }

    /// <summary>Whether the peer is proven faulty.</summary>
    public bool IsCharged => budget?.Charges.Contains(peer.Value) is true;

    /// <summary>
    /// Whether the peer is a member, and the members that this node reaches are not a quorum. Needs no lock.
    /// </summary>
    public bool IsNeededForQuorum =>
        budget?.Now.Membership is { } members
        && members.WeightOf(peer.Value) > 0
        && budget.Reached(members) < members.Rule.Quorum;

    /// <summary>Acquires the slot.</summary>
    /// <returns>Why the circuit may not open; None if it may.</returns>
    public IsolationRefusal TryAcquire(
        IsolationRank rank, OutcomeAverage average, TimeSpan now, bool isOverride = false)
    {
        if (IsRetired || budget is null)
            return IsolationRefusal.None;
        return budget.TryAcquire(new(peer.Value, rank, average.Value, isOverride), now);
    }

    /// <summary>Releases the slot.</summary>
    public void Release()
    {
        if (!IsRetired)
            budget?.Release(peer.Value);
    }

    /// <summary>Whether the circuit still holds the slot that the budget wants to free.</summary>
    public bool Holds(in IsolationHolder holder) =>
        budget is not null && budget.Now.TryGet(peer.Value, out var held) && held == holder;

    /// <summary>Releases the slot that the budget wants to free, whatever its rank.</summary>
    public void Release(in IsolationHolder holder) => budget?.Release(holder);

    /// <summary>
    /// Updates the slot after a change of the circuit. Call it after the change is published: a peer that the budget
    /// counts as closed must be closed.
    /// </summary>
    public void Update(Circuit before, Circuit after, TimeSpan now)
    {
        if (before.State == CircuitState.Closed && after.State == CircuitState.Closed)
            return;
        if (after.State == CircuitState.Closed)
            Release();
        else if (!IsRetired)
            budget?.Rerank(peer.Value, RankOf(after), now);
    }

    /// <summary>Withdraws the evidence against the peer.</summary>
    public void Forgive() => budget?.Forgive(peer.Value);

    /// <summary>Releases the slot for good.</summary>
    public void Retire()
    {
        Release();
        IsRetired = true;
    }

    private static IsolationRank RankOf(Circuit circuit) => (circuit.Mode, circuit.State) switch
    {
        (CircuitMode.Quarantined, _) => IsolationRank.Quarantined,
        (CircuitMode.ForcedOpen, _) => IsolationRank.ForcedOpen,
        (_, CircuitState.HalfOpen) => IsolationRank.HalfOpen,
        _ => IsolationRank.Open,
    };
}
