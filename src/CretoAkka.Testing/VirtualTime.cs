using Akka.Actor;
using Akka.TestKit;

namespace CretoAkka.Testing;

/// <summary>
/// The clock of an actor system that uses Akka's <see cref="TestScheduler"/>. The clock and its timers move only when
/// the scheduler advances, so <c>Task.Delay(span, time)</c> also runs in virtual time. Thread-safe.
/// </summary>
internal sealed class VirtualTime : TimeProvider
{
    /// <summary>The moment at which every virtual clock starts.</summary>
    public static readonly DateTimeOffset Start = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private DateTimeOffset _origin;
    private volatile TestScheduler? _scheduler;

    /// <summary>
    /// The virtual time that has passed since <see cref="Follow"/> was called. Zero before that call.
    /// </summary>
    public TimeSpan Elapsed => _scheduler is { } scheduler ? scheduler.Now - _origin : TimeSpan.Zero;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Binds the clock to the scheduler of an actor system. Before that, the clock stands still.</summary>
    /// <exception cref="InvalidOperationException">
    /// The actor system does not use a <see cref="TestScheduler"/>.
    /// </exception>
    public void Follow(ActorSystem system)
    {
        if (system.Scheduler is not TestScheduler scheduler)
            throw new InvalidOperationException(
                $"The time of actor system '{system.Name}' is not virtual: create it with VirtualCircuits.Setup().");
        if (ReferenceEquals(_scheduler, scheduler))
            return;
        _origin = scheduler.Now;
        _scheduler = scheduler;
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Start + Elapsed;

    /// <inheritdoc/>
    public override long GetTimestamp() => Elapsed.Ticks;

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException"><see cref="Follow"/> has not been called yet.</exception>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var scheduler = _scheduler
            ?? throw new InvalidOperationException("This virtual time follows no actor system yet: call Follow.");
        var timer = new VirtualTimer(scheduler, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }
}

/// <summary>
/// A timer on a virtual scheduler. A timer with a due time of zero fires when the time next advances.
/// </summary>
internal sealed class VirtualTimer(IAdvancedScheduler scheduler, Action elapsed) : ITimer
{
    private readonly Lock _lock = new();
    private long _arming; // Grows with each Change, so that callbacks of earlier schedules can be ignored.
    private bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        lock (_lock)
        {
            _arming++;
            if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                Arm(_arming, dueTime, period);
            return !_isDisposed;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _arming++;
        }
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private void Arm(long arming, TimeSpan dueTime, TimeSpan period) =>
        scheduler.ScheduleOnce(dueTime, () => Elapse(arming, period));

    private void Elapse(long arming, TimeSpan period)
    {
        lock (_lock)
        {
            if (arming != _arming)
                return;
            if (period > TimeSpan.Zero)
                Arm(arming, period, period);
        }
        elapsed();
    }
}
