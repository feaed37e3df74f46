using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>
/// The state of the membership and of the isolation budget, as returned by <see cref="PeerCircuits.GetQuorum"/>. A peer
/// is "cut off" while its circuit is not closed. Immutable.
/// </summary>
/// <param name="Membership">
/// The members. Null if no members are declared; then any number of peers may be cut off.
/// </param>
/// <param name="Used">The total weight of the members that are cut off.</param>
/// <param name="Limit">The maximum weight that may be cut off. Null if there is no limit.</param>
/// <param name="Holders">The peers that are cut off.</param>
/// <param name="Suspected">The peers that would be cut off if the isolation budget allowed it.</param>
/// <param name="Charged">The peers that are proven faulty.</param>
/// <param name="IsLocalIsolationSuspected">Whether this node itself seems to be isolated.</param>
/// <param name="Refusals">How often a peer was not cut off because the isolation budget did not allow it.</param>
/// <param name="Evictions">
/// How often an open circuit had to close, to free its slot for a less healthy peer or to fit the limit of a smaller
/// membership.
/// </param>
public sealed record QuorumStats(
    Membership? Membership,
    Int128 Used,
    Int128? Limit,
    IReadOnlyList<IsolationHolder> Holders,
    IReadOnlyList<PeerId> Suspected,
    IReadOnlyList<PeerId> Charged,
    bool IsLocalIsolationSuspected,
    long Refusals,
    long Evictions)
{
    /// <summary>
    /// The weight that may still be cut off. Null if there is no limit. Negative if more is cut off than the limit
    /// allows: see <see cref="QuorumProtocol.BudgetExceeded"/>.
    /// </summary>
    public Int128? Margin => Limit - Used;

    /// <summary>
    /// The total weight of this node and the members that it reaches (see <see cref="PeerReach"/>). Null if no members
    /// are declared. Below <see cref="QuorumRule.Quorum"/>, the protocol cannot make progress.
    /// </summary>
    public Int128? Reached { get; init; }

    /// <summary>The members that this node does not reach, sorted by name.</summary>
    public IReadOnlyList<PeerId> Missing { get; init; } = [];

    /// <summary>Whether this node reaches a quorum. Also true if no members are declared.</summary>
    public bool IsQuorumReached => Membership is null || Reached >= Membership.Rule.Quorum;

    /// <summary>The most weight that one more failure can take away. Null if no members are declared.</summary>
    internal long? Heaviest => Membership?.Weights.ExceptBy(Missing.Select(peer => peer.Value), member => member.Key)
        .Select(member => member.Value).DefaultIfEmpty().Max();

    /// <summary>Returns the total weight of the members among some peers.</summary>
    internal Int128 WeightOf(IEnumerable<PeerId> peers) =>
        peers.Aggregate(Int128.Zero, (sum, peer) => sum + (Membership?.WeightOf(peer.Value) ?? 0));
}
