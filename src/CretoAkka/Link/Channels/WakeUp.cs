using Akka.Actor;
using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Channels;

/// <summary>
/// The timer of a channel. It sends a message at a given time or earlier. The circuit's actor then checks what is due,
/// and sets the timer again. Not thread-safe.
/// </summary>
/// <remarks>
/// Akka's default scheduler fires up to two ticks late, which is too coarse for acknowledgements, so a timer of .NET
/// takes its place. Any other scheduler is used as it is, because it may keep its own time.
/// </remarks>
internal sealed class WakeUp(ActorSystem system, TimeProvider time, IActorRef receiver, object message) : IDisposable
{
    // Schedulers limit the length of a timer.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan Precision = TimeSpan.FromMilliseconds(5);

    private ITimer? _precise;
    private ICancelable? _scheduled;
    private TimeSpan? _at;

    /// <summary>Returns how late a wake-up may be, unless the machine is overloaded.</summary>
    public static TimeSpan MaxLateness(ActorSystem system) =>
        IsPrecise(system) ? Precision : system.Settings.Config.GetTimeSpan("akka.scheduler.tick-duration");

    /// <summary>Sets the timer, unless it is already set to fire early enough. Null asks for no wake-up.</summary>
    public void Set(TimeSpan? at, TimeSpan now)
    {
        if (_at > now && _at <= at)
            return;
        Reset();
        if (at is not { } due)
            return;
        var wait = due > now ? Times.Min(due - now, MaxDelay) : TimeSpan.Zero;
        _at = now + wait;
        if (IsPrecise(system))
            SetPrecise(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(wait.TotalMilliseconds))));
        else
            _scheduled = system.Scheduler.ScheduleTellOnceCancelable(wait, receiver, message, receiver);
    }

    /// <summary>Lets the next call set the timer anew. Call it on each wake-up, because a timer may be early.</summary>
    public void Reset()
    {
        _at = null;
        _scheduled?.Cancel();
        _scheduled = null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Reset();
        _precise?.Dispose();
    }

    private static bool IsPrecise(ActorSystem system) => system.Scheduler is HashedWheelTimerScheduler;

    private void SetPrecise(TimeSpan wait)
    {
        if (_precise is null)
            _precise = time.CreateTimer(_ => Fire(), state: null, wait, Timeout.InfiniteTimeSpan);
        else
            _precise.Change(wait, Timeout.InfiniteTimeSpan);
    }

    // An exception on the thread of a timer would end the process.
    private void Fire()
    {
        try
        {
            receiver.Tell(message, receiver);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            system.Log.Error(e, "The timer of a circuit cannot wake its actor");
        }
    }
}
