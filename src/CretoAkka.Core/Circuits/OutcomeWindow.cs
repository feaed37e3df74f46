using System.ComponentModel;

namespace CretoAkka.Core.Circuits;

/// <summary>
/// Opens a circuit when too many of the latest outcomes are failures. It complements the threshold of consecutive
/// failures, which a single success resets.
/// </summary>
/// <param name="FailureRate">The share of failures that opens the circuit. Above 0 and at most 1.</param>
/// <param name="MinimumOutcomes">
/// The number of outcomes that the window must contain before the rule applies. At least 1.
/// </param>
/// <param name="Capacity">
/// The number of latest outcomes that the window contains, if <paramref name="Span"/> is null. At least
/// <paramref name="MinimumOutcomes"/>.
/// </param>
/// <param name="Span">The length of the window in time; null if the window is limited by number.</param>
public sealed record FailureRateRule(double FailureRate, int MinimumOutcomes, int Capacity, TimeSpan? Span);

/// <summary>
/// Opens a circuit when too many of the latest calls took too long, although they succeeded. While the circuit is
/// half-open, a slow call counts as a failure.
/// </summary>
/// <param name="Duration">The duration from which a call is slow.</param>
/// <param name="Rate">
/// The share of slow calls that opens the circuit. This rule counts slow calls as its failures.
/// </param>
public sealed record SlowCallRule(TimeSpan Duration, FailureRateRule Rate);

/// <summary>The latest outcomes of a closed circuit, to which a <see cref="FailureRateRule"/> applies.</summary>
/// <remarks>
/// <para>
/// Each peer may have a window, so it is small: one bit for each outcome if it is limited by number, 256 bytes if it is
/// limited by time. A window of time consists of 32 slices, and outcomes leave it slice by slice: an outcome may leave
/// up to one slice before it is as old as the window is long.
/// </para>
/// <para>Mutable and not thread-safe: the caller must hold a lock.</para>
/// </remarks>
/// <param name="rule">The rule, which also determines the size of the window.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OutcomeWindow(FailureRateRule rule)
{
    private readonly OutcomeSlices? _byTime = rule.Span is { } span ? new OutcomeSlices(span) : null;
    private readonly OutcomeBits? _byCount = rule.Span is null ? new OutcomeBits(rule.Capacity) : null;
    private TimeSpan _seen;
    private TimeSpan _time;

    /// <summary>The shortest time between two outcomes, if it is known; otherwise zero, the default.</summary>
    /// <remarks>
    /// If outcomes are rare, a window of time might never contain <see cref="FailureRateRule.MinimumOutcomes"/>, and
    /// the rule would never apply. The window is then lengthened until 1.25 times that number fits. A new value applies
    /// to the time that passes after it is set.
    /// </remarks>
    public TimeSpan Spacing { get; set; }

    /// <summary>The number of outcomes in the window when the last one was added.</summary>
    public long Count => _byTime?.Count ?? _byCount!.Count;

    /// <summary>The number of failures in the window.</summary>
    public long Failures => _byTime?.Failures ?? _byCount!.Failures;

    /// <summary>Removes all outcomes.</summary>
    public void Clear()
    {
        _byTime?.Clear();
        _byCount?.Clear();
    }

    /// <summary>
    /// Adds <paramref name="count"/> successes. The result is the same as if you add them one by one.
    /// </summary>
    /// <param name="count">The number of successes; 0 changes nothing.</param>
    /// <param name="now">The current monotonic time.</param>
    public void Succeed(long count, TimeSpan now)
    {
        _byTime?.Succeed(count, Paced(now));
        _byCount?.Succeed(count);
    }

    /// <summary>Adds a failure.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>Whether the failure rate now opens the circuit.</returns>
    public bool Fail(TimeSpan now)
    {
        var trips = WouldTrip(now);
        _byTime?.Fail(Paced(now));
        _byCount?.Fail();
        return trips;
    }

    /// <summary>
    /// Returns what <see cref="Fail"/> would return, without adding the failure. Use it for a decision that may have to
    /// be retried.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    public bool WouldTrip(TimeSpan now)
    {
        var (count, failures) = _byTime?.WithFailure(Paced(now)) ?? _byCount!.WithFailure();

        // Divide instead of comparing with rate * count: as a double, 0.07 * 100 is more than 7.
        return count >= rule.MinimumOutcomes && (double)failures / count >= rule.FailureRate;
    }

    // Lengthens the window by letting its time pass more slowly.
    private TimeSpan Paced(TimeSpan now)
    {
        if (now <= _seen)
            return _time;
        var needed = Spacing * (rule.MinimumOutcomes * 1.25);
        _time += needed > rule.Span ? (now - _seen) * (rule.Span.Value / needed) : now - _seen;
        _seen = now;
        return _time;
    }
}

/// <summary>The latest outcomes, limited by number: a ring with one bit for each, which is set for a failure.</summary>
internal sealed class OutcomeBits(int capacity)
{
    private readonly ulong[] _failed = new ulong[(capacity + 63) / 64];
    private int _next;

    public int Count { get; private set; }

    public int Failures { get; private set; }

    public void Clear()
    {
        Array.Clear(_failed);
        (_next, Count, Failures) = (0, 0, 0);
    }

    public void Succeed(long count)
    {
        for (var left = Math.Min(count, capacity); left > 0; left--)
            Add(failed: false);
    }

    public void Fail() => Add(failed: true);

    /// <summary>Returns the numbers of outcomes and failures as they would be after one more failure.</summary>
    public (long Count, long Failures) WithFailure()
    {
        var leaves = (_failed[_next / 64] >> (_next % 64)) & 1;
        return (Math.Min(Count + 1, capacity), Failures + 1 - (int)leaves);
    }

    private void Add(bool failed)
    {
        ref var word = ref _failed[_next / 64];
        var bit = 1UL << (_next % 64);

        if ((word & bit) != 0) // The outcome that leaves was a failure. An unused bit is clear.
            Failures--;
        word = failed ? word | bit : word & ~bit;
        if (failed)
            Failures++;

        _next = (_next + 1) % capacity;
        Count = Math.Min(Count + 1, capacity);
    }
}

/// <summary>The outcomes of the latest span of time, counted in slices of that span.</summary>
internal sealed class OutcomeSlices(TimeSpan span)
{
    /// <summary>
    /// The number of slices in a span. An outcome stays in the window for more than 31 and at most 32 slices.
    /// </summary>
    public const int Slices = 32;

    private readonly long _length = Math.Max(1, span.Ticks / Slices);

    // Allocated by the first outcome, because many circuits never have one.
    private Slice[]? _slices;
    private long _newest;

    public long Count { get; private set; }

    public long Failures { get; private set; }

    public void Clear()
    {
        _slices?.AsSpan().Clear();
        (Count, Failures) = (0, 0);
    }

    public void Succeed(long count, TimeSpan now)
    {
        if (count <= 0)
            return;

        ref var slice = ref SliceAt(now);
        var room = (uint)Math.Min(count, uint.MaxValue - slice.Successes); // a slice stops counting at four billion
        slice.Successes += room;
        Count += room;
    }

    public void Fail(TimeSpan now)
    {
        ref var slice = ref SliceAt(now);
        if (slice.Failures == uint.MaxValue)
            return;
        slice.Failures++;
        Failures++;
        Count++;
    }

    /// <summary>Returns the numbers of outcomes and failures as they would be after one more failure.</summary>
    public (long Count, long Failures) WithFailure(TimeSpan now)
    {
        var room = SliceAt(now).Failures == uint.MaxValue ? 0 : 1;
        return (Count + room, Failures + room);
    }

    private ref Slice SliceAt(TimeSpan now)
    {
        _slices ??= new Slice[Slices];
        // The slice number never decreases: two callers may read the clock in one order and arrive in the other.
        var number = Math.Max(_newest, now.Ticks / _length);
        if (number - _newest >= Slices)
            Clear();
        else
            for (var passed = _newest + 1; passed <= number; passed++)
                Drop(ref _slices[passed % Slices]);
        _newest = number;
        return ref _slices[number % Slices];
    }

    private void Drop(ref Slice slice)
    {
        Count -= (long)slice.Successes + slice.Failures;
        Failures -= slice.Failures;
        slice = default;
    }

    private struct Slice
    {
        public uint Successes;
        public uint Failures;
    }
}
