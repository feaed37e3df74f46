using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Quorums;

namespace CretoAkka.Budget;

/// <summary>Judges the groups of <see cref="PeerCircuits.SetGroup"/> by the circuits of their members.</summary>
/// <remarks>
/// Thread-safe. Gates call this class under their own locks, so it reads only what a gate publishes without a lock.
/// </remarks>
internal sealed class GroupTable
{
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly ReplicaGroups _groups;
    private volatile bool _isEmpty = true;

    /// <summary>Creates a table without groups.</summary>
    /// <param name="self">The name of this node.</param>
    /// <param name="model">The fault model.</param>
    /// <param name="find">Finds a peer's gate.</param>
    /// <param name="declared">Returns the declared members, which give the weights.</param>
    public GroupTable(string self, FaultModel model, Func<string, CircuitGate?> find, Func<Membership?> declared) =>
        _groups = new(model, name =>
        {
            var gate = name == self ? null : find(name);
            var isReached = name == self || gate?.Reach == PeerReach.Reached;
            var weight = MemberNames.WeightOf(name, declared());
            return new(weight, isReached, isReached && gate is not { HasLatestCallFailed: true });
        });

    /// <summary>Whether there is no group. Takes no lock.</summary>
    public bool IsEmpty => _isEmpty;

    /// <inheritdoc cref="ReplicaGroups.Set"/>
    public void Set(string name, string[] members)
    {
        lock (_lock)
        {
            _groups.Set(name, members);
            _isEmpty = false;
        }
    }

    /// <inheritdoc cref="ReplicaGroups.Remove"/>
    public bool Remove(string name)
    {
        lock (_lock)
        {
            var existed = _groups.Remove(name);
            _isEmpty = _groups.Count == 0;
            return existed;
        }
    }

    /// <summary>Returns whether a peer is a member of any group.</summary>
    public bool Contains(string peer)
    {
        if (_isEmpty)
            return false;
        lock (_lock)
            return _groups.Contains(peer);
    }

    /// <inheritdoc cref="ReplicaGroups.Members"/>
    public List<string> Members() => Read(static groups => groups.Members.ToList());

    /// <inheritdoc cref="ReplicaGroups.Needs"/>
    public bool Needs(string peer) => Contains(peer) && Read(static (groups, peer) => groups.Needs(peer), peer);

    /// <inheritdoc cref="ReplicaGroups.LacksQuorumWithout"/>
    public bool LacksQuorumWithout(string peer, Func<string, bool> isCutOff) =>
        Read(groups => groups.LacksQuorumWithout(peer, isCutOff));

    /// <inheritdoc cref="PeerCircuits.GetGroups"/>
    public List<GroupStats> Stats() =>
    [
        .. Read(static groups => groups.All.ToList())
            .OrderBy(static group => group.Name, StringComparer.Ordinal)
            .Select(static group => new GroupStats(group.Name, SortedIds(group.Missing), group.Margin)),
    ];

    /// <summary>Counts the groups by their state. Returns null if there is no group.</summary>
    public Dictionary<GroupState, int>? Counts() => _isEmpty ? null : Read(CountsOf);

    /// <summary>Returns what an operator is told about the groups, or null if there is none.</summary>
    public GroupSummary? Summarize()
    {
        if (_isEmpty)
            return null;
        var (counts, missing, troubled) = Read(static groups => (
            CountsOf(groups),
            groups.Missing.ToList(),
            groups.CountOf(GroupState.Lost) + groups.CountOf(GroupState.AtRisk) == 0
                ? []
                : groups.All.Where(static group => group.State >= GroupState.AtRisk).ToList()));
        var lost = troubled.FindAll(static group => group.State == GroupState.Lost);
        return new(counts, SortedIds(missing), SortedIds(lost.SelectMany(static group => group.Missing).Distinct()))
        {
            WorstLost = Worst(lost),
            WorstAtRisk = Worst(troubled.Where(static group => group.State == GroupState.AtRisk)),
        };
    }

    private static Dictionary<GroupState, int> CountsOf(ReplicaGroups groups) =>
        Enum.GetValues<GroupState>().ToDictionary(state => state, groups.CountOf);

    private static List<PeerId> SortedIds(IEnumerable<string> names) =>
        [.. names.Order(StringComparer.Ordinal).Select(static name => (PeerId)name)];

    private static List<string> Worst(IEnumerable<GroupVerdict> groups) =>
    [
        .. groups.OrderBy(static group => group.Margin).ThenBy(static group => group.Name, StringComparer.Ordinal)
            .Take(MaxNamed).Select(static group => group.Name),
    ];

    private T Read<T>(Func<ReplicaGroups, T> read) => Read(static (groups, read) => read(groups), read);

    private T Read<TState, T>(Func<ReplicaGroups, TState, T> read, TState state)
    {
        lock (_lock)
        {
            _groups.Refresh();
            return read(_groups, state);
        }
    }
}
