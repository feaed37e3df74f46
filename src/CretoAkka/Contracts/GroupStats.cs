namespace CretoAkka.Quorums;

/// <summary>How this node reaches one group, as returned by <see cref="PeerCircuits.GetGroups"/>. Immutable.</summary>
/// <param name="Name">The name of the group.</param>
/// <param name="Missing">The members that this node does not reach, or that are no peers, sorted by name.</param>
/// <param name="Margin">The weight that this node reaches beyond the quorum. Negative if it reaches no quorum.</param>
public sealed record GroupStats(string Name, IReadOnlyList<PeerId> Missing, Int128 Margin)
{
    /// <summary>Whether this node reaches a quorum of the group.</summary>
    public bool IsQuorumReached => Margin >= 0;
}
