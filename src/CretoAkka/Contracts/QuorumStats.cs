using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>
/// The state of the membership and of the isolation budget, as this node sees it. A peer is cut off while its circuit
/// is not closed. Get it from <see cref="PeerCircuits.GetQuorum"/>. Immutable.
/// </summary>
/// <param name="Membership">
/// The members; null: none are declared, and nothing limits how many peers are cut off.
/// </param>
/// <param name="Used">The weight that is cut off.</param>
/// <param name="Limit">The weight that may be cut off; null: no limit.</param>
/// <param name="Holders">The peers that are cut off.</param>
/// <param name="Suspected">The peers that would be cut off if the limit allowed it.</param>
/// <param name="Charged">The peers that are proven faulty.</param>
/// <param name="IsLocalIsolationSuspected">Whether this node itself seems to be isolated.</param>
/// <param name="Refusals">How often a peer was not cut off because of the limit.</param>
/// <param name="Evictions">
/// How often the circuit of a peer had to close, to make room for a worse peer or to fit a smaller membership.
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
    /// The weight that may still be cut off; null: no limit. Negative after
    /// <see cref="QuorumProtocol.BudgetExceeded"/>.
    /// </summary>
    public Int128? Margin => Limit - Used;

    /// <summary>
    /// The weight of the members that this node reaches, itself included; null: no members are declared. If it is less
    /// than <see cref="QuorumRule.Quorum"/>, the protocol stops. See <see cref="PeerReach"/>.
    /// </summary>
    public Int128? Reached { get; init; }

    /// <summary>The members that this node does not reach, sorted by name.</summary>
    public IReadOnlyList<PeerId> Missing { get; init; } = [];

    /// <summary>Whether this node reaches a quorum. Also true if no members are declared.</summary>
    public bool IsQuorumReached => Membership is null || Reached >= Membership.Rule.Quorum;
}
