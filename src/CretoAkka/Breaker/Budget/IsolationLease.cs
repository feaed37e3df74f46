using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Budget;

/// <summary>
/// One circuit's slot in the node's isolation budget. The circuit acquires the slot before it leaves Closed, and
/// releases the slot when it closes again. Used under the gate's lock.
/// </summary>
/// <param name="peer">The name of the peer.</param>
/// <param name="budget">The node's isolation budget. Null if any number of circuits may open.</param>
internal sealed class IsolationLease(PeerId peer, SharedBudget? budget)
{
    /// <summary>
    /// Whether the peer was removed. Slots are keyed by peer name, and a peer that is added again under the same name
    /// gets a new lease. A retired lease therefore no longer acquires, updates or releases the slot under that name.
    /// </summary>
    public bool IsRetired { get; private set; }

    /// <inheritdoc cref="SharedBudget.IsAwaitingMembers"/>
    public bool IsAwaitingMembers => budget is { IsAwaitingMembers: true };

    /// <summary>Whether members are declared, and this node reaches too few of them for a quorum.</summary>
    public bool LacksQuorum => budget?.Now.Membership is { } members && budget.Reached(members) < members.Rule.Quorum;

    /// <summary>Whether the peer is a member. Needs no lock.</summary>
    public bool IsMember => budget?.Now.Membership?.WeightOf(peer.Value) > 0;

    /// <summary>Whether the peer is proven faulty.</summary>
    public bool IsProvenFaulty => budget?.Charges.Contains(peer.Value) is true;

    /// <summary>Whether the peer is a member that counts as absent without an address. Needs no lock.</summary>
    public bool IsPresumedAbsent => budget?.IsPresumedAbsent(peer.Value) is true;

    /// <summary>
    /// Whether the members that answer this node's calls are no quorum, among the declared members or in a group, and
    /// the peer is one of those members. Needs no gate's lock.
    /// </summary>
    public bool IsNeededForQuorum =>
        (budget?.Now.Membership is { } members && members.WeightOf(peer.Value) > 0
            && budget.Answering(members) < members.Rule.Quorum)
        || budget?.Groups?.Needs(peer.Value) is true;

    /// <summary>Whether the peer is a declared member, or a member of a group. Needs no gate's lock.</summary>
    public bool IsVoter => IsMember || IsInGroup;

    /// <summary>Whether the peer is a member of a group. Needs no gate's lock.</summary>
    public bool IsInGroup => budget?.Groups?.Contains(peer.Value) is true;

    /// <summary>Whether the log tells of the groups, and not of the quorum of the declared members.</summary>
    public bool HasGroups => budget?.Groups is { IsEmpty: false };

    /// <summary>
    /// Returns whether the peer is a member, and the other members may need this long for a kind of call too. A leader
    /// that gives up after that time has probably got its quorum.
    /// </summary>
    public bool IsUsualForMembers(TimeSpan wait, string kind) => IsVoter && !(wait >= budget!.ReachedMembers()
        .Select(gate => kind.Length == 0 ? gate.Latency : gate.Calls.Kinds.Find(kind))
        .Max(static latency => latency?.Typical is null ? null : (TimeSpan?)latency.Timeout));

    /// <summary>Tries to acquire a slot in the isolation budget, so that the circuit may open.</summary>
    /// <returns>The reason why the circuit may not open, or None if it may open.</returns>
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

    /// <summary>
    /// Whether the circuit still holds the slot that the budget has chosen to evict, rather than a newer slot or no
    /// slot.
    /// </summary>
    public bool Holds(in IsolationHolder holder) =>
        budget is not null && budget.Now.TryGet(peer.Value, out var held) && held == holder;

    /// <summary>Releases the slot that the budget has chosen to evict.</summary>
    public void Release(in IsolationHolder holder) => budget?.Release(holder);

    /// <summary>
    /// Updates the slot after a change of the circuit. Call this method after the change is published. Otherwise the
    /// budget could give the slot to another peer while this circuit still appears open.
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

    /// <summary>Releases the slot permanently, because the peer was removed.</summary>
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
