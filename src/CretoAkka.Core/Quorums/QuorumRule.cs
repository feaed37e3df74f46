namespace CretoAkka.Core.Quorums;

/// <summary>The weight of a quorum, and the weight that may be faulty. All weights include this node.</summary>
/// <param name="Total">n: the weight of all members. At least 1.</param>
/// <param name="Faulty">f: the weight that may be faulty.</param>
/// <param name="Quorum">Q: the weight of a quorum. Any two quorums have a correct member in common.</param>
/// <remarks>
/// Byzantine faults: f = (n - 1) / 3, Q = ceil((n + f + 1) / 2). This is the rule of Castro and Liskov (OSDI 1999),
/// extended to an n that is not 3f + 1. Crash faults: f = (n - 1) / 2, Q = n / 2 + 1. Divisions round down. Q is never
/// more than n - f.
/// </remarks>
public readonly record struct QuorumRule(Int128 Total, Int128 Faulty, Int128 Quorum)
{
    /// <summary>Calculates the rule for a membership.</summary>
    /// <param name="model">The kind of faults that the protocol tolerates.</param>
    /// <param name="total">The weight of all members.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="total"/> is less than 1.</exception>
    public static QuorumRule Of(FaultModel model, Int128 total)
    {
        if (total < 1)
            throw new ArgumentOutOfRangeException(nameof(total), total, "The total weight must be at least 1.");
        if (model == FaultModel.Crash)
            return new(total, (total - 1) / 2, total / 2 + 1);

        var faulty = (total - 1) / 3;
        return new(total, faulty, (total + faulty + 2) / 2);
    }
}

/// <summary>The kind of faults that a protocol tolerates.</summary>
public enum FaultModel
{
    /// <summary>A faulty member may do anything, for example send false or contradictory messages.</summary>
    Byzantine,

    /// <summary>A faulty member stops, but never sends false messages.</summary>
    Crash,
}
