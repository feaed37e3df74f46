using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>The membership and the isolation budget, as JSON. The values are weights.</summary>
internal sealed class QuorumJson(PeerId self, QuorumStats stats, Membership members, string? alert, string runbook)
{
    /// <summary>The version number of the membership. A later membership has a higher number.</summary>
    public long Epoch => members.Epoch;

    /// <summary>The weight of all members, n.</summary>
    public long Total => Whole(members.Rule.Total);

    /// <summary>The weight of faulty members that the protocol tolerates, f.</summary>
    public long Faulty => Whole(members.Rule.Faulty);

    /// <summary>The weight of a quorum, Q.</summary>
    public long Quorum => Whole(members.Rule.Quorum);

    /// <summary>The total weight of this node and the members that it can reach.</summary>
    public long Reached => Whole(stats.Reached);

    /// <summary>The total weight of the members that this node has cut off.</summary>
    public long Cut => Whole(stats.Used);

    /// <summary>The isolation budget: the total weight that may be cut off at once.</summary>
    public long Limit => Whole(stats.Limit);

    /// <summary>The unused part of the isolation budget. Negative if an operator overrode the limit.</summary>
    public long Margin => Whole(stats.Margin);

    /// <summary>Whether this node itself seems to be isolated.</summary>
    public bool LocalIsolation => stats.IsLocalIsolationSuspected;

    /// <summary>How often a circuit was not allowed to open.</summary>
    public long Refusals => stats.Refusals;

    /// <summary>How often a circuit had to close, to give its slot in the budget to a peer that fails more.</summary>
    public long Evictions => stats.Evictions;

    /// <summary>The weight of this node, or 0 if it is no member.</summary>
    public long Weight => members.WeightOf(self.Value);

    /// <summary>The alert that applies, <c>QuorumLost</c> or <c>QuorumAtRisk</c>, or null.</summary>
    public string? Alert => alert;

    /// <summary>The link to the alert's section of the runbook, or null if no alert applies.</summary>
    public string? Runbook => alert is null ? null : Alerts.Link(runbook, alert);

    /// <summary>Returns the alert that applies to the declared members, or null.</summary>
    /// <param name="stats">The state of the membership.</param>
    /// <param name="isAnySuspected">Whether any peer fails while the isolation budget keeps its circuit closed.</param>
    public static string? AlertOf(QuorumStats stats, bool isAnySuspected)
    {
        var rule = stats.Membership?.Rule;
        var isAtRisk = stats.IsLocalIsolationSuspected || (stats.Margin <= 0 && (stats.Used > 0 || isAnySuspected))
            || (stats.Reached < rule?.Total && stats.Reached - stats.Heaviest < rule?.Quorum);
        return stats.Reached < rule?.Quorum ? Alerts.QuorumLost : isAtRisk ? Alerts.QuorumAtRisk : null;
    }

    private static long Whole(Int128? weight) => long.CreateSaturating(weight ?? 0);
}
