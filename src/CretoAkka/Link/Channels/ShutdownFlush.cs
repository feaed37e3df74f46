using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Payloads;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>
/// Delays the node's shutdown until every circuit has sent its queued messages or has given up on its peer. The flush
/// runs in its own phase of Akka's <see cref="CoordinatedShutdown"/>.
/// </summary>
/// <remarks>
/// The flush has three stages. The circuits come first, because they may pass messages to the fallback router. The
/// router then passes what it holds to the circuits of healthy peers, so the circuits flush once more.
/// </remarks>
internal sealed class ShutdownFlush : ReceiveActor, IWithTimers
{
    private readonly Queue<IEnumerable<IActorRef>> _stages;
    private readonly Begin _begin;
    private readonly IActorRef _asker;
    private int _awaited;

    /// <summary>Creates the actor, which begins the flush at once.</summary>
    /// <param name="circuits">The actors of all circuits. They are enumerated anew for each stage.</param>
    /// <param name="router">The fallback router.</param>
    /// <param name="begin">The request to flush.</param>
    /// <param name="asker">Gets <see cref="Done"/> when the flush is complete, or its time is over.</param>
    public static Props Props(IEnumerable<IActorRef> circuits, IActorRef router, Begin begin, IActorRef asker) =>
        Akka.Actor.Props.Create(() => new ShutdownFlush(circuits, router, begin, asker));

    /// <summary>For <see cref="Props"/> only.</summary>
    public ShutdownFlush(IEnumerable<IActorRef> circuits, IActorRef router, Begin begin, IActorRef asker)
    {
        _stages = new([circuits, [router], circuits]);
        _begin = begin;
        _asker = asker;
        Receive<Done>(_ =>
        {
            _awaited--;
            Advance();
        });
        Receive<TimeOver>(_ => End());
        Timers.StartSingleTimer(TimeOver.Instance, TimeOver.Instance, begin.Timeout);
        Advance();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Makes the circuits of a supervisor flush during a coordinated shutdown.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="supervisor">The supervisor, which handles <see cref="Begin"/>.</param>
    /// <param name="timeout">The maximum duration of the flush. Zero disables the flush.</param>
    /// <param name="log">Receives a warning if the shutdown phase is shorter than the timeout.</param>
    public static void Register(ExtendedActorSystem system, IActorRef supervisor, TimeSpan timeout, ILoggingAdapter log)
    {
        if (timeout == TimeSpan.Zero)
            return;
        ShutdownTasks.Get(system).Add(phase =>
        {
            if (timeout > phase.Timeout)
            {
                log.Warning(
                    "creto.session.flush-timeout = {Timeout} is longer than the shutdown phase {Phase} allows. Raise "
                    + "{Key}",
                    timeout, phase.Name, $"{AkkaDefaults.Phases}.{phase.Name}.timeout");
            }
            var time = timeout < phase.Room ? timeout : phase.Room;
            phase.Ask(supervisor, new Begin(time));
        });
    }

    private void Advance()
    {
        while (_awaited == 0 && _stages.TryDequeue(out var stage))
        {
            foreach (var actor in stage)
            {
                _awaited++;
                actor.Tell(_begin);
            }
        }
        if (_awaited == 0)
            End();
    }

    private void End()
    {
        _asker.Tell(Done.Instance);
        Context.Stop(Self);
    }

    /// <summary>The node is stopping: send queued messages now, and end those that cannot be sent.</summary>
    /// <param name="Timeout">How long the shutdown waits at most for the queued messages to be sent.</param>
    internal sealed record Begin(TimeSpan Timeout) : ChannelProtocol.IChannelMessage;

    /// <summary>The flush is complete.</summary>
    internal sealed class Done : ILocalMessage, IDeadLetterSuppression
    {
        public static readonly Done Instance = new();
    }

    private sealed class TimeOver : ILocalMessage
    {
        public static readonly TimeOver Instance = new();
    }
}
