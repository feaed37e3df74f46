using System.Collections.Immutable;
using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// Tells a sender which messages have arrived: all numbers up to <see cref="Highest"/>, except the
/// <see cref="Missing"/> ones.
/// </summary>
/// <param name="Nonce">
/// The secret number that the sender chose for this session. It proves that the message comes from a receiver of the
/// session.
/// </param>
/// <param name="Incarnation">Identifies the receiver's process. A restarted process has another one.</param>
/// <param name="Marker">The highest marker that arrived; 0 if none did.</param>
/// <param name="Highest">The highest sequence number that this acknowledgement covers; 0 if there is none.</param>
/// <param name="Missing">The covered numbers that did not arrive, in ascending order.</param>
/// <param name="Undeliverable">The covered numbers that arrived but had no target, in ascending order.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Acknowledgement(
    ulong Nonce,
    long Incarnation,
    long Marker,
    long Highest,
    ImmutableArray<NumberRange> Missing,
    ImmutableArray<NumberRange> Undeliverable)
{
    /// <summary>The covered numbers that did not arrive, in ascending order.</summary>
    public ImmutableArray<NumberRange> Missing { get => field.IsDefault ? [] : field; init; } = Missing;

    /// <summary>The covered numbers that arrived but had no target, in ascending order.</summary>
    public ImmutableArray<NumberRange> Undeliverable { get => field.IsDefault ? [] : field; init; } = Undeliverable;

    /// <summary>
    /// Those of the <see cref="Undeliverable"/> numbers whose messages could not be read, in ascending order. Empty if
    /// the receiver runs an older version, which does not report them.
    /// </summary>
    public ImmutableArray<NumberRange> Unreadable { get => field.IsDefault ? [] : field; init; }

    /// <summary>From wire version 4 on, these reports take the place of <see cref="Highest"/> and the ranges.</summary>
    internal ImmutableArray<StreamReport> Streams { get => field.IsDefault ? [] : field; init; }

    /// <summary>From wire version 4 on, the weight of the frames that had arrived with <see cref="Marker"/>.</summary>
    internal long Arrived { get; init; }

    /// <summary>From wire version 4 on, whether the target keeps up.</summary>
    internal MailboxState Mailbox { get; init; }

    /// <summary>Returns whether the content is valid. Checks no more ranges than the policy allows.</summary>
    internal bool IsWellFormed(SessionPolicy policy) =>
        Marker >= 0
        && Highest >= 0
        && Missing.Length <= policy.MaxMissingRanges
        && Undeliverable.Length <= policy.MaxMissingRanges
        && Unreadable.Length <= policy.MaxMissingRanges
        && NumberRange.AreOrdered(Missing, Highest)
        && NumberRange.AreOrdered(Undeliverable, Highest)
        && NumberRange.AreOrdered(Unreadable, Highest);

    /// <summary>Returns whether a list of ranges may have been truncated.</summary>
    internal bool MayBeCutShort(SessionPolicy policy) =>
        Missing.Length >= policy.MaxMissingRanges || Undeliverable.Length >= policy.MaxMissingRanges;

    /// <summary>
    /// Returns whether more than the allowed share is missing between the first missing number and the highest one.
    /// </summary>
    internal bool ShowsLoss(SessionPolicy policy)
    {
        if (Missing.IsEmpty)
            return false;
        var missing = 0L;
        foreach (var range in Missing)
            missing += range.Count;
        return policy.IsLoss(missing, Highest - Missing[0].First + 1);
    }
}

/// <summary>The sequence numbers from <paramref name="First"/> to <paramref name="Last"/>, including both.</summary>
/// <param name="First">The lowest number.</param>
/// <param name="Last">The highest number.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct NumberRange(long First, long Last)
{
    /// <summary>The number of sequence numbers in the range.</summary>
    public long Count => Last - First + 1;

    /// <summary>
    /// Returns whether the ranges are valid, ascending and without overlap, and lie between 1 and the highest number.
    /// </summary>
    internal static bool AreOrdered(ImmutableArray<NumberRange> ranges, long highest)
    {
        var before = 0L;
        foreach (var range in ranges)
        {
            if (range.First <= before || range.Last < range.First)
                return false;
            before = range.Last;
        }
        return before <= highest;
    }
}

/// <summary>Checks whether ascending numbers are in ordered ranges. Each range is visited once.</summary>
internal struct RangeCursor(ImmutableArray<NumberRange> ranges)
{
    private int _at;

    /// <summary>Returns whether a number is in a range. The number must not be lower than in the last call.</summary>
    public bool Covers(long number)
    {
        while (_at < ranges.Length && ranges[_at].Last < number)
            _at++;
        return _at < ranges.Length && ranges[_at].First <= number;
    }
}
