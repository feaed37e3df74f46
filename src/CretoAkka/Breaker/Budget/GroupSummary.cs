using CretoAkka.Core.Quorums;
using static System.FormattableString;

namespace CretoAkka.Budget;

/// <summary>What the log, the health check and the live page say about the groups of a node. Immutable.</summary>
/// <param name="Counts">The number of groups in each state.</param>
/// <param name="Missing">The members of any group that are not reached, sorted by name.</param>
/// <param name="MissingFromLost">Those of them that belong to a group without a quorum.</param>
internal sealed record GroupSummary(
    IReadOnlyDictionary<GroupState, int> Counts, IReadOnlyList<PeerId> Missing, IReadOnlyList<PeerId> MissingFromLost)
{
    /// <summary>The names of the few groups that are furthest from a quorum.</summary>
    public required IReadOnlyList<string> WorstLost { get; init; }

    /// <summary>The names of the few groups that are closest to losing their quorum.</summary>
    public required IReadOnlyList<string> WorstAtRisk { get; init; }

    public int Total => Counts.Values.Sum();

    public int Lost => Counts[GroupState.Lost];

    public int AtRisk => Counts[GroupState.AtRisk];

    /// <summary>Whether the node can do any work.</summary>
    public bool HasAnyQuorum => Lost < Total;

    /// <summary>A phrase such as "a, b and 3 more".</summary>
    public string LostNames => Printable.List(WorstLost, Lost);

    /// <inheritdoc cref="LostNames"/>
    public string AtRiskNames => Printable.List(WorstAtRisk, AtRisk);

    /// <summary>A phrase such as "2 of 20 groups".</summary>
    public string OfAll(int count) => Invariant($"{count} of {Total} {(Total == 1 ? "group" : "groups")}");
}
