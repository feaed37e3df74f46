using System.Collections.Immutable;

namespace CretoAkka.Core.Quorums;

/// <summary>
/// The peers in an <see cref="IsolationBudget"/>, with their total weight. A change takes logarithmic time, so that all
/// circuits of a large node can open and close at once. Immutable.
/// </summary>
internal sealed class IsolatedPeers
{
    /// <summary>No peers.</summary>
    public static readonly IsolatedPeers None = new(
        ImmutableDictionary<string, IsolationHolder>.Empty,
        ImmutableSortedSet<IsolationHolder>.Empty.WithComparer(Comparer<IsolationHolder>.Create(OldestFirst)),
        weight: 0);

    private readonly ImmutableDictionary<string, IsolationHolder> _all;
    private readonly ImmutableSortedSet<IsolationHolder> _evictable;

    private IsolatedPeers(
        ImmutableDictionary<string, IsolationHolder> all, ImmutableSortedSet<IsolationHolder> evictable, Int128 weight)
        => (_all, _evictable, Weight) = (all, evictable, weight);

    /// <summary>The total weight of the isolated peers.</summary>
    public Int128 Weight { get; }

    /// <summary>All isolated peers, in no particular order.</summary>
    public IEnumerable<IsolationHolder> All => _all.Values;

    /// <summary>
    /// The members whose circuits may be closed to make room, because they opened automatically. The member that has
    /// been isolated longest comes first.
    /// </summary>
    public IEnumerable<IsolationHolder> Evictable => _evictable;

    /// <summary>Looks up a peer.</summary>
    public bool TryGet(string peer, out IsolationHolder holder) => _all.TryGetValue(peer, out holder);

    /// <summary>Adds or replaces a peer. The weight of an existing peer must not change.</summary>
    public IsolatedPeers Set(IsolationHolder holder, long weight)
    {
        var others = Remove(holder.Peer, weight);
        return new(
            others._all.Add(holder.Peer, holder),
            holder.IsAutomatic && weight > 0 ? others._evictable.Add(holder) : others._evictable,
            others.Weight + weight);
    }

    /// <summary>Removes a peer, if present. Pass the same weight with which the peer was added.</summary>
    public IsolatedPeers Remove(string peer, long weight) =>
        TryGet(peer, out var held) ? new(_all.Remove(peer), _evictable.Remove(held), Weight - weight) : this;

    private static int OldestFirst(IsolationHolder a, IsolationHolder b) =>
        a.HeldSince == b.HeldSince ? string.CompareOrdinal(a.Peer, b.Peer) : a.HeldSince.CompareTo(b.HeldSince);
}
