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
        return missing.Count == 0
            ? phrase
            : $"{phrase}; {List(missing)} {(missing.Count == 1 ? "is" : "are")} missing";
    }

    /// <summary>Returns "members", or "votes" if the members have weights.</summary>
    public static string UnitOf(Membership members) =>
        members.Rule.Total == members.Weights.Count ? "members" : "votes";

    /// <summary>Returns "a", "a and b" or "a, b and c". Further peers are only counted.</summary>
    public static string List(IReadOnlyCollection<PeerId> peers)
    {
        var names = peers.Take(MaxNamed).Select(peer => Printable.Line(peer.Value)).ToList();
        if (peers.Count > MaxNamed)
            names.Add(Invariant($"{peers.Count - MaxNamed} more"));
        return names.Count == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";
    }
}
