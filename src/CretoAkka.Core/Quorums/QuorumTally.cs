using System.Collections;

namespace CretoAkka.Core.Quorums;

/// <summary>
/// Counts the replies to one request by weight, and groups them by the key on which they must agree. Not thread-safe.
/// </summary>
/// <remarks>Members are numbered from 0. A member is open until it is counted or excluded, and that is final.</remarks>
internal sealed class QuorumTally
{
    private const int Open = -1;
    private const int Excluded = -2;

    private readonly long[] _weights;

    // For a counted member, the first member that had the same key. That member's entry stands for the group.
    private readonly int[] _groups;
    private readonly (object? Key, Int128 Weight)[] _totals;
    private Int128 _open;

    public QuorumTally(long[] weights, Int128 needed)
    {
        (_weights, Needed) = (weights, needed);
        _groups = new int[weights.Length];
        _totals = new (object?, Int128)[weights.Length];
        Array.Fill(_groups, Open);
        foreach (var weight in weights)
            _open += weight;
    }

    public Int128 Needed { get; }

    /// <summary>The first member of the heaviest group. Of equal groups, the one that got there first leads.</summary>
    public int? Leader { get; private set; }

    /// <summary>The weight of the heaviest group.</summary>
    public Int128 Agreed => Leader is { } leader ? _totals[leader].Weight : 0;

    public bool IsReached => Agreed >= Needed;

    /// <summary>Whether no group can reach the needed weight, whatever the open members reply.</summary>
    public bool IsImpossible => Agreed + _open < Needed;

    public long WeightOf(int member) => _weights[member];

    public bool IsOpen(int member) => _groups[member] == Open;

    /// <summary>Returns whether a member is counted in the heaviest group.</summary>
    public bool Agrees(int member) => _groups[member] == Leader;

    /// <summary>Counts the reply of an open member. If comparing the key throws, nothing changes.</summary>
    public void Count(int member, object? key)
    {
        if (!IsOpen(member))
            return;
        var group = GroupOf(key) ?? member;
        Close(member, group);
        _totals[group] = (key, _totals[group].Weight + _weights[member]);
        if (_totals[group].Weight > Agreed)
            Leader = group;
    }

    /// <summary>Records that an open member will not count.</summary>
    public void Exclude(int member)
    {
        if (IsOpen(member))
            Close(member, Excluded);
    }

    private void Close(int member, int group)
    {
        _groups[member] = group;
        _open -= _weights[member];
    }

    private int? GroupOf(object? key)
    {
        for (var first = 0; first < _groups.Length; first++)
        {
            if (_groups[first] == first
                && StructuralComparisons.StructuralEqualityComparer.Equals(_totals[first].Key, key))
                return first;
        }
        return null;
    }
}
