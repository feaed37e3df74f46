using System.Collections.Immutable;
using System.ComponentModel;
using System.Numerics;

namespace CretoAkka.Core.Sessions;

/// <summary>
/// The receiving side of a session: it detects duplicates, and creates the acknowledgements. The other side is
/// <see cref="SessionSender{TItem}"/>.
/// </summary>
/// <remarks>
/// <para>
/// For each frame, call <see cref="Advance"/>, then <see cref="Accept"/> for each message (followed by
/// <see cref="Undeliverable"/> or <see cref="Unreadable"/> if you cannot deliver the message), then <see cref="Mark"/>.
/// </para>
/// <para>
/// All sequence numbers come from the network and may be malicious. Therefore no method throws, memory is bounded by
/// the window, and the cost of a call is at most linear in the sequence numbers that it covers. Mutable and not
/// thread-safe.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SessionReceiver
{
    // The highest valid sequence number, low enough that additions cannot overflow.
    private const long MaxSequenceNumber = 1L << 62;

    private readonly SessionPolicy _policy;
    private readonly ulong _nonce;
    private readonly long _incarnation;

    // The received sequence numbers above the first gap.
    private readonly NumberRing _received;

    // The sequence numbers, from _lowest on, of received messages that could not be delivered.
    private readonly NumberRing _undeliverable;

    // The undeliverable sequence numbers whose messages could not be read.
    private readonly NumberRing _unreadable;

    private long _lowest = 1;
    private long _contiguous;
    private long _highest;
    private long _marker;
    private int _unacknowledged;
    private long _unacknowledgedBytes;

    /// <summary>Creates a session in which nothing has arrived.</summary>
    /// <param name="policy">The settings of the session.</param>
    /// <param name="nonce">The sender's nonce, which each acknowledgement returns.</param>
    /// <param name="incarnation">Identifies this process. Use a new number after each restart.</param>
    public SessionReceiver(SessionPolicy policy, ulong nonce, long incarnation)
    {
        (_policy, _nonce, _incarnation) = (policy, nonce, incarnation);
        (_received, _undeliverable) = (new NumberRing(policy.Span), new NumberRing(policy.Span));
        _unreadable = new NumberRing(policy.Span);
    }

    /// <summary>
    /// The time by which the next acknowledgement must be sent. Null if there is nothing to acknowledge.
    /// </summary>
    public TimeSpan? AckDueAt { get; private set; }

    /// <summary>
    /// Records that the sender no longer expects acknowledgements for sequence numbers below <paramref name="lowest"/>.
    /// </summary>
    /// <param name="lowest">
    /// The lowest outstanding number of the sender, see <see cref="SessionSender{TItem}.Lowest"/>.
    /// </param>
    public void Advance(long lowest)
    {
        if (lowest <= _lowest || lowest > MaxSequenceNumber)
            return;

        _undeliverable.RemoveBelow(lowest, first: _lowest);
        _unreadable.RemoveBelow(lowest, first: _lowest);
        _lowest = lowest;
        if (lowest - 1 <= _contiguous)
            return;
        _received.RemoveBelow(lowest, first: _contiguous + 1);
        _contiguous = lowest - 1;
        _highest = Math.Max(_highest, _contiguous);
        Extend();
    }

    /// <summary>Records that a message arrived.</summary>
    /// <param name="number">The sequence number of the message.</param>
    /// <param name="bytes">The size of the message.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>Whether to deliver the message.</returns>
    public Reception Accept(long number, int bytes, TimeSpan now)
    {
        if (number < 1 || number > MaxSequenceNumber || number - _lowest >= _policy.Span)
            return Reception.OutOfWindow;

        // A duplicate is acknowledged again, because the sender has probably missed the first acknowledgement.
        (_unacknowledged, _unacknowledgedBytes) = (_unacknowledged + 1, _unacknowledgedBytes + bytes);
        var isMuch = _unacknowledged >= _policy.AckAfterMessages || _unacknowledgedBytes >= _policy.AckAfterBytes;
        DueBy(isMuch ? now : now + _policy.AckWithin);
        if (IsReceived(number))
            return Reception.Duplicate;

        _highest = Math.Max(_highest, number);
        if (number > _contiguous + 1)
        {
            _received.Add(number);
            return Reception.New;
        }
        _contiguous = number;
        Extend();
        return Reception.New;
    }

    /// <summary>Returns whether <see cref="Accept"/> would return <see cref="Reception.New"/>.</summary>
    /// <param name="number">The sequence number of the message.</param>
    public bool IsNew(long number) =>
        number >= 1 && number <= MaxSequenceNumber && number - _lowest < _policy.Span && !IsReceived(number);

    /// <summary>Records that a message that was just accepted has no target.</summary>
    /// <param name="number">The sequence number of the message.</param>
    public void Undeliverable(long number)
    {
        if (number >= _lowest && number <= _highest && IsReceived(number))
            _undeliverable.Add(number);
    }

    /// <summary>
    /// Records that a message that was just accepted could not be read. The message is also reported as undeliverable.
    /// </summary>
    /// <param name="number">The sequence number of the message.</param>
    public void Unreadable(long number)
    {
        Undeliverable(number);
        if (number >= _lowest && number <= _highest && _undeliverable.Contains(number))
            _unreadable.Add(number);
    }

    /// <summary>Records that a marker arrived. Its acknowledgement is due at once.</summary>
    /// <param name="marker">The number of the marker.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Mark(long marker, TimeSpan now)
    {
        if (marker < 1)
            return;
        _marker = Math.Max(_marker, marker);
        DueBy(now);
    }

    /// <summary>Makes the next acknowledgement due no later than a given time.</summary>
    /// <param name="at">The time by which the acknowledgement must be sent.</param>
    public void DueBy(TimeSpan at) => AckDueAt = AckDueAt < at ? AckDueAt : at;

    /// <summary>Creates an acknowledgement of everything that has arrived, and clears <see cref="AckDueAt"/>.</summary>
    /// <remarks>
    /// If the missing or undeliverable numbers form more ranges than an acknowledgement can hold, the acknowledgement
    /// ends before the first range that does not fit. It therefore never acknowledges a message that did not arrive.
    /// </remarks>
    public Acknowledgement TakeAck()
    {
        AckDueAt = null;
        _unacknowledged = 0;
        _unacknowledgedBytes = 0;
        var undeliverable = Runs(_undeliverable, present: true, _lowest, _highest, out var through);
        var missing = Runs(_received, present: false, _contiguous + 1, through, out through);
        while (undeliverable is [.., var last] && last.First > through)
            undeliverable = undeliverable.RemoveAt(undeliverable.Length - 1);
        return new Acknowledgement(_nonce, _incarnation, _marker, through, missing, undeliverable)
        {
            Unreadable = undeliverable.IsEmpty ? [] : Runs(_unreadable, present: true, _lowest, through, out _),
        };
    }

    private bool IsReceived(long number) => number <= _contiguous || _received.Contains(number);

    // Returns the ranges of numbers that are present in a set, or absent from it. If there are too many ranges,
    // `through` is lowered to the last number before the first omitted range.
    private ImmutableArray<NumberRange> Runs(
        NumberRing ring, bool present, long first, long last, out long through)
    {
        through = last;
        ImmutableArray<NumberRange>.Builder? runs = null; // Allocated lazily: usually there are no ranges.
        for (var at = ring.Next(present, first, last); at <= last;)
        {
            if (runs?.Count == _policy.MaxMissingRanges)
            {
                through = at - 1;
                break;
            }
            var end = ring.Next(!present, at, last);
            (runs ??= ImmutableArray.CreateBuilder<NumberRange>()).Add(new NumberRange(at, end - 1));
            at = ring.Next(present, end, last);
        }
        return runs?.DrainToImmutable() ?? [];
    }

    // Advances _contiguous past the numbers that had arrived out of order and now follow without a gap.
    private void Extend()
    {
        var end = _received.Next(false, _contiguous + 1, _highest);
        _received.RemoveBelow(end, first: _contiguous + 1);
        _contiguous = end - 1;
    }
}

/// <summary>Says what to do with a message that arrived.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Reception
{
    /// <summary>Deliver the message to its target.</summary>
    New,

    /// <summary>Drop the message: it has already arrived, or its sender has given it up.</summary>
    Duplicate,

    /// <summary>
    /// Drop the message: its sequence number is outside the window, which a correct sender never exceeds. The message
    /// is not acknowledged.
    /// </summary>
    OutOfWindow,
}

/// <summary>
/// A set of sequence numbers within a sliding range, stored as a bitmap that is indexed by the number modulo the
/// capacity.
/// </summary>
/// <remarks>
/// Numbers that differ by the capacity share a bit. Before you add a number n, remove all numbers up to n minus the
/// capacity. The bitmap is allocated when the first number is added. Mutable and not thread-safe.
/// </remarks>
internal sealed class NumberRing(int span)
{
    private const int WordBits = 64;
    private readonly int _capacity = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(span, WordBits));
    private ulong[]? _words;

    public bool Contains(long number) =>
        _words is { } words && (words[Word(number)] & Bit(number)) != 0;

    public void Add(long number)
    {
        _words ??= new ulong[_capacity / WordBits];
        _words[Word(number)] |= Bit(number);
    }

    public void Remove(long number)
    {
        if (_words is { } words)
            words[Word(number)] &= ~Bit(number);
    }

    /// <summary>Removes all numbers from <paramref name="first"/> to just below <paramref name="end"/>.</summary>
    public void RemoveBelow(long end, long first)
    {
        if (_words is not { } words)
            return;
        if (end - first >= _capacity)
            Array.Clear(words);
        else
            for (var number = Next(true, first, end - 1); number < end; number = Next(true, number, end - 1))
                Remove(number);
    }

    /// <summary>
    /// Returns the first number from <paramref name="first"/> to <paramref name="last"/> that is in the set (if
    /// <paramref name="present"/> is true) or missing from the set (if it is false).
    /// </summary>
    /// <returns><paramref name="last"/> + 1 if there is no such number.</returns>
    public long Next(bool present, long first, long last)
    {
        var number = first;
        while (number <= last)
        {
            var word = _words is { } words ? words[Word(number)] : 0;
            var left = (present ? word : ~word) >> (int)(number & (WordBits - 1));
            if (left != 0)
                return Math.Min(number + BitOperations.TrailingZeroCount(left), last + 1);
            number = (number | (WordBits - 1)) + 1;
        }
        return last + 1;
    }

    private int Word(long number) => (int)(number & (_capacity - 1)) / WordBits;

    private static ulong Bit(long number) => 1UL << (int)(number & (WordBits - 1));
}
