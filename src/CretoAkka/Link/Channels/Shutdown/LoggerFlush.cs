using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Waits until Akka's loggers have handled what is in their mailboxes, but for at most two seconds. A logger that is
/// stopped sooner passes the rest to the console. Thread-safe.
/// </summary>
internal sealed class LoggerFlush : DirectActorRef
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private Action? _done;
    private int _awaited;

    private LoggerFlush(ActorPath path, int loggers, Action done)
        : base(path, provider: null) => (_awaited, _done) = (loggers, done);

    /// <summary>Begins to wait.</summary>
    /// <param name="guardian">The system guardian, whose children the loggers are.</param>
    /// <param name="scheduler">Ends the wait for a logger that hangs.</param>
    /// <param name="done">Called once, on any thread.</param>
    public static void Begin(IActorRef guardian, IScheduler scheduler, Action done)
    {
        // Akka names them "log1-DefaultLogger" and so on.
        var loggers = LiveActor.ChildrenOf(guardian)
            .Where(static child => child.Path.Name is ['l', 'o', 'g', >= '0' and <= '9', ..]).ToList();
        if (loggers.Count == 0)
        {
            done();
            return;
        }
        var flush = new LoggerFlush(guardian.Path / "creto-logger-flush", loggers.Count, done);
        loggers.ForEach(logger => logger.Tell(new Identify(nameof(LoggerFlush)), flush));
        scheduler.ScheduleTellOnce(MaxWait, flush, ReceiveTimeout.Instance, ActorRefs.NoSender);
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is ReceiveTimeout || Interlocked.Decrement(ref _awaited) == 0)
            Interlocked.Exchange(ref _done, null)?.Invoke();
    }
}
