using CretoAkka.Core.Quorums;

namespace CretoAkka;

/// <summary>Reads the members that a call or a group lists.</summary>
internal static class MemberNames
{
    /// <summary>Returns each name once, in ordinal order.</summary>
    /// <exception cref="ArgumentException">There is no name, or one is empty.</exception>
    public static string[] Of(IEnumerable<PeerId> members, string what, string parameter) =>
        members.Select(member => member.Value).Distinct().Order(StringComparer.Ordinal).ToArray()
            is [not "", ..] names
            ? names
            : throw new ArgumentException($"{what} must name at least one node, and no name may be empty.", parameter);

    /// <summary>Returns the declared weight of a listed member, or 1 if it has none.</summary>
    public static long WeightOf(string member, Membership? declared) => Math.Max(1, declared?.WeightOf(member) ?? 0);
}
