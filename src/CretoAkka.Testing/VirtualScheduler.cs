using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.TestKit;

namespace CretoAkka.Testing;

/// <summary>
/// Akka's <see cref="TestScheduler"/> with a queue of timers of its own. Akka's queue fires some cancelled timers, and
/// does not show when the next timer is due. Any thread may set timers, and one thread advances the time.
/// </summary>
internal class VirtualScheduler : TestScheduler, IScheduler, IAdvancedScheduler
{
    /// <summary>The value for <c>akka.scheduler.implementation</c>.</summary>
    public const string TypeName = "CretoAkka.Testing.VirtualScheduler, CretoAkka.Testing";

    private readonly Lock _lock = new();
    private readonly PriorityQueue<Entry, (TimeSpan Due, long Number)> _timers = new();
    private readonly DateTimeOffset _start;
    private readonly TestSchedulerClock _clock;
    private long _added;
    private bool _hasFired;

    /// <summary>Akka creates the scheduler from <see cref="TypeName"/>.</summary>
    public VirtualScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        _start = Now;
        _clock = new(this);
        // Tests may call Advance, which cannot be overridden. This timer of the base class fires in each such call.
        // It is due in the past, so a timer that a test sets on the base class is always counted separately.
        ScheduleRepeatedly(TimeSpan.FromTicks(-1), TimeSpan.FromTicks(-1), FireDue);
    }

    /// <summary>The virtual time since the start.</summary>
    protected TimeSpan Elapsed => Now - _start;

    /// <summary>Returns the time until the next timer is due, or null if no timer is set.</summary>
    public TimeSpan? UntilNextTimer()
    {
        lock (_lock)
        {
            while (_timers.TryPeek(out var timer, out var order))
            {
                if (!timer.IsCancelled)
                    return order.Due - Elapsed;
                _timers.Dequeue();
            }
            return null;
        }
    }

    /// <summary>Advances the time. A periodic timer fires at most once, and its next period starts then.</summary>
    /// <returns>Whether a timer fired.</returns>
    public bool Step(TimeSpan step)
    {
        _hasFired = false;
        if (_clock.TryMove(step))
            FireDue();
        else
            Advance(step);
        return _hasFired;
    }

    void ITellScheduler.ScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender) =>
        Add(delay, new(() => receiver.Tell(message, sender)));

    void ITellScheduler.ScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, new(() => receiver.Tell(message, sender), Cancelable: cancelable));

    void ITellScheduler.ScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender) =>
        Add(initialDelay, new(() => receiver.Tell(message, sender), interval));

    void ITellScheduler.ScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) =>
        Add(initialDelay, new(() => receiver.Tell(message, sender), interval, cancelable));

    void IActionScheduler.ScheduleOnce(TimeSpan delay, Action action) => Add(delay, new(action));

    void IActionScheduler.ScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Add(delay, new(action, Cancelable: cancelable));

    void IActionScheduler.ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action) =>
        Add(initialDelay, new(action, interval));

    void IActionScheduler.ScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, new(action, interval, cancelable));

    void IRunnableScheduler.ScheduleOnce(TimeSpan delay, IRunnable action) => Add(delay, new(action.Run));

    void IRunnableScheduler.ScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Add(delay, new(action.Run, Cancelable: cancelable));

    void IRunnableScheduler.ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action) =>
        Add(initialDelay, new(action.Run, interval));

    void IRunnableScheduler.ScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, new(action.Run, interval, cancelable));

    private void Add(TimeSpan delay, Entry timer)
    {
        lock (_lock)
            _timers.Enqueue(timer, (Elapsed + (delay > TimeSpan.Zero ? delay : TimeSpan.Zero), ++_added));
    }

    // Timers that are set meanwhile wait for the next step, so that a timer without a delay cannot loop for ever.
    private void FireDue()
    {
        var last = Interlocked.Read(ref _added);
        while (RemoveDue(last) is { } timer)
        {
            if (timer.IsCancelled)
                continue;
            _hasFired = true;
            if (timer.Interval is { } interval)
                Add(interval, timer);
            timer.Fire();
        }
    }

    private Entry? RemoveDue(long last)
    {
        lock (_lock)
        {
            var isDue = _timers.TryPeek(out _, out var order) && order.Due <= Elapsed && order.Number <= last;
            return isDue ? _timers.Dequeue() : null;
        }
    }

    private readonly record struct Entry(Action Fire, TimeSpan? Interval = null, ICancelable? Cancelable = null)
    {
        public bool IsCancelled => Cancelable?.IsCancellationRequested == true;
    }
}
