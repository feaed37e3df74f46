using System.Collections.Immutable;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Groups;

/// <summary>The members of a replica group, and its quorum size. Immutable.</summary>
public sealed class ReplicaGroup
{
    /// <summary>The minimum group size. A smaller group tolerates no fault.</summary>
    public const int Least = 4;

    /// <summary>A group of <see cref="Least"/> to <see cref="MessageLimits.Replicas"/> replicas.</summary>
    /// <param name="replicas">Distinct names, in the order in which the replicas become primary.</param>
    /// <exception cref="ArgumentException">There are too few or too many names, or a duplicate.</exception>
    public ReplicaGroup(IEnumerable<string> replicas)
    {
        Replicas = [.. replicas];
        if (Replicas.Length is < Least or > MessageLimits.Replicas)
            throw new ArgumentException(
                $"a group has {Least} to {MessageLimits.Replicas} replicas, not {Replicas.Length}", nameof(replicas));
        if (Replicas.Distinct(StringComparer.Ordinal).Count() != Replicas.Length)
            throw new ArgumentException("two replicas have the same name", nameof(replicas));
    }

    /// <summary>The names, in order.</summary>
    public ImmutableArray<string> Replicas { get; }

    /// <summary>n: how many replicas there are.</summary>
    public int Size => Replicas.Length;

    /// <summary>f: the maximum number of faulty replicas.</summary>
    public int MaxFaulty => (Size - 1) / 3;

    /// <summary>
    /// Q = ceil((n + f + 1) / 2). Any two quorums share a correct replica, and the correct replicas alone can form a
    /// quorum.
    /// </summary>
    public int Quorum => (Size + MaxFaulty + 2) / 2;

    /// <summary>The primary of a view: v mod n.</summary>
    public string PrimaryOf(long view) => Replicas[(int)(view % Size)];

    /// <summary>The index of a replica in the group, or -1 if it is not a member.</summary>
    public int IndexOf(string replica) => Replicas.IndexOf(replica, 0, Size, StringComparer.Ordinal);
}
