using System.Runtime.InteropServices;

namespace CretoAkka.Gates;

/// <summary>
/// Counts successes without a lock during one generation of a closed circuit. Thread-safe.
/// </summary>
/// <remarks>
/// Before a trip, the gate seals the counter, so that no success can be added after its decision. Hold the gate's lock
/// to seal the counter, to read it, or to split it by processor.
/// </remarks>
internal sealed class GenerationCounter
{
    /// <summary>
    /// The number of successes after which the counter is striped, with one stripe for each processor.
    /// </summary>
    public const long StripeThreshold = 1 << 14;

    private Cell _cell;
    private bool _isSealed;

    // One counter for each processor. Null until the counter is striped.
    private volatile Padded[]? _stripes;

    /// <summary>The successes so far. After the seal, only those before it.</summary>
    public long Count
    {
        get
        {
            var count = _cell.Count(_isSealed);
            foreach (ref var padded in _stripes.AsSpan())
                count += padded.Cell.Count(_isSealed);
            return count;
        }
    }

    /// <summary>Counts one success. Returns false if the counter is sealed.</summary>
    /// <remarks>A seal may be temporary, so a caller that gets false must retry under the gate's lock.</remarks>
    /// <param name="isBusy">Whether it is time to call <see cref="Stripe"/>.</param>
    /// <param name="stripe">
    /// The stripe to increment, see <see cref="Stripes"/>; null: that of the current processor.
    /// </param>
    public bool TryCount(out bool isBusy, int? stripe = null)
    {
        isBusy = false;
        if (_stripes is { } stripes)
            return stripes[stripe ?? Stripes.Current].Cell.Increment() > 0;
        var count = _cell.Increment();
        isBusy = count == StripeThreshold;
        return count > 0;
    }

    /// <summary>Gives each processor its own stripe from now on.</summary>
    public void Stripe()
    {
        if (!_isSealed && Stripes.Count > 1)
            _stripes ??= new Padded[Stripes.Count];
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

    /// <summary>Seals the counter at any count. Does nothing if it is sealed already.</summary>
    public void Seal()
    {
        if (_isSealed)
            return;
        _cell.Seal();
        foreach (ref var padded in _stripes.AsSpan())
            padded.Cell.Seal();
        _isSealed = true;
    }

    // No success is lost: a caller that saw the seal waits for the lock and then counts again.
    private void Unseal()
    {
        _cell.Unseal();
        foreach (ref var padded in _stripes.AsSpan())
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
/// Assigns counter stripes to processors. A single counter that all processors write at every call would slow all of
/// them.
/// </summary>
internal static class Stripes
{
    // Every read adds up all stripes, so their number is limited.
    private const int MaxCount = 16;

    /// <summary>The number of stripes.</summary>
    public static int Count { get; } = Math.Min(Environment.ProcessorCount, MaxCount);

    /// <summary>
    /// The stripe of the current processor. The thread may move to another processor, so access to a stripe is not
    /// exclusive.
    /// </summary>
    public static int Current => Thread.GetCurrentProcessorId() % Count;
}
