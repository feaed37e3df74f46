using Akka.Actor;

namespace CretoAkka.Channels;

/// <summary>
/// A timer that sends a message to an actor at a given time, or earlier. The actor then checks what is due, and sets
/// the timer again.
/// </summary>
/// <remarks>
/// If the timer is already set for the same time or earlier, it is left unchanged. Setting it repeatedly is therefore
/// cheap, unlike with Akka's timers.
/// </remarks>
internal struct WakeUp
{
    // Schedulers limit the length of a timer.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private ICancelable? _scheduled;
    private TimeSpan _at;

    /// <summary>Schedules a message to the actor, unless the timer is already set to fire early enough.</summary>
    /// <param name="context">The context of the actor to wake up.</param>
    /// <param name="receiver">Passes the message to the actor.</param>
    /// <param name="message">The message that wakes the actor.</param>
    /// <param name="at">
    /// When to send the message. A time in the past sends it at once, and null cancels the timer.
    /// </param>
    /// <param name="now">The current time, from the same clock as <paramref name="at"/>.</param>
    public void Set(IActorContext context, IActorRef receiver, object message, TimeSpan? at, TimeSpan now)
    {
        if (_scheduled is not null && _at > now && _at <= at)
            return;
        Cancel();
        if (at is not { } due)
            return;
        var wait = due > now ? due - now : TimeSpan.Zero;
        if (wait > MaxDelay)
            wait = MaxDelay;
        _at = now + wait;
        _scheduled = context.System.Scheduler.ScheduleTellOnceCancelable(wait, receiver, message, context.Self);
    }

    /// <summary>
    /// Cancels the timer, or resets it after it has fired. A message that was already sent still arrives.
    /// </summary>
    public void Cancel()
    {
        _scheduled?.Cancel();
        _scheduled = null;
    }
}
