using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// All slots of a node, so that one timer can end the permits whose deadline has passed. Thread-safe.
/// </summary>
/// <remarks>
/// Slots are reused. A slot that was unused for a while is removed: it may be left from a burst, from a thread that has
/// ended, or from a call that was never awaited.
/// </remarks>
internal sealed class SlotTable(NodeClock clock, TimeSpan tick) : IRunningCalls
{
    // A longer gap between two sweeps means that this process was paused, and not that its peers were silent.
    private static readonly TimeSpan MaxSweepGap = TimeSpan.FromMilliseconds(250);

    private const long MinTick = TimeSpan.TicksPerMillisecond;

    private readonly Lock _lock = new();
    private readonly Dictionary<PermitSlot, int> _indexes = [];
    private readonly Stack<int> _free = [];
    private readonly List<PermitSlot> _retiring = []; // Used only by the sweeper.

    // Queues, not stacks: the slots that were unused for longest are at the front, and steady use allocates nothing.
    private readonly ConcurrentDictionary<Type, ConcurrentQueue<PermitSlot>> _pools = new();
    private PermitSlot?[] _slots = new PermitSlot?[16];
    private bool _hasSwept;
    private long _sweptAt;
    private long _tick = tick.Ticks;
    private volatile bool _closed;

    /// <summary>The interval at which <see cref="Sweep"/> is called.</summary>
    public TimeSpan Tick => new(Volatile.Read(ref _tick));

    /// <summary>Called when <see cref="Tick"/> has become shorter.</summary>
    public Action? TickShortened { get; set; }

    /// <summary>The time of the last sweep: a clock that costs nothing to read, and is up to one tick slow.</summary>
    public TimeSpan SweptAt => new(Volatile.Read(ref _sweptAt));

    /// <summary>Whether the sweeps have ended.</summary>
    public bool IsClosed => _closed;

    /// <summary>The number of slots, in use or not.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _indexes.Count;
        }
    }

    /// <inheritdoc/>
    public HashSet<CircuitGate> Called() => Volatile.Read(ref _slots)
        .Where(static slot => slot is { IsRunning: true }).Select(static slot => slot!.Gate).ToHashSet();

    /// <summary>
    /// Shortens the sweep interval if necessary, so that a deadline with this timeout is noticed in time.
    /// </summary>
    public void Expect(TimeSpan timeout)
    {
        var current = Volatile.Read(ref _tick);
        if (timeout.Ticks < current * NodeClock.TicksPerTimeout && current > MinTick)
            Shorten(timeout);
    }

    /// <summary>Returns a slot of that type that is not in use, if there is one.</summary>
    public bool TryRent<TSlot>([MaybeNullWhen(false)] out TSlot slot) where TSlot : PermitSlot
    {
        var pool = Pool(typeof(TSlot));
        while (pool.TryDequeue(out var pooled))
        {
            if (pooled.IsRetired)
                continue;
            slot = (TSlot)pooled;
            return true;
        }
        slot = null;
        return false;
    }

    /// <summary>Returns an unused slot to its pool.</summary>
    public void Release(PermitSlot slot) => Pool(slot.GetType()).Enqueue(slot);

    /// <summary>Adds a slot that is new, or that was removed before.</summary>
    /// <remarks>
    /// A permit may end between its start and this call. Then the table gets a slot that nobody uses, and a sweep
    /// removes it about a minute later.
    /// </remarks>
    public void Add(PermitSlot slot)
    {
        lock (_lock)
        {
            slot.IsRetired = false;
            if (_indexes.ContainsKey(slot))
                return;
            if (!_free.TryPop(out var index))
                index = _indexes.Count;
            if (index == _slots.Length)
                Array.Resize(ref _slots, 2 * index);
            _slots[index] = slot;
            _indexes[slot] = index;
        }
    }

    /// <summary>Removes a slot that will not be used again.</summary>
    public void Remove(PermitSlot slot)
    {
        lock (_lock)
        {
            if (!_indexes.Remove(slot, out var index))
                return;
            _slots[index] = null;
            _free.Push(index);
        }
    }

    /// <summary>
    /// Ends the permits whose deadline has passed. After a pause of the process, extends them instead.
    /// </summary>
    /// <remarks>
    /// A deadline never passes early, and at most one interval late. If an untimed call holds its thread for a while
    /// before it returns a task, that time is added, up to one more interval. Only one timer may call this at a time.
    /// </remarks>
    public void Sweep()
    {
        var now = clock.Now;
        var maxGap = Max(MaxSweepGap, 2 * Tick); // Read first: see Shorten.
        var paused = _hasSwept && now - SweptAt > maxGap;
        _hasSwept = true;
        Volatile.Write(ref _sweptAt, now.Ticks);
        _retiring.Clear(); // An earlier sweep that threw may have left entries.
        foreach (var slot in Volatile.Read(ref _slots))
        {
            if (slot is null)
                continue;
            if (paused)
                slot.Void(now);
            else if (slot.IsIdle(now))
                _retiring.Add(slot);
            else
                slot.Sweep(now);
        }
        if (_retiring.Count > 0)
            Retire();
    }

    /// <summary>Ends all running permits, because no timer ends them from now on.</summary>
    public void Close()
    {
        _closed = true;
        // With this fence, a permit that starts now is either found below, or sees that the table is closed.
        Interlocked.MemoryBarrierProcessWide();
        foreach (var slot in Volatile.Read(ref _slots))
            slot?.Close();
    }

    // The interval at least halves, so that timeouts which shrink little by little restart the timer only a few times.
    // It never grows again: it would save few wake-ups, and a short timeout is likely to come back.
    private void Shorten(TimeSpan timeout)
    {
        lock (_lock)
        {
            var wanted = Math.Max(MinTick, timeout.Ticks / NodeClock.TicksPerTimeout);
            if (wanted >= _tick)
                return;
            Volatile.Write(ref _sweptAt, clock.Now.Ticks); // The last long interval is not a pause.
            Volatile.Write(ref _tick, Math.Max(MinTick, Math.Min(wanted, _tick / 2)));
        }
        TickShortened?.Invoke();
    }

    // A permit that starts meanwhile is safe: either the second check notices it, or it sees that its slot was retired
    // and adds the slot again.
    private void Retire()
    {
        lock (_lock)
        {
            _retiring.ForEach(static slot => slot.IsRetired = true);
            Interlocked.MemoryBarrierProcessWide();
            foreach (var slot in _retiring)
            {
                if (slot.IsUntouched)
                    Remove(slot);
                else
                    slot.IsRetired = false;
            }
        }
        foreach (var pool in _pools.Values)
            Forget(pool);
    }

    private static void Forget(ConcurrentQueue<PermitSlot> pool)
    {
        while (pool.TryPeek(out var oldest) && oldest.IsRetired)
            pool.TryDequeue(out _);
    }

    private ConcurrentQueue<PermitSlot> Pool(Type type) =>
        _pools.GetOrAdd(type, static _ => new ConcurrentQueue<PermitSlot>());

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
