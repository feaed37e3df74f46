using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Channels;

/// <summary>
/// Wakes a circuit's actor when a waiting acknowledgement is due. Akka's own scheduler is too coarse for that: its
/// timers fire up to two ticks late. Used only by the circuit's actor.
/// </summary>
internal sealed class AckTimer : IDisposable
{
    private static readonly TimeSpan Precision = TimeSpan.FromMilliseconds(5);

    private readonly ITimer _timer;
    private TimeSpan? _at;

    /// <summary>Creates a timer that is not set.</summary>
    /// <param name="time">Provides the timer.</param>
    /// <param name="wake">Called on another thread when the timer fires.</param>
    /// <param name="log">Gets the exceptions of <paramref name="wake"/>, which would otherwise end the process.</param>
    public AckTimer(TimeProvider time, Action wake, ILoggingAdapter log) => _timer = time.CreateTimer(
        _ =>
        {
            try
            {
                wake();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                log.Error(e, "An acknowledgement cannot be sent");
            }
        },
        state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Returns whether an actor system needs this timer. A scheduler for tests keeps its own time.</summary>
    public static bool IsNeeded(ActorSystem system) => system.Scheduler is HashedWheelTimerScheduler;

    /// <summary>Returns how late the wake-up for an acknowledgement may be, unless the machine is overloaded.</summary>
    public static TimeSpan MaxLateness(ActorSystem system) =>
        IsNeeded(system) ? Precision : system.Settings.Config.GetTimeSpan("akka.scheduler.tick-duration");

    /// <summary>Sets the timer, unless it is already set to fire early enough.</summary>
    public void Set(TimeSpan at, TimeSpan now)
    {
        if (at <= now || (_at > now && _at <= at))
            return;
        _at = at;
        _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling((at - now).TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Lets the next call set the timer anew. Call it on each wake-up, because a timer may be early.</summary>
    public void Reset() => _at = null;

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();
}
