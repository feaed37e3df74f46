using System.Runtime.InteropServices;

namespace CretoAkka.Gates;

/// <summary>
/// Counts successes without a lock during one generation of a closed circuit. Thread-safe.
/// </summary>
/// <remarks>
/// Before the circuit opens, the gate seals the counter, so that no success can be added after the decision to open.
/// The caller must hold the gate's lock to seal, read or stripe the counter.
/// </remarks>
internal sealed class GenerationCounter(long generation = 0)
{
    /// <summary>
    /// The number of successes after which the counter is striped, with one stripe for each processor.
    /// </summary>
    public const long StripeThreshold = 1 << 14;

    private Cell _cell;
    private bool _isSealed;

    // One counter for each processor. Null until the counter is striped.
    private volatile Padded[]? _stripes;

    /// <summary>The generation whose successes are counted.</summary>
    public long Generation => generation;

    /// <summary>Whether overdue calls have ended this generation. The outcomes of its calls then still count.</summary>
    public bool EndedOverdue { get; set; }

    /// <summary>The number of successes so far. A sealed counter returns the number at the time of sealing.</summary>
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
    /// <param name="isBusy">
    /// Set to true if this success has brought the count to <see cref="StripeThreshold"/>. The caller should then call
    /// <see cref="Stripe"/>.
    /// </param>
    /// <param name="stripe">
    /// The stripe to increment (see <see cref="Stripes"/>). Null selects the stripe of the current processor.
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

    /// <summary>Seals the counter only if its count still equals <paramref name="seen"/>.</summary>
    public bool TrySeal(long seen)
    {
        Seal();
        if (Count == seen)
            return true;
        Unseal();
        return false;
    }

    /// <summary>Seals the counter regardless of its count. Does nothing if the counter is already sealed.</summary>
    public void Seal()
    {
        if (_isSealed)
            return;
        _cell.Seal();
        foreach (ref var padded in _stripes.AsSpan())
            padded.Cell.Seal();
        _isSealed = true;
    }

    // Unsealing discards the increments made during the seal. No success is lost, because each caller that saw the seal
    // waits for the gate's lock and then counts again.
    private void Unseal()
    {
        _cell.Unseal();
        foreach (ref var padded in _stripes.AsSpan())
            padded.Cell.Unseal();
        _isSealed = false;
    }

    private struct Cell
    {
        // The seal is the sign bit. Increments after the seal cannot clear it, because no count gets near that bit.
        private const long SealedBit = long.MinValue;

        private long _count;
        private long _held;

        public long Increment() => Interlocked.Increment(ref _count);

        public long Count(bool isSealed) => isSealed ? _held : Volatile.Read(ref _count);

        public void Seal() => _held = Interlocked.Or(ref _count, SealedBit);

        public void Unseal() => Interlocked.Exchange(ref _count, _held);
    }

    // Padding against false sharing. Each counter has its own cache line and an unused line before it, because some
    // processors load lines in pairs. The unused line also separates the first counter from the array's length.
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Padded
    {
        [FieldOffset(64)]
        public Cell Cell;
    }
}

/// <summary>
/// Assigns counter stripes to processors. If all processors wrote a single counter on every call, they would contend
/// for its cache line.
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
