using CretoAkka.Core.Quorums;

namespace CretoAkka.Hosting;

/// <summary>
/// Options for the membership, and for how many members this node may cut off. A peer is cut off while its circuit is
/// open or half-open. Section <c>creto.quorum</c>.
/// </summary>
public sealed class QuorumOptions
{
    /// <summary>
    /// What a faulty member may do: anything (Byzantine, the default) or only stop (Crash). Key <c>fault-model</c>.
    /// </summary>
    public FaultModel? FaultModel { get; set; }

    /// <summary>
    /// The total weight of the members that this node may cut off at once. Default: the faulty weight that the protocol
    /// tolerates, written <c>auto</c> in HOCON. A larger value is capped so that the remaining members form a quorum;
    /// only an operator can override that cap. Key <c>max-open</c>.
    /// </summary>
    public long? MaxOpen { get; set; }

    /// <summary>
    /// When the isolation budget is full, a failing peer can take the slot of a peer that is cut off. To do so, its
    /// average failure rate must exceed that of the cut-off peer by this margin. Key <c>margin</c>.
    /// </summary>
    public double? Margin { get; set; }

    /// <summary>
    /// How long members must be silent before this node suspects that it is cut off itself. The suspicion arises only
    /// if the members that still answer cannot form a quorum. Key <c>local-isolation-window</c>.
    /// </summary>
    public TimeSpan? LocalIsolationWindow { get; set; }

    /// <summary>
    /// How long the failure record of a removed peer is kept, so that a peer cannot clear its record by leaving and
    /// rejoining. Key <c>retain-record</c>.
    /// </summary>
    public TimeSpan? RetainRecord { get; set; }

    /// <summary>
    /// How many non-members may be added as peers on first use, if members are declared. Key <c>max-unknown-peers</c>.
    /// </summary>
    public int? MaxUnknownPeers { get; set; }

    /// <summary>
    /// Whether this node may be missing from <c>Members</c>. It is then a learner, which has no vote. Key
    /// <c>learner</c>.
    /// </summary>
    public bool? Learner { get; set; }

    /// <summary>
    /// The version number of the membership in <c>Members</c>, at least 0. A later membership has a higher number. Key
    /// <c>epoch</c>.
    /// </summary>
    public long? Epoch { get; set; }

    /// <summary>
    /// The members by name, this node included, each with its weight of at least 1. If empty, no membership is
    /// declared. Section <c>members</c>.
    /// </summary>
    public IDictionary<string, long> Members { get; } = new Dictionary<string, long>(StringComparer.Ordinal);
}
