using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Metrics;

/// <summary>A snapshot of the metrics that belong to the node, not to a single peer. Immutable.</summary>
internal sealed record NodeFacts
{
    /// <summary>The membership, and which members are isolated.</summary>
    public required QuorumStats Quorum { get; init; }

    /// <summary>The number of peers by the state of their circuit.</summary>
    public Counts<CircuitState> Peers { get; init; }

    /// <summary>
    /// The number of messages from other nodes that failed authentication and were dropped, summed over all senders.
    /// </summary>
    public long Unauthenticated { get; init; }

    /// <summary>
    /// Statistics of the messages that are held until any peer can answer or relay them: see
    /// <see cref="PeerCircuits.GetHeldMessages"/>.
    /// </summary>
    public MessageStats Held { get; init; } = MessageStats.Nothing;

    /// <summary>
    /// The number of messages that this node refused to send because they were addressed to an unknown peer and no more
    /// peers could be added.
    /// </summary>
    public long Strangers { get; init; }

    /// <summary>The number of calls of <see cref="PeerCircuits.AskQuorum"/> that have ended, by outcome.</summary>
    public Counts<QuorumOutcome> QuorumAsks { get; init; }

    /// <summary>The number of groups in each state. Null if the node has no group.</summary>
    internal IReadOnlyDictionary<GroupState, int>? Groups { get; init; }

    internal bool HasQuorumInAnyGroup => Groups is not null && Groups[GroupState.Lost] < Groups.Values.Sum();

    /// <summary>
    /// The total weight of the suspected members. A suspected member is failing, but is not isolated because the
    /// isolation budget does not allow it.
    /// </summary>
    public Int128 Suspected => Quorum.WeightOf(Quorum.Suspected);

    /// <summary>The weight of the members that are proven faulty.</summary>
    public Int128 Charged => Quorum.WeightOf(Quorum.Charged);
}
