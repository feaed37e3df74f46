using System.Collections.Immutable;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Quorums;

namespace CretoAkka.Budget;

/// <summary>
/// The isolation budget that all gates of a node share. The budget is an immutable value that is replaced by
/// compare-and-swap, so two circuits can never both acquire the last slot. Thread-safe; readers take no lock.
/// </summary>
/// <remarks>
/// A gate that requests a slot holds its own lock while it takes the lock of the gate that it evicts. A deadlock would
/// need two requesting gates, A and B, that evict each other. But a requesting gate is closed and holds no slot. So if
/// A plans to evict B, then A read the budget, under its own lock, before B took its lock. The same would have to be
/// true the other way round, which is impossible. An evicted gate requests no slot, so evictions do not cascade.
/// </remarks>
/// <param name="policy">The limits of the budget.</param>
/// <param name="find">Finds a peer's gate.</param>
/// <param name="isolation">Detects whether this node itself is cut off. Null disables the detection.</param>
/// <param name="freed">
/// Called when a quarantine may find a slot that it could not get before. It may run under a gate's lock, so it must
/// only enqueue.
/// </param>
/// <param name="cluster">This node's place in an Akka.Cluster.</param>
internal sealed class SharedBudget(
    IsolationPolicy policy,
    Func<string, CircuitGate?> find,
    LocalIsolation? isolation = null,
    Action? freed = null,
    ClusterStatus? cluster = null)
{
    private const int MembersPerTrip = 64;

    private IsolationBudget _budget = new(policy);
    private Charges _charges = Charges.None;
    private long _refusals;
    private long _evictions;
    private long _trips;

    /// <summary>An immutable snapshot of the current budget.</summary>
    public IsolationBudget Now => Volatile.Read(ref _budget);

    /// <summary>The peers that are proven faulty. Removing a peer does not clear its entry.</summary>
    public Charges Charges => Volatile.Read(ref _charges);

    /// <inheritdoc cref="RemovedPeers"/>
    public RemovedPeers Removed { get; } = new();

    /// <summary>The groups of the node. They limit only an operator's commands, and take no slots.</summary>
    public GroupTable? Groups { get; init; }

    /// <summary>Whether no quorum has answered yet, as on the first nodes of a group that starts.</summary>
    public bool IsAwaitingMembers => isolation is { Awaited.Count: > 0 };

    /// <summary>The number of requests for a slot that the budget has refused.</summary>
    public long Refusals => Volatile.Read(ref _refusals);

    /// <summary>
    /// The number of peers that lost their slot, either to a less healthy peer or because the membership shrank.
    /// </summary>
    public long Evictions => Volatile.Read(ref _evictions);

    /// <summary>Acquires a slot for a peer. First evicts other peers if that is necessary.</summary>
    /// <returns>The reason why the peer may not be cut off, or None if the peer now holds a slot.</returns>
    public IsolationRefusal TryAcquire(in IsolationRequest request, TimeSpan now)
    {
        if (request.Rank == IsolationRank.Open && IsCheckDue())
            CheckLocalIsolation(now);
        while (true)
        {
            var budget = Now;
            var plan = WouldLoseQuorum(request, budget)
                ? new IsolationPlan(IsolationRefusal.BudgetSpent, [])
                : budget.Plan(IsFailing, request, now);
            if (!plan.IsGranted)
            {
                Interlocked.Increment(ref _refusals);
                return plan.Refusal;
            }
            Evict(plan.Evictions);
            if (plan.Evictions.Count == 0 && budget.TryTake(request, now, out var next) && TrySet(budget, next))
                return IsolationRefusal.None;
        }
    }

    private bool IsFailing(string peer, TimeSpan now) => find(peer) is { } gate
        && gate.LatestProbe.HasFailed(gate.Circuit, gate.Peer.Settings.Circuit.OpenTimeout, now);

    // The local isolation check reads every member, so running it on every trip would take quadratic time when all
    // circuits open. A large group therefore runs the check only once every few trips. Between two checks, a circuit
    // may open although this node is the one that is cut off. LocalIsolation.Reconsider lets that circuit probe its
    // peer as soon as the isolation ends.
    private bool IsCheckDue() =>
        Interlocked.Increment(ref _trips) % (1 + ((Now.Membership?.Weights.Count ?? 0) / MembersPerTrip)) == 0;

    /// <summary>Returns the total weight of the members that this node can reach, including its own weight.</summary>
    public Int128 Reached(Membership members) => Reached(members, Now, without: null);

    /// <summary>Like <see cref="Reached(Membership)"/>, but without the members whose latest call failed.</summary>
    public Int128 Answering(Membership members) => Reached(members, Now, without: null, mustAnswer: true);

    /// <summary>Returns the gates of the declared members and the members of groups that this node reaches.</summary>
    public IEnumerable<CircuitGate> ReachedMembers() => (Now.Membership?.Weights.Keys ?? [])
        .Union(Groups?.Members() ?? [])
        .Select(find).OfType<CircuitGate>().Where(static gate => gate.Reach == PeerReach.Reached);

    /// <summary>Returns whether this node reaches a member.</summary>
    /// <remarks>
    /// A member that is no peer counts as reached, because this node knows of no failure of it, unless it
    /// <see cref="IsPresumedAbsent"/>.
    /// </remarks>
    public bool IsReached(string member, bool mustAnswer = false) => find(member) is { } gate
        ? gate.Reach == PeerReach.Reached && !(mustAnswer && gate.HasLatestCallFailed)
        : !IsPresumedAbsent(member);

    /// <summary>
    /// Returns whether a peer is another member that counts as absent while it has no address: it was removed, or a
    /// cluster sensor would have supplied the address.
    /// </summary>
    public bool IsPresumedAbsent(string peer) => (cluster is { AddsPeers: true } || Removed.Contains(peer))
        && Now.Membership is { } members && peer != members.Self && members.WeightOf(peer) > 0;

    // Whether an operator's command would cut off a reachable peer and leave less than a quorum. A peer counts as cut
    // off as soon as it holds a slot, even before its circuit opens. Otherwise two concurrent commands could each pass
    // this check and together lose the quorum.
    private bool WouldLoseQuorum(in IsolationRequest request, IsolationBudget budget) =>
        request is { Rank: IsolationRank.ForcedOpen, IsOverride: false }
        && find(request.Peer)?.Reach == PeerReach.Reached
        && LacksQuorumWithout(request.Peer, budget);

    private bool LacksQuorumWithout(string peer, IsolationBudget budget) =>
        (budget.Membership is { } members && members.WeightOf(peer) > 0
            && Reached(members, budget, without: peer) < members.Rule.Quorum)
        || Groups?.LacksQuorumWithout(peer, other => budget.TryGet(other, out _)) is true;

    private Int128 Reached(Membership members, IsolationBudget budget, string? without, bool mustAnswer = false)
    {
        var sum = (Int128)members.WeightOf(members.Self);
        foreach (var (peer, weight) in members.Weights)
        {
            if (peer != members.Self && peer != without && !budget.TryGet(peer, out _)
                && IsReached(peer, mustAnswer))
                sum += weight;
        }
        return sum;
    }

    /// <summary>Changes the rank of a peer's slot, for example from open to quarantined.</summary>
    public void Rerank(string peer, IsolationRank rank, TimeSpan now)
    {
        var wasFixed = Now.TryGet(peer, out var held) && !held.IsAutomatic;
        ImmutableInterlocked.Update(
            ref _budget, static (budget, to) => budget.Rerank(to.peer, to.rank, to.now), (peer, rank, now));
        if (wasFixed && (held with { Rank = rank }).IsAutomatic)
            freed?.Invoke();
    }

    /// <summary>Releases a peer's slot.</summary>
    public void Release(string peer)
    {
        ImmutableInterlocked.Update(ref _budget, static (budget, peer) => budget.GiveBack(peer), peer);
        freed?.Invoke();
    }

    /// <summary>
    /// Releases the slot that <paramref name="holder"/> describes. Does nothing if the peer has since been added again
    /// and acquired a new slot.
    /// </summary>
    public void Release(in IsolationHolder holder)
    {
        var isFreed = ImmutableInterlocked.Update(
            ref _budget,
            static (budget, holder) => budget.TryGet(holder.Peer, out var held) && held == holder
                ? budget.GiveBack(holder.Peer)
                : budget,
            holder);
        if (isFreed)
            freed?.Invoke();
    }

    /// <summary>Applies new limits.</summary>
    public void ApplyPolicy(IsolationPolicy changed)
    {
        if (ImmutableInterlocked.Update(ref _budget, static (budget, to) => budget.Under(to), changed))
            freed?.Invoke();
    }

    /// <summary>Records that a peer is proven faulty.</summary>
    /// <returns>
    /// All peers that are proven faulty. Null if this peer was already known to be faulty, so that the caller does not
    /// raise the alarm twice.
    /// </returns>
    public Charges? RecordEvidence(string peer) =>
        ImmutableInterlocked.Update(ref _charges, static (charges, peer) => charges.Add(peer), peer) ? Charges : null;

    /// <summary>Withdraws the evidence against a peer.</summary>
    public void Forgive(string peer) =>
        ImmutableInterlocked.Update(ref _charges, static (charges, peer) => charges.Forgive(peer), peer);

    /// <summary>
    /// Checks whether this node itself is cut off. While the node is cut off, no circuit opens automatically.
    /// </summary>
    public void CheckLocalIsolation(TimeSpan now)
    {
        if (isolation is null || Now.Membership is not { } membership)
            return;
        ImmutableInterlocked.Update(
            ref _budget, static (budget, suspected) => budget.Suspecting(suspected), isolation.Check(membership, now));
    }

    /// <summary>Starts a new epoch. First closes the circuits that no longer fit into the budget.</summary>
    /// <exception cref="ArgumentException">The epoch is not later than the last.</exception>
    public void Declare(Membership membership)
    {
        while (true)
        {
            var budget = Now;
            var next = budget.Under(membership, out var evictions);
            Evict(evictions);
            if (evictions.Count == 0 && TrySet(budget, next))
                break;
        }
        if (Charges.Peers.Count > 0) // Some programs declare an epoch in every block.
            freed?.Invoke();
    }

    private void Evict(IReadOnlyList<IsolationHolder> holders)
    {
        foreach (var holder in holders)
        {
            if (find(holder.Peer) is not { } gate)
                Release(holder); // The peer was just removed.
            else if (gate.TryEvict(holder))
                Interlocked.Increment(ref _evictions);
        }
    }

    private bool TrySet(IsolationBudget seen, IsolationBudget next) =>
        ReferenceEquals(Interlocked.CompareExchange(ref _budget, next, seen), seen);
}
