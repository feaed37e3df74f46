using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace CretoAkka.Core.Quorums;

/// <summary>
/// Limits how many members this node isolates at the same time, so that it can always reach a quorum. A peer is
/// isolated while its circuit is open or half-open.
/// </summary>
/// <remarks>
/// <para>
/// When a circuit opens, the peer's weight is charged to the budget, and is released when the circuit closes. If the
/// budget does not suffice, the circuit stays closed, unless other circuits can close to make room.
/// </para>
/// <para>
/// So the members with closed circuits, including this node, always weigh at least a quorum, unless an operator command
/// overrides the budget. Peers that are not members weigh nothing, and without a membership there is no limit. The
/// budget limits only what this node blocks; it says nothing about which members are alive.
/// </para>
/// <para>Immutable. Threads that share a budget must replace it by compare-and-swap.</para>
/// </remarks>
/// <example>
/// <code>
/// var weights = new Dictionary&lt;string, long> { ["a"] = 1, ["b"] = 1, ["c"] = 1, ["d"] = 1 };
/// var membership = new Membership(epoch: 1, self: "a", weights, FaultModel.Byzantine);
/// var budget = new IsolationBudget(new IsolationPolicy(MaxOpen: null, Hold: TimeSpan.FromSeconds(30)), membership);
/// if (budget.TryTake(new IsolationRequest("b", IsolationRank.Open), now: TimeSpan.Zero, out var next))
///     Console.WriteLine(next.Limit - next.Used); // 0: of four members, only one may be isolated
/// </code>
/// </example>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class IsolationBudget
{
    private readonly IsolationPolicy _policy;
    private readonly IsolatedPeers _isolated;

    /// <summary>Creates a budget from which no peer has taken anything.</summary>
    /// <param name="policy">The settings.</param>
    /// <param name="membership">The members; null if they are not known, which means that there is no limit.</param>
    public IsolationBudget(IsolationPolicy policy, Membership? membership = null)
        : this(policy, membership, IsolatedPeers.None, false)
    {
    }

    private IsolationBudget(
        IsolationPolicy policy, Membership? membership, IsolatedPeers isolated, bool isLocalIsolationSuspected)
    {
        (_policy, Membership, _isolated) = (policy, membership, isolated);
        IsLocalIsolationSuspected = isLocalIsolationSuspected;
    }

    /// <summary>The members; null if they are not known, which means that there is no limit.</summary>
    public Membership? Membership { get; }

    /// <summary>
    /// Whether this node itself seems to be isolated. No circuit may open by itself then. See
    /// <see cref="SelfSuspicion"/>.
    /// </summary>
    public bool IsLocalIsolationSuspected { get; }

    /// <summary>The weight that may be isolated at the same time; null if there is no limit.</summary>
    public Int128? Limit => Membership?.Rule is not { } rule ? null
        : Int128.Min(_policy.MaxOpen ?? rule.Faulty, rule.Total - rule.Quorum);

    /// <summary>The weight that is isolated now.</summary>
    public Int128 Used => _isolated.Weight;

    /// <summary>
    /// The weight that is isolated beyond the limit, because an operator command overrode the budget, or because the
    /// membership became smaller.
    /// </summary>
    public Int128 Excess => Limit is { } limit && Used > limit ? Used - limit : 0;

    /// <summary>The isolated peers.</summary>
    public IEnumerable<IsolationHolder> Holders => _isolated.All;

    /// <summary>Looks up an isolated peer.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="holder">How the peer is isolated.</param>
    /// <returns>False if the peer is not isolated.</returns>
    public bool TryGet(string peer, out IsolationHolder holder) => _isolated.TryGet(peer, out holder);

    /// <summary>Decides whether a peer may be isolated, and which circuits must close first.</summary>
    /// <remarks>
    /// <para>
    /// Only circuits that opened by themselves can be closed to make room: half-open ones before open ones, and among
    /// these the peer with the best outcomes first.
    /// </para>
    /// <para>
    /// A quarantine or an operator command evicts such circuits at once. A circuit that opens by itself evicts them
    /// only if they have been isolated for <see cref="IsolationPolicy.Hold"/>, and if its own peer is worse by
    /// <see cref="IsolationPolicy.Margin"/>. A circuit that has been half-open for the hold time is evicted for any
    /// request, because without traffic it might stay half-open forever.
    /// </para>
    /// </remarks>
    /// <param name="request">The peer to isolate.</param>
    /// <param name="now">The current monotonic time.</param>
    public IsolationPlan Plan(IsolationRequest request, TimeSpan now)
    {
        if (IsLocalIsolationSuspected && request.Rank == IsolationRank.Open)
            return new(IsolationRefusal.LocalIsolation, []);
        if (request.Peer == Membership?.Self)
            return new(IsolationRefusal.BudgetSpent, []); // A node never isolates itself.
        var missing = MissingWeight(request);
        if (missing <= 0)
            return new(IsolationRefusal.None, []);

        var evicted = ChooseEvictions(missing, EvictionCandidates(request, now));
        return evicted is null ? new(IsolationRefusal.BudgetSpent, []) : new(IsolationRefusal.None, evicted);
    }

    /// <summary>
    /// Isolates a peer, if no other circuit must close first. If the peer is already isolated, only its rank changes.
    /// </summary>
    /// <param name="request">The peer to isolate.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="next">The changed budget; null if the peer may not be isolated.</param>
    /// <returns>
    /// Whether the peer is isolated in <paramref name="next"/>. If not, <see cref="Plan"/> tells why, and which
    /// circuits can close to make room.
    /// </returns>
    public bool TryTake(in IsolationRequest request, TimeSpan now, [NotNullWhen(true)] out IsolationBudget? next)
    {
        next = null;
        if (IsLocalIsolationSuspected && request.Rank == IsolationRank.Open || MissingWeight(request) > 0
            || request.Peer == Membership?.Self)
            return false;
        var holder = TryGet(request.Peer, out var held)
            ? held with { Rank = request.Rank, RankedSince = now, IsOverride = held.IsOverride || request.IsOverride }
            : new(request.Peer, request.Rank, request.Badness, now, now, request.IsOverride);
        next = With(holder);
        return true;
    }

    /// <summary>Changes the rank of an isolated peer.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="rank">The new rank.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The same object if the peer is not isolated, or has this rank already.</returns>
    public IsolationBudget Rerank(string peer, IsolationRank rank, TimeSpan now) =>
        TryGet(peer, out var held) && held.Rank != rank
            ? With(held with { Rank = rank, RankedSince = now })
            : this;

    /// <summary>Releases a peer's weight, because its circuit has closed.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <returns>The same object if the peer is not isolated.</returns>
    public IsolationBudget GiveBack(string peer) =>
        TryGet(peer, out _) ? With(_isolated.Remove(peer, WeightOf(peer))) : this;

    /// <summary>Applies new settings. The isolated peers stay.</summary>
    /// <param name="policy">The new settings.</param>
    public IsolationBudget Under(IsolationPolicy policy) =>
        policy == _policy ? this : new(policy, Membership, _isolated, IsLocalIsolationSuspected);

    /// <summary>Sets <see cref="IsLocalIsolationSuspected"/>.</summary>
    /// <param name="localIsolation">Whether this node itself seems to be isolated.</param>
    public IsolationBudget Suspecting(bool localIsolation) => localIsolation == IsLocalIsolationSuspected
        ? this
        : new(_policy, Membership, _isolated, localIsolation);

    private IsolationBudget With(IsolationHolder holder) => With(_isolated.Set(holder, WeightOf(holder.Peer)));

    private IsolationBudget With(IsolatedPeers isolated) =>
        new(_policy, Membership, isolated, IsLocalIsolationSuspected);

    private long WeightOf(string peer) => Membership?.WeightOf(peer) ?? 0;

    // Eviction: choosing the circuits that close to make room.

    /// <summary>Applies the membership of a new epoch.</summary>
    /// <param name="membership">The new membership.</param>
    /// <param name="evictions">
    /// The circuits that must close because the new limit is smaller, the peer with the best outcomes first. Only
    /// circuits that opened by themselves are among them.
    /// </param>
    /// <returns>
    /// The new budget. All isolated peers are still in it: call <see cref="GiveBack"/> for each circuit that closes.
    /// </returns>
    /// <exception cref="ArgumentException">The epoch is not later than the current one.</exception>
    public IsolationBudget Under(Membership membership, out IReadOnlyList<IsolationHolder> evictions)
    {
        if (membership.Epoch <= Membership?.Epoch)
        {
            throw new ArgumentException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"Epoch {membership.Epoch} must be higher than epoch {Membership.Epoch}, which is in force."),
                nameof(membership));
        }
        var reweighed = Holders.Aggregate(IsolatedPeers.None, (all, h) => all.Set(h, membership.WeightOf(h.Peer)));
        var next = new IsolationBudget(_policy, membership, reweighed, IsLocalIsolationSuspected);
        var automatic = Holders.Where(h => h.IsAutomatic).ToList();
        evictions = next.Excess == 0 ? [] : next.ChooseEvictions(next.Excess, automatic) ?? Ordered(automatic);
        return next;
    }

    // The weight that the request needs beyond what is free. Only members have a weight, and a peer that is already
    // isolated needs nothing more.
    private Int128 MissingWeight(in IsolationRequest request)
    {
        if (Limit is not { } limit || request.IsOverride || TryGet(request.Peer, out _))
            return 0;
        var weight = WeightOf(request.Peer);
        return weight == 0 ? 0 : Used + weight - limit;
    }

    private IEnumerable<IsolationHolder> EvictionCandidates(IsolationRequest request, TimeSpan now) =>
        request.Rank != IsolationRank.Open
            ? _isolated.Evictable
            : _isolated.Evictable.TakeWhile(holder => now - holder.HeldSince >= _policy.Hold).Where(holder =>
                (holder.Rank == IsolationRank.HalfOpen && now - holder.RankedSince >= _policy.Hold)
                || request.Badness - holder.Badness >= _policy.Margin);

    // Chooses as few circuits as possible: a candidate stays isolated if a heavier one, chosen later, makes its
    // eviction unnecessary. Returns null if evicting all candidates would not make enough room.
    private List<IsolationHolder>? ChooseEvictions(Int128 missing, IEnumerable<IsolationHolder> candidates)
    {
        var evicted = new List<IsolationHolder>();
        var freed = Int128.Zero;
        foreach (var holder in Ordered(candidates))
        {
            if (freed >= missing)
                break;
            evicted.Add(holder);
            freed += WeightOf(holder.Peer);
        }
        if (freed < missing)
            return null;

        for (var i = evicted.Count - 1; i >= 0; i--)
        {
            if (freed - WeightOf(evicted[i].Peer) < missing)
                continue;
            freed -= WeightOf(evicted[i].Peer);
            evicted.RemoveAt(i);
        }
        return evicted;
    }

    private static List<IsolationHolder> Ordered(IEnumerable<IsolationHolder> holders) =>
        [.. holders.OrderBy(h => h.Rank).ThenBy(h => h.Badness).ThenBy(h => h.HeldSince)
            .ThenBy(h => h.Peer, StringComparer.Ordinal)];
}

/// <summary>A request to isolate a peer, as the argument of <see cref="IsolationBudget.Plan"/>.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="Rank">
/// The reason: <see cref="IsolationRank.Open"/>, <see cref="IsolationRank.ForcedOpen"/> or
/// <see cref="IsolationRank.Quarantined"/>.
/// </param>
/// <param name="Badness">
/// The average of the peer's outcomes, from 0 (all successes) to 1 (all failures). See <see cref="OutcomeAverage"/>.
/// </param>
/// <param name="IsOverride">Whether an operator command isolates the peer even if the budget does not allow it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct IsolationRequest(
    string Peer, IsolationRank Rank, double Badness = 0, bool IsOverride = false);

/// <summary>An isolated peer, which has taken its weight from the budget.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="Rank">The reason why it is isolated.</param>
/// <param name="Badness">
/// The average of its outcomes when it was isolated, from 0 (all successes) to 1 (all failures).
/// </param>
/// <param name="HeldSince">The time since which it has been isolated.</param>
/// <param name="RankedSince">The time since which it has had this rank.</param>
/// <param name="IsOverride">Whether an operator command isolated it even though the budget did not allow it.</param>
public readonly record struct IsolationHolder(
    string Peer,
    IsolationRank Rank,
    double Badness,
    TimeSpan HeldSince,
    TimeSpan RankedSince,
    bool IsOverride)
{
    /// <summary>
    /// Whether its circuit opened by itself. Only such a circuit can be closed to make room for another.
    /// </summary>
    public bool IsAutomatic => Rank is IsolationRank.Open or IsolationRank.HalfOpen;
}

/// <summary>The answer of a budget to an <see cref="IsolationRequest"/>.</summary>
/// <param name="Refusal">Why the peer may not be isolated; <see cref="IsolationRefusal.None"/> if it may.</param>
/// <param name="Evictions">The circuits that must close first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct IsolationPlan(IsolationRefusal Refusal, IReadOnlyList<IsolationHolder> Evictions)
{
    /// <summary>Whether the peer may be isolated once the circuits in <see cref="Evictions"/> are closed.</summary>
    public bool IsGranted => Refusal == IsolationRefusal.None;
}

/// <summary>Why a peer is isolated. Lower ranks make room for others first.</summary>
public enum IsolationRank
{
    /// <summary>Its circuit is half-open and probes it.</summary>
    HalfOpen,

    /// <summary>Its circuit opened by itself.</summary>
    Open,

    /// <summary>An operator command holds its circuit open. It never makes room for others.</summary>
    ForcedOpen,

    /// <summary>It is proven faulty. It never makes room for others.</summary>
    Quarantined,
}

/// <summary>Why a peer may not be isolated.</summary>
public enum IsolationRefusal
{
    /// <summary>It may be isolated.</summary>
    None,

    /// <summary>
    /// The isolated peers use up the budget, and too few of them can make room. Also returned for this node itself,
    /// which is never isolated.
    /// </summary>
    BudgetSpent,

    /// <summary>So many peers are silent that this node itself seems to be isolated.</summary>
    LocalIsolation,
}

/// <summary>The settings of an <see cref="IsolationBudget"/>.</summary>
/// <param name="MaxOpen">
/// The weight that may be isolated at the same time. At least 0; null means as much as the protocol tolerates. The rest
/// always remains a quorum, even if this value is larger.
/// </param>
/// <param name="Hold">How long a peer stays isolated before another peer can take its place.</param>
/// <param name="Margin">How much worse the outcomes of that other peer must be. From 0 to 1.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IsolationPolicy(long? MaxOpen, TimeSpan Hold, double Margin = 0.2)
{
    /// <summary>A suspected peer is trusted again when the average of its outcomes falls below this value.</summary>
    public const double TrustBelow = 0.2;
}
