using System.Collections.Immutable;

namespace CretoAkka.Core.Quorums;

/// <summary>The groups of a node that serves many shards, and which of them have a quorum. Not thread-safe.</summary>
/// <remarks>
/// Thousands of groups share a few members. So each group keeps its verdict, and each member counts the groups that
/// need it. <see cref="Refresh"/> reads only the members, and judges a group again only if one of them has changed.
/// </remarks>
/// <param name="model">The fault model of all groups.</param>
/// <param name="read">Returns the present status of a member.</param>
internal sealed class ReplicaGroups(FaultModel model, Func<string, MemberStatus> read)
{
    private readonly Dictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private readonly int[] _counts = new int[Enum.GetValues<GroupState>().Length];

    public int Count => _groups.Count;

    /// <summary>The verdicts on all groups, in no particular order.</summary>
    public IEnumerable<GroupVerdict> All => _groups.Values.Select(static group => group.Verdict);

    /// <summary>The members of any group.</summary>
    public IEnumerable<string> Members => _members.Keys;

    /// <summary>The members of any group that are not reached.</summary>
    public IEnumerable<string> Missing => _members.Keys.Where(name => !_members[name].Status.IsReached);

    public int CountOf(GroupState state) => _counts[(int)state];

    public bool Contains(string member) => _members.ContainsKey(member);

    /// <summary>Returns whether the members that answer are no quorum in one of a member's groups.</summary>
    public bool Needs(string member) => _members.GetValueOrDefault(member) is { NeededBy: > 0 };

    /// <summary>Adds a group, or replaces its members.</summary>
    /// <param name="name">The name of the group.</param>
    /// <param name="members">Its members, each once and in ordinal order.</param>
    public void Set(string name, string[] members)
    {
        Remove(name);
        var group = _groups[name] = new(name, Array.ConvertAll(members, MemberOf));
        foreach (var member in group.Members)
            member.Groups.Add(group);
        Judge(group);
    }

    /// <summary>Removes a group, and returns whether it existed.</summary>
    public bool Remove(string name)
    {
        if (!_groups.Remove(name, out var group))
            return false;
        Tally(group, -1);
        foreach (var member in group.Members)
        {
            member.Groups.Remove(group);
            if (member.Groups.Count == 0)
                _members.Remove(member.Name);
        }
        return true;
    }

    /// <summary>Reads the status of each member again. All other methods use the statuses of the last call.</summary>
    public void Refresh()
    {
        HashSet<Group>? changed = null;
        foreach (var member in _members.Values)
        {
            var before = member.Status;
            member.Status = read(member.Name);
            if (member.Status != before)
                (changed ??= []).UnionWith(member.Groups);
        }
        foreach (var group in changed ?? Enumerable.Empty<Group>())
        {
            Tally(group, -1);
            Judge(group);
        }
    }

    /// <summary>Returns whether one of a member's groups would have no quorum without that member.</summary>
    /// <param name="name">The member.</param>
    /// <param name="isCutOff">Returns whether another member is being cut off, although it is still reached.</param>
    public bool LacksQuorumWithout(string name, Func<string, bool> isCutOff)
    {
        var left = _members.Values
            .Where(other => other.Name != name && other.Status.IsReached && !isCutOff(other.Name)).ToHashSet();
        return _members.GetValueOrDefault(name)?.Groups.Any(group => MarginOf(group, left.Contains) < 0) is true;
    }

    private Member MemberOf(string name) =>
        _members.GetValueOrDefault(name) ?? (_members[name] = new(name) { Status = read(name) });

    private void Judge(Group group)
    {
        var (missing, heaviest) = (ImmutableArray<string>.Empty, 0L);
        foreach (var member in group.Members)
        {
            if (member.Status.IsReached)
                heaviest = Math.Max(heaviest, member.Status.Weight);
            else
                missing = missing.Add(member.Name);
        }
        var margin = MarginOf(group, static member => member.Status.IsReached);
        var state = margin < 0 ? GroupState.Lost
            : missing.IsEmpty ? GroupState.Whole
            : margin < heaviest ? GroupState.AtRisk
            : GroupState.Reduced;
        group.Verdict = new(group.Name, state, margin, missing);
        group.LacksAnswers = MarginOf(group, static member => member.Status.IsAnswering) < 0;
        Tally(group, 1);
    }

    private void Tally(Group group, int sign)
    {
        _counts[(int)group.Verdict.State] += sign;
        foreach (var member in group.Members)
            member.NeededBy += group.LacksAnswers ? sign : 0;
    }

    private Int128 MarginOf(Group group, Func<Member, bool> counts)
    {
        var (total, counted) = (Int128.Zero, Int128.Zero);
        foreach (var member in group.Members)
        {
            total += member.Status.Weight;
            counted += counts(member) ? member.Status.Weight : 0;
        }
        return counted - QuorumRule.Of(model, total).Quorum;
    }

    private sealed class Member(string name)
    {
        public string Name => name;

        public HashSet<Group> Groups { get; } = [];

        public MemberStatus Status { get; set; }

        public int NeededBy { get; set; }
    }

    private sealed class Group(string name, Member[] members)
    {
        public string Name => name;

        public Member[] Members => members;

        public GroupVerdict Verdict { get; set; }

        public bool LacksAnswers { get; set; }
    }
}

/// <summary>What a node knows about a member of its groups.</summary>
/// <param name="Weight">The weight of the member in each of its groups.</param>
/// <param name="IsReached">Whether the node reaches the member.</param>
/// <param name="IsAnswering">Whether the node reaches the member, and its latest call to it has not failed.</param>
internal readonly record struct MemberStatus(long Weight, bool IsReached, bool IsAnswering);

/// <summary>How a node reaches one group.</summary>
/// <param name="Name">The name of the group.</param>
/// <param name="State">The state of the group.</param>
/// <param name="Margin">The reached weight beyond the quorum. Negative without a quorum.</param>
/// <param name="Missing">The members that are not reached, in ordinal order.</param>
internal readonly record struct GroupVerdict(
    string Name, GroupState State, Int128 Margin, ImmutableArray<string> Missing);

/// <summary>The states of a group, from the best to the worst.</summary>
internal enum GroupState
{
    /// <summary>No member is missing.</summary>
    Whole,

    /// <summary>A member is missing, but the quorum would survive another failure.</summary>
    Reduced,

    /// <summary>A member is missing, and another failure can take the quorum.</summary>
    AtRisk,

    /// <summary>The reached members are no quorum.</summary>
    Lost,
}
