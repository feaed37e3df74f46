using System.Collections.Frozen;

namespace CretoAkka.Core.Quorums;

/// <summary>The members that take part in the protocol during one epoch, with their weights. Immutable.</summary>
public sealed class Membership
{
    private static readonly TimeSpan TurnSpacing = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxTurnDelay = TimeSpan.FromMilliseconds(1500);

    private readonly FrozenDictionary<string, long> _weights;

    /// <summary>Creates the membership of an epoch.</summary>
    /// <param name="epoch">The number of the epoch. It grows from one membership to the next.</param>
    /// <param name="self">The name of this node. It must be one of the members.</param>
    /// <param name="weights">The weight of each member, including this node. Each is at least 1.</param>
    /// <param name="model">What faulty members may do.</param>
    /// <exception cref="ArgumentException">A weight is less than 1, or this node is not one of the members.</exception>
    public Membership(long epoch, string self, IReadOnlyDictionary<string, long> weights, FaultModel model)
        : this(epoch, self, weights, model, StringComparer.Ordinal)
    {
    }

    // Takes a comparer of names, so that a test can count the lookups.
    internal Membership(
        long epoch, string self, IReadOnlyDictionary<string, long> weights, FaultModel model,
        IEqualityComparer<string> names)
    {
        if (!weights.ContainsKey(self))
            throw new ArgumentException($"This node, '{self}', is not among the members.", nameof(weights));
        var total = Int128.Zero;
        foreach (var (member, weight) in weights)
        {
            if (weight < 1)
                throw new ArgumentException($"The weight of member '{member}' must be at least 1.", nameof(weights));
            total += weight;
        }
        (Epoch, Self, Model, Rule) = (epoch, self, model, QuorumRule.Of(model, total));
        _weights = weights.ToFrozenDictionary(names);
    }

    /// <summary>The number of the epoch. A later membership has a higher one.</summary>
    public long Epoch { get; }

    /// <summary>The name of this node.</summary>
    public string Self { get; }

    /// <summary>What faulty members may do.</summary>
    public FaultModel Model { get; }

    /// <summary>The weight of a quorum, and the weight that may be faulty.</summary>
    public QuorumRule Rule { get; }

    /// <summary>
    /// The weight of members whose reports must agree before this node believes them. Byzantine faults: more than f, so
    /// that one reporter is correct. Crash faults: no member lies, so the reporters and this node need only weigh a
    /// quorum.
    /// </summary>
    internal Int128 EnoughReports => Model == FaultModel.Byzantine
        ? Rule.Faulty + 1
        : Int128.Max(1, Rule.Quorum - WeightOf(Self));

    /// <summary>The weight of each member, including this node. The order is not defined.</summary>
    public IReadOnlyDictionary<string, long> Weights => _weights;

    /// <summary>Returns the weight of a member.</summary>
    /// <param name="peer">The name of the member.</param>
    /// <returns>0 if there is no such member.</returns>
    public long WeightOf(string peer) => _weights.GetValueOrDefault(peer);

    /// <summary>
    /// Returns how long this node delays its ping when all members want to ping the same peer at once.
    /// </summary>
    /// <remarks>
    /// The members take their turns in the order of their names, beginning after the peer. So each member calculates a
    /// different turn without coordination, and no member is first for every peer. The turns are 50 ms apart, or less,
    /// so that the last one comes after at most 1.5 s. The first member waits too, because an answer in transit may
    /// make its ping unnecessary.
    /// </remarks>
    /// <param name="peer">The name of the peer.</param>
    /// <returns>Zero if the peer is not a member.</returns>
    public TimeSpan TurnOf(string peer)
    {
        if (!_weights.ContainsKey(peer) || peer == Self)
            return TimeSpan.Zero;
        var turn = 1;
        foreach (var member in _weights.Keys)
        {
            if (IsBetween(peer, member, Self))
                turn++;
        }
        var apart = MaxTurnDelay / (_weights.Count - 1);
        return turn * (apart < TurnSpacing ? apart : TurnSpacing);
    }

    // Whether a name lies between two others in circular order, in which the first name follows the last.
    private static bool IsBetween(string from, string name, string to) => IsBefore(from, to)
        ? IsBefore(from, name) && IsBefore(name, to)
        : IsBefore(from, name) || IsBefore(name, to);

    private static bool IsBefore(string a, string b) => string.CompareOrdinal(a, b) < 0;
}
