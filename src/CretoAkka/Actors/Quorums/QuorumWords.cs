using CretoAkka.Budget;
using CretoAkka.Core.Quorums;
using static System.FormattableString;

namespace CretoAkka.Quorums;

/// <summary>The phrases in which the log, the health check and the live page tell of the quorum.</summary>
internal static class QuorumWords
{
    /// <summary>The advice for a node that <see cref="QuorumWatch.SeemsCutOff"/>.</summary>
    public const string CutOff =
        "No other member answers this node, so it seems to be cut off. If they are running, check its network";

    private const int MaxNamed = 3;

    /// <summary>Returns a phrase such as "reaches 2 of 4 members, and needs 3; b and d are missing".</summary>
    public static string Describe(Membership members, Int128 reached, IReadOnlyCollection<PeerId> missing)
    {
        var count = Invariant($"reaches {reached} of {members.Rule.Total} {UnitOf(members)}");
        var phrase = members.IsLearner
            ? Invariant($"is not a member, and {count}, of which a quorum needs {members.Rule.Quorum}")
            : Invariant($"{count}, and needs {members.Rule.Quorum}");
        return phrase + Name(missing, "missing");
    }

    /// <summary>Returns a phrase such as "reaches a quorum in 18 of 20 groups".</summary>
    public static string Describe(GroupSummary groups) =>
        $"reaches a quorum in {groups.OfAll(groups.Total - groups.Lost)}";

    /// <summary>Returns a clause such as "; b and d are missing". Further peers are only counted.</summary>
    public static string Name(IReadOnlyCollection<PeerId> peers, string state) => peers.Count == 0
        ? ""
        : $"; {Printable.List(peers.Take(MaxNamed).Select(peer => peer.Value), peers.Count)} "
            + $"{(peers.Count == 1 ? "is" : "are")} {state}";

    /// <summary>Returns "members", or "votes" if the members have weights.</summary>
    public static string UnitOf(Membership members) =>
        members.Rule.Total == members.Weights.Count ? "members" : "votes";
}
