using Akka.Actor;
using Akka.Event;
using Akka.Routing;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;
using CretoAkka.Payloads;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Waits until some actors have handled the messages that are in their mailboxes now, and then tells its parent
/// <see cref="ShutdownFlush.Done"/>. If it is stopped earlier, it warns about the actors that have not finished.
/// </summary>
/// <remarks>
/// An actor answers <see cref="Identify"/> when its running handler has ended. That message could overtake others in a
/// priority mailbox, so it is sent only after the actor has taken as many messages as were waiting.
/// </remarks>
internal sealed class MailboxFlush : ReceiveActor, IWithTimers
{
    private const int MaxNamed = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<IActorRef, MailboxReading> _backlogs = [];
    private readonly HashSet<IActorRef> _unfinished = [];
    private readonly ActorFamilies? _families;

    /// <summary>Creates the actor, which begins to wait at once.</summary>
    /// <param name="actors">The actors to wait for.</param>
    /// <param name="followsWork">
    /// Whether to go on until their whole <see cref="ActorFamilies"/> are idle, which may never happen.
    /// </param>
    public static Props Props(IEnumerable<IActorRef> actors, bool followsWork) =>
        Akka.Actor.Props.Create(() => new MailboxFlush(actors, followsWork));

    /// <summary>For <see cref="Props"/> only.</summary>
    public MailboxFlush(IEnumerable<IActorRef> actors, bool followsWork)
    {
        _families = followsWork ? new(actors) : null;
        Receive<CheckDue>(_ => Check());
        Receive<ActorIdentity>(answer => OnFinished((IActorRef)answer.MessageId));
        Receive<Routees>(routees =>
        {
            _families?.Add(routees);
            OnFinished(Sender);
        });
        Timers.StartPeriodicTimer(new CheckDue(), new CheckDue(), Interval);
        Await(actors);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (_unfinished.Count > 0)
            Logging.GetLogger(Context.System, typeof(MailboxFlush)).Warning(
                "This node stops before {Count} of its actors have handled their messages, which may be lost: {Paths}. "
                + "If they have a backlog, raise creto.session.flush-timeout. If a timer or a polling loop keeps them "
                + "busy, waiting does not help: stop them in a task of CoordinatedShutdown",
                _unfinished.Count,
                string.Join(", ", _unfinished.Take(MaxNamed).Select(actor => actor.Path.ToStringWithoutAddress())));
    }

    private static MailboxReading Read(IActorRef actor) => LiveActor.Of(actor)?.ReadMailbox() ?? default;

    private void Await(IEnumerable<IActorRef> actors)
    {
        foreach (var actor in actors.Where(_unfinished.Add))
            _backlogs[actor] = Read(actor);
        if (_unfinished.Count > 0)
        {
            Check();
            return;
        }
        Context.Parent.Tell(new ShutdownFlush.Done());
        Context.Stop(Self);
    }

    private void Check()
    {
        _unfinished.RemoveWhere(LiveActor.HasStopped);
        foreach (var (actor, first) in _backlogs)
        {
            var latest = Read(actor);
            if (latest.Waiting > 0 && latest.Taken - first.Taken < first.Waiting)
                continue;
            _backlogs.Remove(actor);
            _families?.OnCheck(actor, latest);
            if (_unfinished.Contains(actor))
                actor.Tell(LiveActor.IsGroup(actor) ? GetRoutees.Instance : new Identify(actor));
        }
        ContinueIfFinished();
    }

    private void OnFinished(IActorRef actor)
    {
        _unfinished.Remove(actor);
        ContinueIfFinished();
    }

    private void ContinueIfFinished()
    {
        if (_unfinished.Count == 0)
            Await(_families?.Unchecked() ?? []);
    }

    private sealed record CheckDue : ILocalMessage, IDeadLetterSuppression;
}
