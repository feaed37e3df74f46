using System.Collections.Immutable;
using System.ComponentModel;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// Tells a sender which messages have arrived: all numbers up to <see cref="Highest"/>, except the
/// <see cref="Missing"/> ones.
/// </summary>
/// <param name="Nonce">
/// The secret number that the sender chose for this session. It proves that the acknowledgement comes from a node that
/// has received this session's messages.
/// </param>
/// <param name="Incarnation">Identifies the receiver's process. The value changes when the process restarts.</param>
/// <param name="Marker">The highest marker that arrived, or 0 if no marker has arrived.</param>
/// <param name="Highest">
/// The highest sequence number that this acknowledgement covers, or 0 if it covers no message.
/// </param>
/// <param name="Missing">The sequence numbers up to <c>Highest</c> that did not arrive, in ascending order.</param>
/// <param name="Undeliverable">
/// The sequence numbers up to <c>Highest</c> whose messages arrived but had no target or could not be read, in
/// ascending order.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Acknowledgement(
    ulong Nonce,
    long Incarnation,
    long Marker,
    long Highest,
    ImmutableArray<NumberRange> Missing,
    ImmutableArray<NumberRange> Undeliverable)
{
    /// <summary>The sequence numbers up to <c>Highest</c> that did not arrive, in ascending order.</summary>
    public ImmutableArray<NumberRange> Missing { get => field.IsDefault ? [] : field; init; } = Missing;

    /// <summary>
    /// The sequence numbers up to <c>Highest</c> whose messages arrived but had no target or could not be read, in
    /// ascending order.
    /// </summary>
    public ImmutableArray<NumberRange> Undeliverable { get => field.IsDefault ? [] : field; init; } = Undeliverable;

    /// <summary>
    /// The subset of <see cref="Undeliverable"/> whose messages could not be read, in ascending order. Empty if the
    /// receiver runs an older version that does not report unreadable messages.
    /// </summary>
    public ImmutableArray<NumberRange> Unreadable { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// One report for each stream. From wire version 4 on, these reports replace <see cref="Highest"/> and the ranges.
    /// </summary>
    internal ImmutableArray<StreamReport> Streams { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// The sum of <see cref="StreamPosition.Weight"/> over all frames that had arrived when <see cref="Marker"/>
    /// arrived. The sender derives the loss rate from this sum. Used from wire version 4 on.
    /// </summary>
    internal long Arrived { get; init; }

    /// <summary>The state of the target actor's mailbox. Used from wire version 4 on.</summary>
    internal MailboxState Mailbox { get; init; }

    /// <summary>
    /// How long the receiver says it has held back the answer to <see cref="Marker"/>. Used from wire version 5 on.
    /// </summary>
    internal TimeSpan Delay { get; init; }

    /// <summary>
    /// The highest marker that has arrived and waits for a confirmation, or 0. It is no answer to that marker, but it
    /// shows which messages are lost. Used from wire version 5 on.
    /// </summary>
    internal long WaitingMarker { get; init; }

    /// <summary>
    /// A number that grows when the target confirms messages that are ahead of this session's, such as those of other
    /// senders. A replayed acknowledgement repeats the number, and so shows no progress. Used from wire version 5 on.
    /// </summary>
    internal long BacklogProgress { get; init; }

    /// <summary>
    /// Returns whether the content is valid. The lengths of the lists are checked first, so an oversized list is never
    /// scanned.
    /// </summary>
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
    /// Returns whether the share of missing messages exceeds the allowed loss, counted from the first missing sequence
    /// number to <see cref="Highest"/>.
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

/// <summary>Tests an ascending series of numbers against sorted ranges in a single pass.</summary>
internal struct RangeCursor(ImmutableArray<NumberRange> ranges)
{
    private int _at;

    /// <summary>
    /// Returns whether a number is in any of the ranges. The number must not be lower than in the previous call.
    /// </summary>
    public bool Covers(long number)
    {
        while (_at < ranges.Length && ranges[_at].Last < number)
            _at++;
        return _at < ranges.Length && ranges[_at].First <= number;
    }
}

/// <summary>The result of validating an acknowledgement.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AckVerdict
{
    /// <summary>The acknowledgement is valid and was applied.</summary>
    Accepted,

    /// <summary>
    /// The acknowledgement belongs to another session or is forged. Count it in your statistics, and otherwise ignore
    /// it.
    /// </summary>
    WrongNonce,

    /// <summary>
    /// The acknowledgement comes from another process of the peer. Return the outstanding messages to the queue and
    /// begin a new session.
    /// </summary>
    OtherIncarnation,

    /// <summary>
    /// The acknowledgement covers a message or marker that was never sent. Count a failure and begin a new session.
    /// </summary>
    BeyondSent,

    /// <summary>The acknowledgement is inconsistent. Count a failure and begin a new session.</summary>
    Malformed,
}
