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
internal sealed class ShutdownFlush : ReceiveActor, IWithTimers
{
    private int _left;

    public static Props Props(IReadOnlyCollection<IActorRef> circuits, TimeSpan timeout, IActorRef asker) =>
        Akka.Actor.Props.Create(() => new ShutdownFlush(circuits, timeout, asker));

    /// <summary>For <see cref="Props"/> only.</summary>
    public ShutdownFlush(IReadOnlyCollection<IActorRef> circuits, TimeSpan timeout, IActorRef asker)
    {
        _left = circuits.Count;
        Receive<Done>(_ =>
        {
            _left--;
            EndIfDone(asker);
        });
        Receive<TimeOver>(_ =>
        {
            _left = 0;
            EndIfDone(asker);
        });
        foreach (var circuit in circuits)
            circuit.Tell(new Begin(timeout));
        Timers.StartSingleTimer(TimeOver.Instance, TimeOver.Instance, timeout);
        EndIfDone(asker);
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

    private void EndIfDone(IActorRef asker)
    {
        if (_left > 0)
            return;
        asker.Tell(Done.Instance);
        Context.Stop(Self);
    }

    /// <summary>The node is stopping: send queued messages now, and end those that cannot be sent.</summary>
    /// <param name="Timeout">How long the shutdown waits at most for the queued messages to be sent.</param>
    internal sealed record Begin(TimeSpan Timeout) : ChannelProtocol.IChannelMessage;

    /// <summary>The flush is complete.</summary>
    internal sealed class Done : ILocalMessage
    {
        public static readonly Done Instance = new();
    }

    private sealed class TimeOver : ILocalMessage
    {
        public static readonly TimeOver Instance = new();
    }
}
