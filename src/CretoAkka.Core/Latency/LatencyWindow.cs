using System.ComponentModel;
using System.Numerics;

namespace CretoAkka.Core.Latency;

/// <summary>
/// The latest latencies of one peer, with exact percentiles. Each is stored in whole microseconds, rounded up, and is
/// at most 35 minutes.
/// </summary>
/// <remarks>
/// <para>
/// Adding a sample takes one vectorised pass over the window and one move within it. Reading a percentile or the mean
/// takes one access. Neither allocates.
/// </para>
/// <para>
/// The samples are sorted, because each new sample is followed by a read. A heap or a sketch would be cheaper to write,
/// but either inexact or slower to read. Each sample is stored only once, together with a 16-bit ring index that gives
/// its age. This saves memory, because every peer has a window.
/// </para>
/// <para>Mutable and not thread-safe.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LatencyWindow
{
    // Fills the unused slots. It is larger than every sample.
    private const int Empty = int.MaxValue;

    // Slightly longer than the window, so that its last vector is complete.
    private readonly int[] _sorted;

    // The ring index of each sample. A sample is replaced when _turn comes round to its index.
    private readonly ushort[] _turns;
    private int _turn;
    private long _sum;

    /// <summary>Creates a window without samples.</summary>
    /// <param name="capacity">The number of latest samples to keep. From 1 to 65,536.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="capacity"/> is outside that range.</exception>
    public LatencyWindow(int capacity)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(capacity, ushort.MaxValue + 1);
        _sorted = new int[(capacity + Vector<int>.Count - 1) / Vector<int>.Count * Vector<int>.Count];
        _turns = new ushort[capacity];
        Clear();
    }

    /// <summary>The number of latest samples that the window keeps.</summary>
    public int Capacity => _turns.Length;

    /// <summary>The number of samples in the window. At most <see cref="Capacity"/>.</summary>
    public int Count { get; private set; }

    /// <summary>The mean of the samples; zero if there are none.</summary>
    public TimeSpan Mean => Count == 0 ? TimeSpan.Zero : FromMicroseconds((_sum + Count / 2) / Count);

    /// <summary>Adds a sample. It replaces the oldest one if the window is full.</summary>
    /// <param name="sample">The latency. A negative one counts as zero.</param>
    public void Record(TimeSpan sample)
    {
        var added = ToMicroseconds(sample);
        var from = _turns.AsSpan().IndexOf((ushort)_turn);
        var removed = _sorted[from];
        _sum += added;
        if (removed == Empty)
            Count++;
        else
            _sum -= removed;
        Replace(from, added);
        _turn = _turn + 1 == Capacity ? 0 : _turn + 1;
    }

    /// <summary>
    /// Returns the nearest-rank percentile: the smallest sample that <paramref name="percent"/> percent of all samples
    /// do not exceed.
    /// </summary>
    /// <param name="percent">From 0 (the smallest sample) to 100 (the largest).</param>
    /// <returns>Zero if there are no samples.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="percent"/> is not from 0 to 100.</exception>
    public TimeSpan Percentile(double percent)
    {
        if (!(percent is >= 0 and <= 100))
            throw new ArgumentOutOfRangeException(nameof(percent), percent, "A percentile must be from 0 to 100.");
        if (Count == 0)
            return TimeSpan.Zero;

        // Subtracts a rounding error, which would otherwise raise a whole rank by one.
        var rank = (int)Math.Ceiling(percent * Count / 100 - 1e-9);
        return FromMicroseconds(_sorted[Math.Max(rank, 1) - 1]);
    }

    /// <summary>Removes the oldest samples, so that at most <paramref name="count"/> are left.</summary>
    /// <param name="count">How many of the latest samples to keep. A negative number counts as 0.</param>
    public void KeepLatest(int count)
    {
        if (count >= Count)
            return;

        var kept = 0;
        for (var i = 0; i < Count; i++)
        {
            if (Age(_turns[i]) > count)
            {
                _sum -= _sorted[i];
                continue;
            }
            _sorted[kept] = _sorted[i];
            (_turns[kept], _turns[i]) = (_turns[i], _turns[kept]);
            kept++;
        }
        _sorted.AsSpan(kept, Count - kept).Fill(Empty);
        Count = kept;
    }

    /// <summary>Removes all samples.</summary>
    public void Clear()
    {
        Array.Fill(_sorted, Empty);
        for (var i = 0; i < _turns.Length; i++)
            _turns[i] = (ushort)i;
        (_turn, _sum, Count) = (0, 0, 0);
    }

    // Returns 1 for the latest sample, 2 for the previous sample, and so on.
    private int Age(int turn) => turn < _turn ? _turn - turn : _turn - turn + Capacity;

    private void Replace(int from, int added)
    {
        var to = Rank(added);
        if (from < to)
            Move(from + 1, from, --to - from);
        else if (to < from)
            Move(to, to + 1, from - to);
        _sorted[to] = added;
        _turns[to] = (ushort)_turn;
    }

    private void Move(int from, int to, int count)
    {
        Array.Copy(_sorted, from, _sorted, to, count);
        Array.Copy(_turns, from, _turns, to, count);
    }

    // Counts the smaller samples. The scan has no branches that a processor can mispredict; a binary search has one at
    // each step.
    private int Rank(int sample)
    {
        var (samples, below) = (new Vector<int>(sample), Vector<int>.Zero);
        ReadOnlySpan<int> rest = _sorted;
        while (rest.Length >= Vector<int>.Count)
        {
            below -= Vector.LessThan(new Vector<int>(rest), samples);
            rest = rest[Vector<int>.Count..];
        }
        return Vector.Sum(below);
    }

    private static int ToMicroseconds(TimeSpan sample)
    {
        if (sample <= TimeSpan.Zero)
            return 0;
        var microseconds = (sample.Ticks - 1) / TimeSpan.TicksPerMicrosecond + 1;
        return (int)Math.Min(microseconds, Empty - 1);
    }

    private static TimeSpan FromMicroseconds(long microseconds) => new(microseconds * TimeSpan.TicksPerMicrosecond);
}
