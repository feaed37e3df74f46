using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// All slots of a node, so that one timer can end the permits whose deadline has passed. Thread-safe.
/// </summary>
/// <remarks>
/// Slots are reused. A slot that has been unused for a while is removed. Such slots are left over from a burst of
/// calls, from a thread that has ended, or from a call that was never awaited.
/// </remarks>
internal sealed class SlotTable(NodeClock clock, TimeSpan tick) : IRunningCalls
{
    // A longer gap between two sweeps means that this process was paused, or is short of threads.
    private static readonly TimeSpan MaxSweepGap = TimeSpan.FromMilliseconds(250);

    private const long MinTick = TimeSpan.TicksPerMillisecond;

    private readonly Lock _lock = new();
    private readonly Dictionary<PermitSlot, int> _indexes = [];
    private readonly Stack<int> _free = [];
    private readonly List<PermitSlot> _retiring = []; // Used only by the sweeper.

    // The pools are queues, not stacks. A queue has its longest-unused slots at the front, where DropRetired can remove
    // them. Also, a ConcurrentQueue allocates nothing in steady use, whereas a ConcurrentStack allocates on every push.
    private readonly ConcurrentDictionary<Type, ConcurrentQueue<PermitSlot>> _pools = new();
    private readonly ConcurrentQueue<PermitSlot> _abandoned = [];
    private PermitSlot?[] _slots = new PermitSlot?[16];
    private PauseLog? _pauses;
    private bool _hasSwept;
    private readonly Once _once = new();
    private long _sweptAt;
    private long _tick = tick.Ticks;
    private volatile bool _closed;

    /// <summary>The interval at which <see cref="Sweep"/> is called.</summary>
    public TimeSpan Tick => new(Volatile.Read(ref _tick));

    /// <summary>Called when <see cref="Tick"/> has become shorter.</summary>
    public Action? TickShortened { get; set; }

    /// <summary>The log for the warnings of the slots.</summary>
    public ILoggingAdapter Log { get; init; } = NoLogger.Instance;

    /// <summary>The time of the last sweep. It serves as a cheap clock that is up to one tick behind.</summary>
    public TimeSpan SweptAt => new(Volatile.Read(ref _sweptAt));

    /// <summary>Whether the table was closed because the actor system has terminated.</summary>
    public bool IsClosed => _closed;

    /// <inheritdoc/>
    public HashSet<CircuitGate> Called() => Volatile.Read(ref _slots)
        .Where(static slot => slot is { IsRunning: true, IsCheck: false })
        .Select(static slot => slot!.Gate).ToHashSet();

    /// <summary>
    /// Shortens the sweep interval if necessary, so that a deadline with this timeout is noticed in time.
    /// </summary>
    public void Expect(TimeSpan timeout)
    {
        var current = Volatile.Read(ref _tick);
        if (timeout.Ticks < current * NodeClock.TicksPerTimeout && current > MinTick)
            Shorten(timeout);
    }

    /// <summary>Takes an unused slot of this type from its pool. Returns false if there is none.</summary>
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
    /// A running permit adds its slot again if the sweeper has just retired the slot. If that permit has already ended
    /// by then, the table gains an unused slot. That is harmless: a sweep removes the slot about a minute later.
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

    /// <summary>Lets the sweeps watch a call that has ended while its operation is still running.</summary>
    public void AddAbandoned(PermitSlot slot)
    {
        _abandoned.Enqueue(slot);
        if (_closed) // No sweep follows, and Close may have missed the slot.
            slot.SweepAbandoned(clock.Now);
    }

    /// <summary>Warns once that a caller waits for an operation whose token was cancelled some time ago.</summary>
    public void WarnOfIgnoredToken(PeerId peer, TimeSpan since)
    {
        if (_once.IsFirst())
            Log.Warning(
                "A call to {Peer} still waits for its operation, which has ignored its cancelled token for {Seconds} "
                + "s. Pass the token to every step of the operation. If the caller disposes nothing that the operation "
                + "uses, you can also set CallOptions.WaitsForOperation to false",
                peer, since.TotalSeconds);
    }

    /// <summary>Warns once for each peer that its callers cancel all their calls.</summary>
    public void WarnOfGivingUp(PeerId peer, TimeSpan waited)
    {
        if (_once.IsFirst(peer))
            Log.Warning(
                "Callers keep giving up on {Peer} before it answers, last after {Waited}. Such calls do not count, so "
                + "the circuit stays closed if the peer hangs. If that time is your timeout, set "
                + "CancellationFailsAfter a little below it",
                peer, waited);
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
    /// Ends the permits whose deadline has passed. If this process was paused since the last sweep, extends their
    /// deadlines instead.
    /// </summary>
    /// <remarks>
    /// A permit never expires early, and normally expires at most one interval late. The exception is an untimed call
    /// whose operation blocks its thread before it returns a task: the time spent blocking delays the expiry, by at
    /// most one more interval. This method must not run concurrently with itself.
    /// </remarks>
    public void Sweep()
    {
        var now = clock.Now;
        // Read Tick before SweptAt, because Shorten writes them in the opposite order. Otherwise this sweep could
        // combine the new, short Tick with the old SweptAt, and mistake the old, long interval for a pause.
        var maxGap = Times.Max(MaxSweepGap, 2 * Tick);
        var gap = now - SweptAt;
        var paused = _hasSwept && gap > maxGap;
        (_pauses ??= new(Log)).OnSweep(paused ? gap : TimeSpan.Zero, now);
        _hasSwept = true;
        Volatile.Write(ref _sweptAt, now.Ticks);
        _retiring.Clear(); // An earlier sweep that threw may have left entries.
        foreach (var slot in Volatile.Read(ref _slots))
        {
            if (slot is null)
                continue;
            if (paused)
                slot.OnPause(now, Debugger.IsAttached);
            else if (slot.IsIdle(now))
                _retiring.Add(slot);
            else
                slot.Sweep(now);
        }
        for (var left = _abandoned.Count; left > 0 && _abandoned.TryDequeue(out var abandoned); left--)
        {
            if (abandoned.SweepAbandoned(now))
                AddAbandoned(abandoned);
        }
        if (_retiring.Count > 0)
            Retire();
    }

    /// <summary>
    /// Ends all running permits, because the sweeps stop and nothing else would enforce their deadlines.
    /// </summary>
    public void Close()
    {
        _closed = true;
        // With this fence, a permit that starts now is either found below, or sees that the table is closed.
        Interlocked.MemoryBarrierProcessWide();
        foreach (var slot in Volatile.Read(ref _slots))
            slot?.Close();
        while (_abandoned.TryDequeue(out var abandoned))
            abandoned.SweepAbandoned(clock.Now);
    }

    // Each change at least halves the interval (down to MinTick), so that a slowly shrinking timeout restarts the timer
    // only a few times. The interval never grows again: a longer interval would save few wake-ups, and another call
    // with the short timeout is likely.
    private void Shorten(TimeSpan timeout)
    {
        lock (_lock)
        {
            var wanted = Math.Max(MinTick, timeout.Ticks / NodeClock.TicksPerTimeout);
            if (wanted >= _tick)
                return;
            // Keeps the next sweep from mistaking the old, long interval for a pause.
            Volatile.Write(ref _sweptAt, clock.Now.Ticks);
            Volatile.Write(ref _tick, Math.Max(MinTick, Math.Min(wanted, _tick / 2)));
        }
        TickShortened?.Invoke();
    }

    // Removes the idle slots. A permit may start in such a slot at the same moment. Then either IsUntouched notices the
    // new permit, or PermitSlot.Start sees IsRetired and adds the slot again.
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
            DropRetired(pool);
    }

    private static void DropRetired(ConcurrentQueue<PermitSlot> pool)
    {
        while (pool.TryPeek(out var oldest) && oldest.IsRetired)
            pool.TryDequeue(out _);
    }

    private ConcurrentQueue<PermitSlot> Pool(Type type) =>
        _pools.GetOrAdd(type, static _ => new ConcurrentQueue<PermitSlot>());
}
