using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.TestKit;

namespace CretoAkka.Testing;

/// <summary>
/// Extends Akka's <see cref="TestScheduler"/> to report whether a step fired a timer. A step that fires no timer causes
/// no messages, so the test need not wait for the actors afterwards. Thread-safe.
/// </summary>
/// <param name="config">The configuration of the actor system.</param>
/// <param name="log">The log of the actor system.</param>
internal sealed class VirtualScheduler(Config config, ILoggingAdapter log)
    : TestScheduler(config, log), IScheduler, IAdvancedScheduler
{
    /// <summary>The value for <c>akka.scheduler.implementation</c>.</summary>
    public const string TypeName = "CretoAkka.Testing.VirtualScheduler, CretoAkka.Testing";

    private readonly Lock _lock = new();
    private readonly PriorityQueue<Entry, DateTimeOffset> _entries = new();

    /// <summary>Advances the time.</summary>
    /// <returns>Whether a timer fired.</returns>
    public bool Step(TimeSpan step)
    {
        var fires = RemoveDue(Now + step);
        Advance(step);
        return fires;
    }

    void ITellScheduler.ScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender)
    {
        TrackTimer(delay);
        ScheduleTellOnce(delay, receiver, message, sender);
    }

    void ITellScheduler.ScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
    {
        TrackTimer(delay, cancelable: cancelable);
        ScheduleTellOnce(delay, receiver, message, sender, cancelable);
    }

    void ITellScheduler.ScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender)
    {
        TrackTimer(initialDelay, interval);
        ScheduleTellRepeatedly(initialDelay, interval, receiver, message, sender);
    }

    void ITellScheduler.ScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable)
    {
        TrackTimer(initialDelay, interval, cancelable);
        ScheduleTellRepeatedly(initialDelay, interval, receiver, message, sender, cancelable);
    }

    void IActionScheduler.ScheduleOnce(TimeSpan delay, Action action)
    {
        TrackTimer(delay);
        ScheduleOnce(delay, action);
    }

    void IActionScheduler.ScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable)
    {
        TrackTimer(delay, cancelable: cancelable);
        ScheduleOnce(delay, action, cancelable);
    }

    void IActionScheduler.ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action)
    {
        TrackTimer(initialDelay, interval);
        ScheduleRepeatedly(initialDelay, interval, action);
    }

    void IActionScheduler.ScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable)
    {
        TrackTimer(initialDelay, interval, cancelable);
        ScheduleRepeatedly(initialDelay, interval, action, cancelable);
    }

    void IRunnableScheduler.ScheduleOnce(TimeSpan delay, IRunnable action)
    {
        TrackTimer(delay);
        ScheduleOnce(delay, action);
    }

    void IRunnableScheduler.ScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable)
    {
        TrackTimer(delay, cancelable: cancelable);
        ScheduleOnce(delay, action, cancelable);
    }

    void IRunnableScheduler.ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action)
    {
        TrackTimer(initialDelay, interval);
        ScheduleRepeatedly(initialDelay, interval, action);
    }

    void IRunnableScheduler.ScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable)
    {
        TrackTimer(initialDelay, interval, cancelable);
        ScheduleRepeatedly(initialDelay, interval, action, cancelable);
    }

    private void TrackTimer(TimeSpan delay, TimeSpan? interval = null, ICancelable? cancelable = null)
    {
        lock (_lock)
            _entries.Enqueue(new(interval, cancelable), Now + delay);
    }

    private bool RemoveDue(DateTimeOffset until)
    {
        var fires = false;
        lock (_lock)
        {
            while (_entries.TryPeek(out var entry, out var due) && due <= until)
            {
                _entries.Dequeue();
                if (entry.Cancelable?.IsCancellationRequested == true)
                    continue;
                fires = true;
                if (entry.Interval is { } interval)
                    _entries.Enqueue(entry, due + interval);
            }
        }
        return fires;
    }

    private readonly record struct Entry(TimeSpan? Interval, ICancelable? Cancelable);
}
