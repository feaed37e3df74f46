using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>How <see cref="PeerCircuits.AskQuorum"/> asks, and which replies count.</summary>
/// <remarks>
/// The functions run on the library's threads, so they must be thread-safe and must not block. If <see cref="Counts"/>
/// or <see cref="AgreeOn"/> throws, only that reply does not count.
/// </remarks>
/// <typeparam name="T">The type of the replies.</typeparam>
public sealed record AskQuorumOptions<T>
{
    /// <summary>
    /// The nodes to ask instead of the declared members, such as the replicas of a shard. This node answers only if it
    /// is listed. Each node counts once, with its declared weight or else with 1.
    /// </summary>
    public IReadOnlyCollection<PeerId>? Among { get; init; }

    /// <summary>
    /// A second set of nodes that must have its quorum too, such as the next replicas of a shard that moves. A node in
    /// both sets is asked once, and counts in both.
    /// </summary>
    public IReadOnlyCollection<PeerId>? AndAmong { get; init; }

    /// <summary>How long to wait, at most 24 days. The default is the setting <c>request-timeout</c>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Returns whether a reply counts, such as a granted vote. By default, every reply counts.</summary>
    public Func<T, bool>? Counts { get; init; }

    /// <summary>
    /// Returns a key that the counted replies must share, such as a digest. Arrays and tuples are compared by their
    /// items, and everything else by <c>Equals</c>.
    /// </summary>
    public Func<T, object?>? AgreeOn { get; init; }

    /// <summary>
    /// Returns the weight to wait for instead of the quorum, such as <c>rule => rule.Faulty + 1</c>. It is called for
    /// each set of nodes.
    /// </summary>
    public Func<QuorumRule, Int128>? Needed { get; init; }

    /// <summary>
    /// Whether to ask only as many of the fastest members as are needed, and others when one is late or does not count.
    /// Use it for reads, because some members never get the request.
    /// </summary>
    public bool Hedge { get; init; }
}
