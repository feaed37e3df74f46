using Akka.Actor;

namespace CretoAkka.Channels;

/// <summary>
/// A message that wakes an actor at a given time, or somewhat earlier. The actor then checks what is due and sets the
/// next one.
/// </summary>
/// <remarks>
/// A message that is already set for the same time or earlier is kept. So setting one again costs nothing, unlike with
/// Akka's timers.
/// </remarks>
internal struct WakeUp
{
    // Schedulers limit the length of a timer.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private ICancelable? _scheduled;
    private TimeSpan _at;

    /// <summary>Makes sure that the actor gets the message in time.</summary>
    /// <param name="context">The context of the actor.</param>
    /// <param name="message">The message.</param>
    /// <param name="at">When to send it; a time in the past: at once; null: never.</param>
    /// <param name="now">The time, on the same scale.</param>
    public void Set(IActorContext context, object message, TimeSpan? at, TimeSpan now)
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
        _scheduled = context.System.Scheduler.ScheduleTellOnceCancelable(wait, context.Self, message, context.Self);
    }

    /// <summary>
    /// Cancels the message, or forgets one that has arrived. A message that was already sent still arrives.
    /// </summary>
    public void Cancel()
    {
        _scheduled?.Cancel();
        _scheduled = null;
    }
}
