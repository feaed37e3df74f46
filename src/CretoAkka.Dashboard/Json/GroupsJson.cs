using CretoAkka.Budget;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Dashboard.Json;

/// <summary>The number of a node's groups in each state, as JSON.</summary>
/// <param name="Total">All groups.</param>
/// <param name="Whole">The groups in which no member is missing.</param>
/// <param name="Reduced">The groups that miss a member, and would survive another failure.</param>
/// <param name="AtRisk">The groups that miss a member, and that another failure can cost their quorum.</param>
/// <param name="Lost">The groups in which the node reaches no quorum.</param>
/// <param name="Worst">Sentences that name the worst few groups, and count the rest. Empty if all are safe.</param>
internal sealed record GroupsJson(int Total, int Whole, int Reduced, int AtRisk, int Lost, string Worst)
{
    /// <summary>The alert that applies, <c>QuorumLost</c> or <c>QuorumAtRisk</c>, or null.</summary>
    public string? Alert => Lost > 0 ? Alerts.QuorumLost : AtRisk > 0 ? Alerts.QuorumAtRisk : null;

    public static GroupsJson? Of(GroupSummary? groups) => groups is null ? null : new(
        groups.Total,
        groups.Counts[GroupState.Whole],
        groups.Counts[GroupState.Reduced],
        groups.AtRisk,
        groups.Lost,
        ((groups.Lost > 0 ? $"No quorum: {groups.LostNames}. " : "")
            + (groups.AtRisk > 0 ? $"At risk: {groups.AtRiskNames}." : "")).TrimEnd());
}
