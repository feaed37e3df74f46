using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>The state of a node, as JSON.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Instance">The instance name of these circuits. Empty for the unnamed instance.</param>
/// <param name="Instances">The names of all instances on the node, including this instance.</param>
/// <param name="Running">
/// Whether the node is up. If false, the instances, the quorum and the circuits are empty.
/// </param>
/// <param name="Time">The time of the reading, by the wall clock of the node.</param>
/// <param name="Quorum">The state of the membership, or null if no members are declared.</param>
/// <param name="Circuits">The state of each circuit, sorted by peer.</param>
internal sealed record NodeJson(
    string Node,
    string Instance,
    string[] Instances,
    bool Running,
    DateTimeOffset Time,
    QuorumJson? Quorum,
    CircuitJson[] Circuits)
{
    /// <summary>One sentence that says whom the node reaches and needs, and who is missing.</summary>
    public required string Headline { get; init; }

    /// <summary>The node's groups, or null if it has none. With groups, the declared members raise no alert.</summary>
    public GroupsJson? Groups { get; init; }

    /// <summary>Whether the node's own network is the likely cause of its missing quorum.</summary>
    public bool SeemsCutOff { get; init; }

    /// <summary>The sentence that explains <see cref="SeemsCutOff"/>, or null.</summary>
    public string? Advice => SeemsCutOff ? $"{QuorumWords.CutOff}." : null;

    /// <summary>
    /// Why the host is not ready, or null. Also null without a quorum, which already explains a failing check.
    /// </summary>
    public string? NotReady { get; init; }

    /// <summary>The location of the runbook for this node.</summary>
    public required string Runbook { get; init; }

    /// <summary>The path at which the page is mapped. The node serves a copy of the runbook below it.</summary>
    public required string Page { get; init; }
}

/// <summary>The membership and the isolation budget, as JSON. The values are weights.</summary>
/// <param name="Epoch">The version number of the membership. A later membership has a higher number.</param>
/// <param name="Total">The weight of all members, n.</param>
/// <param name="Faulty">The weight of faulty members that the protocol tolerates, f.</param>
/// <param name="Quorum">The weight of a quorum, Q.</param>
/// <param name="Reached">The total weight of this node and the members that it can reach.</param>
/// <param name="Cut">The total weight of the members that this node has cut off.</param>
/// <param name="Limit">The isolation budget: the total weight that may be cut off at once.</param>
/// <param name="Margin">The unused part of the isolation budget. Negative if an operator overrode the limit.</param>
/// <param name="LocalIsolation">Whether this node itself seems to be isolated.</param>
/// <param name="Refusals">How often a circuit was not allowed to open.</param>
/// <param name="Evictions">
/// How often a circuit had to close, to give its slot in the isolation budget to a peer that fails more.
/// </param>
internal sealed record QuorumJson(
    long Epoch,
    long Total,
    long Faulty,
    long Quorum,
    long Reached,
    long Cut,
    long Limit,
    long Margin,
    bool LocalIsolation,
    long Refusals,
    long Evictions)
{
    /// <summary>The weight of this node, or 0 if it is no member.</summary>
    public required long Weight { get; init; }

    /// <summary>The alert that applies, <c>QuorumLost</c> or <c>QuorumAtRisk</c>, or null.</summary>
    public required string? Alert { get; init; }

    /// <summary>The link to the alert's section of the runbook, or null if no alert applies.</summary>
    public required string? Runbook { get; init; }

    /// <summary>Converts the state of the membership. Returns null if no members are declared.</summary>
    /// <param name="self">The name of this node.</param>
    /// <param name="stats">The state of the membership.</param>
    /// <param name="isAnySuspected">
    /// Whether any peer is failing while the isolation budget keeps its circuit closed.
    /// </param>
    /// <param name="runbook">The URL or path of the runbook, used for the link to the alert's section.</param>
    public static QuorumJson? Of(PeerId self, QuorumStats stats, bool isAnySuspected, string runbook)
    {
        if (stats.Membership is not { } members)
            return null;
        var isAtRisk = stats.IsLocalIsolationSuspected || (stats.Margin <= 0 && (stats.Used > 0 || isAnySuspected))
            || (stats.Reached < members.Rule.Total && stats.Reached - stats.Heaviest < members.Rule.Quorum);
        var alert = stats.Reached < members.Rule.Quorum ? Alerts.QuorumLost : isAtRisk ? Alerts.QuorumAtRisk : null;
        return new QuorumJson(
            members.Epoch,
            Whole(members.Rule.Total),
            Whole(members.Rule.Faulty),
            Whole(members.Rule.Quorum),
            Whole(stats.Reached ?? 0),
            Whole(stats.Used),
            Whole(stats.Limit ?? 0),
            Whole(stats.Margin ?? 0),
            stats.IsLocalIsolationSuspected,
            stats.Refusals,
            stats.Evictions)
        {
            Weight = members.WeightOf(self.Value),
            Alert = alert,
            Runbook = alert is null ? null : Alerts.Link(runbook, alert),
        };
    }

    // A sum of weights may exceed the range of a 64-bit integer, so it is clamped.
    private static long Whole(Int128 weight) => (long)Int128.Clamp(weight, long.MinValue, long.MaxValue);
}
