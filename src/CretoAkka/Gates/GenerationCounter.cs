using System.Runtime.InteropServices;

namespace CretoAkka.Gates;

/// <summary>
/// Counts the successes of one closed generation without a lock, until it is sealed. Thread-safe.
/// </summary>
/// <remarks>
/// A seal at an exact count lets a trip rest on that count: no success can slip in behind its verdict. Who seals,
/// spreads or reads holds the gate's lock.
/// </remarks>
internal sealed class GenerationCounter
{
    /// <summary>The number of successes from which each processor gets a counter of its own.</summary>
    public const long Many = 1 << 14;

    private Cell _cell;
    private bool _isSealed;

    // Where many come: a count for each processor.
    private volatile Padded[]? _spread;

    /// <summary>Successes so far; once sealed, those before the seal.</summary>
    public long Count
    {
        get
        {
            var count = _cell.Count(_isSealed);
            foreach (ref var padded in _spread.AsSpan())
                count += padded.Cell.Count(_isSealed);
            return count;
        }
    }

    /// <summary>Counts one success. Returns false if the counter is sealed.</summary>
    /// <remarks>
    /// Without the gate's lock, the seal may be one that is removed again. A caller that got false asks again under the
    /// lock.
    /// </remarks>
    /// <param name="isBusy">Whether it is time to call <see cref="Spread"/>.</param>
    /// <param name="place">
    /// The index of the processor's counter, see <see cref="Processors"/>; null: that of the current processor.
    /// </param>
    public bool TryCount(out bool isBusy, int? place = null)
    {
        isBusy = false;
        if (_spread is { } spread)
            return spread[place ?? Processors.Mine].Cell.Increment() > 0;
        var count = _cell.Increment();
        isBusy = count == Many;
        return count > 0;
    }

    /// <summary>From now on each processor counts for itself.</summary>
    public void Spread()
    {
        if (!_isSealed && Processors.Places > 1)
            _spread ??= new Padded[Processors.Places];
    }

    /// <summary>Seals the counter if nothing was counted beyond <paramref name="seen"/>.</summary>
    public bool TrySeal(long seen)
    {
        Seal();
        if (Count == seen)
            return true;
        Unseal();
        return false;
    }

    /// <summary>Seals the counter whatever it holds; once.</summary>
    public void Seal()
    {
        if (_isSealed)
            return;
        _cell.Seal();
        foreach (ref var padded in _spread.AsSpan())
            padded.Cell.Seal();
        _isSealed = true;
    }

    // A caller that found the seal waits for the lock, and counts after this.
    private void Unseal()
    {
        _cell.Unseal();
        foreach (ref var padded in _spread.AsSpan())
            padded.Cell.Unseal();
        _isSealed = false;
    }

    private struct Cell
    {
        // A late increment does not remove the seal: the bit is far above any count.
        private const long SealedBit = long.MinValue;

        private long _count;
        private long _held;

        public long Increment() => Interlocked.Increment(ref _count);

        public long Count(bool isSealed) => isSealed ? _held : Volatile.Read(ref _count);

        public void Seal() => _held = Interlocked.Or(ref _count, SealedBit);

        public void Unseal() => Interlocked.Exchange(ref _count, _held);
    }

    // Each counter has its own cache line, with a free line before it: some processors load lines in pairs. None shares
    // a line with the array's length.
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Padded
    {
        [FieldOffset(64)]
        public Cell Cell;
    }
}

/// <summary>
/// The indexes of counters that each processor has for itself. One counter that all processors write at every call
/// would slow all of them.
/// </summary>
internal static class Processors
{
    // Every reading adds up all counters, so there are no more of them than are useful.
    private const int Most = 16;

    /// <summary>How many places there are.</summary>
    public static int Places { get; } = Math.Min(Environment.ProcessorCount, Most);

    /// <summary>
    /// The index for the current processor. The thread may continue on another one, so an index gives no exclusive
    /// access.
    /// </summary>
    public static int Mine => Thread.GetCurrentProcessorId() % Places;
}
