using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Inbound;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Delays the node's shutdown until it has sent its queued messages, and has handled those that it has acknowledged.
/// The flush runs in its own phase of Akka's <see cref="CoordinatedShutdown"/>.
/// </summary>
/// <remarks>
/// An orderly stop has these stages:
/// <list type="number">
/// <item>The circuits send their backlog. The node still accepts messages, for peers that are stopping too.</item>
/// <item>The node defers new messages except replies, and the receiving actors empty their mailboxes.</item>
/// <item>The node defers replies to actors too, and the actors handle those that came meanwhile.</item>
/// <item>The descendants and routees of those actors finish the work that was passed on to them.</item>
/// <item>The circuits send the answers. They may pass messages to the fallback router.</item>
/// <item>The router passes what it holds to the circuits of healthy peers, which then flush once more.</item>
/// <item>
/// When all instances are that far, the application's actors are stopped. The last two stages then run again, for the
/// messages from <c>PostStop</c>. Akka, too, stops those actors before its remoting.
/// </item>
/// <item>
/// When all actors have stopped, <see cref="LateMessages"/> logs what was dropped, and <see cref="LoggerFlush"/> waits
/// for the loggers.
/// </item>
/// </list>
/// <see cref="ShutdownTasks"/> starts the flush. A <see cref="ShutdownDrain"/> sends for each circuit, and a
/// <see cref="MailboxFlush"/> waits for the actors.
/// </remarks>
internal sealed class ShutdownFlush : ReceiveActor, IWithTimers
{
    // An actor may never finish, so the wait for that gets only this share of the remaining time.
    private const double ShareOfActors = 0.8;

    private readonly Queue<Action> _stages;
    private readonly IActorRef _asker;
    private int _awaited;
    private IActorRef? _abandoned;

    /// <summary>Creates the actor, which begins the flush at once.</summary>
    /// <param name="circuits">The actors of all circuits. They are enumerated anew for each stage.</param>
    /// <param name="router">The fallback router.</param>
    /// <param name="node">Has the actors that get messages from peers, and the log of dropped messages.</param>
    /// <param name="begin">The request to flush.</param>
    /// <param name="asker">Gets <see cref="Done"/> when the flush is complete, or its time is over.</param>
    public static Props Props(
        IEnumerable<IActorRef> circuits, IActorRef router, NodeContext node, Begin begin, IActorRef asker) =>
        Akka.Actor.Props.Create(() => new ShutdownFlush(circuits, router, node, begin, asker));

    /// <summary>For <see cref="Props"/> only.</summary>
    public ShutdownFlush(
        IEnumerable<IActorRef> circuits, IActorRef router, NodeContext node, Begin begin, IActorRef asker)
    {
        var (recipients, deadline) = (node.Recipients, Now + begin.Timeout);
        Action[] preparation = begin.IsLast ? [() => StopApplication(begin.Timeout / 2)] :
        [
            () => Request(circuits, new Begin(begin.Timeout / 2)),
            .. DrainWith(Intake.Replies),
            .. DrainWith(Intake.RepliesToAsks),
            () => AwaitDescendants(recipients, Times.Max(deadline - Now, TimeSpan.Zero) * ShareOfActors),
        ];
        _stages = new([
            .. preparation,
            () => Request(circuits, begin),
            () => Request([router], begin),
            () => Request(circuits, begin with { AwaitsPings = true }),
        ]);
        _asker = asker;
        Receive<object>(answer => answer is Done or ActorIdentity, _ =>
        {
            if (!Sender.Equals(_abandoned))
                OnAnswer();
        });
        Receive<Abandon>(wait =>
        {
            Context.Stop(_abandoned = wait.Actor);
            OnAnswer();
        });
        Receive<TimeOver>(_ => End());
        Timers.StartSingleTimer(new TimeOver(), new TimeOver(), begin.Timeout);
        Advance();

        Action[] DrainWith(Intake intake) =>
        [
            () => recipients.Intake = intake,
            () => Request(circuits, new Identify(null)), // Each circuit finishes the frame that it is delivering.
            () => AwaitMailboxes(recipients, followsWork: false),
        ];
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Makes the circuits of a supervisor flush during a coordinated shutdown.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="supervisor">The supervisor, which handles <see cref="Begin"/>.</param>
    /// <param name="timeout">The maximum duration of the flush. Zero disables the flush.</param>
    /// <param name="log">Receives a warning if the shutdown phase is shorter than the timeout.</param>
    public static void Register(ExtendedActorSystem system, IActorRef supervisor, TimeSpan timeout, ILoggingAdapter log)
    {
        ShutdownTasks.Get(system).Add(phase =>
        {
            if (timeout > phase.Timeout)
            {
                log.Warning(
                    "creto.session.flush-timeout = {Timeout} is longer than the shutdown phase {Phase} allows. Raise "
                    + "{Key}",
                    timeout, phase.Name, $"{AkkaDefaults.Phases}.{phase.Name}.timeout");
            }
            phase.AddFlush(supervisor, Times.Min(timeout, phase.MaxWait));
        });
    }

    private void OnAnswer()
    {
        Timers.Cancel(nameof(Abandon));
        _awaited--;
        Advance();
    }

    private void Advance()
    {
        while (_awaited == 0 && _stages.TryDequeue(out var stage))
            stage();
        if (_awaited == 0)
            End();
    }

    private void Request(IEnumerable<IActorRef> actors, object request)
    {
        foreach (var actor in actors)
        {
            _awaited++;
            actor.Tell(request);
        }
    }

    // The last flush keeps the other half of the time, because actors that are still stopping slow it down.
    private void StopApplication(TimeSpan time)
    {
        _awaited++;
        var stop = Context.ActorOf(ApplicationStop.Props().WithDispatcher(Context.Props.Dispatcher).AsLocal());
        Timers.StartSingleTimer(nameof(Abandon), new Abandon(stop), time);
    }

    private IActorRef AwaitMailboxes(Recipients recipients, bool followsWork)
    {
        _awaited++;
        var props = MailboxFlush.Props(recipients.All, followsWork);
        return Context.ActorOf(props.WithDispatcher(Context.Props.Dispatcher).AsLocal());
    }

    private void AwaitDescendants(Recipients recipients, TimeSpan time) =>
        Timers.StartSingleTimer(nameof(Abandon), new Abandon(AwaitMailboxes(recipients, followsWork: true)), time);

    private void End()
    {
        _asker.Tell(new Done());
        Context.Stop(Self);
    }

    /// <summary>The node is stopping: send queued messages now, and end those that cannot be sent.</summary>
    /// <param name="Timeout">How long the shutdown waits at most for the queued messages to be sent.</param>
    /// <param name="IsLast">Whether this is the second flush, which stops the application's actors first.</param>
    internal sealed record Begin(TimeSpan Timeout, bool IsLast = false) : ChannelProtocol.IChannelMessage
    {
        /// <summary>Whether to wait for a peer that is cut off. That must take no time from any other stage.</summary>
        public bool AwaitsPings { get; init; }
    }

    /// <summary>The flush is complete.</summary>
    internal sealed record Done : ILocalMessage, IDeadLetterSuppression;

    private sealed record Abandon(IActorRef Actor) : ILocalMessage;

    private sealed record TimeOver : ILocalMessage;
}
