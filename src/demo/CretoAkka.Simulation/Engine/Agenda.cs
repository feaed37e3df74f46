namespace CretoAkka.Simulation.Engine;

/// <summary>
/// The virtual clock and its event queue. Events that are due at the same time run in insertion order.
/// </summary>
internal sealed class Agenda
{
    // Detects a busy loop: an event that keeps scheduling another event for the same time.
    private const int MostAtOnce = 10_000;

    private Entry[] _heap = new Entry[1024];
    private int _count;
    private long _planned;
    private int _atOnce;

    /// <summary>The virtual time, which starts at zero.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The number of events that have run.</summary>
    public long Happened { get; private set; }

    /// <summary>Schedules an event. If its time has passed, it runs as soon as possible.</summary>
    public void At(TimeSpan due, Action action)
    {
        if (_count == _heap.Length)
            Array.Resize(ref _heap, _count * 2);
        Rise(_count++, new Entry(Math.Max(due.Ticks, Now.Ticks), _planned++, action));
    }

    /// <summary>
    /// Runs the next event if it is due by the given time. Otherwise moves the clock to that time and returns false.
    /// </summary>
    public bool Advance(TimeSpan until)
    {
        if (_count == 0 || _heap[0].Due > until.Ticks)
        {
            Now = until;
            return false;
        }
        var next = _heap[0];
        var last = _heap[--_count];
        _heap[_count] = default;
        if (_count > 0)
            Sink(last);
        _atOnce = next.Due == Now.Ticks ? _atOnce + 1 : 0;
        ViolationException.Unless(_atOnce < MostAtOnce, "busy", $"time stands still at {Now}");
        Now = TimeSpan.FromTicks(next.Due);
        Happened++;
        next.Action();
        return true;
    }

    private void Rise(int at, in Entry entry)
    {
        while (at > 0)
        {
            var parent = (at - 1) >> 2;
            if (!entry.IsBefore(_heap[parent]))
                break;
            _heap[at] = _heap[parent];
            at = parent;
        }
        _heap[at] = entry;
    }

    // A 4-ary heap has half the levels of a binary heap, and siblings share cache lines.
    private void Sink(in Entry entry)
    {
        var at = 0;
        while (true)
        {
            var first = (at << 2) + 1;
            if (first >= _count)
                break;
            var least = first;
            for (var child = first + 1; child < Math.Min(first + 4, _count); child++)
            {
                if (_heap[child].IsBefore(_heap[least]))
                    least = child;
            }
            if (!_heap[least].IsBefore(entry))
                break;
            _heap[at] = _heap[least];
            at = least;
        }
        _heap[at] = entry;
    }

    private readonly record struct Entry(long Due, long Order, Action Action)
    {
        public bool IsBefore(in Entry other) => Due < other.Due || (Due == other.Due && Order < other.Order);
    }
}

#pragma warning disable RS0030 // The pure core takes time as an argument. This provider reads virtual time only.

/// <summary>Virtual time for types that take a <see cref="TimeProvider"/>. Starts no timers.</summary>
/// <param name="now">Reads the virtual clock.</param>
internal sealed class VirtualTime(Func<TimeSpan> now) : TimeProvider
{
    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override long GetTimestamp() => now().Ticks;
}
