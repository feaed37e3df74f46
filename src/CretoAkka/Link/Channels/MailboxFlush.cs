using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Streams;
using CretoAkka.Payloads;

namespace CretoAkka.Channels;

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

    private readonly Dictionary<IActorRef, MailboxReading> _backlogs;
    private readonly HashSet<IActorRef> _unfinished;

    public static Props Props(IEnumerable<IActorRef> actors) => Akka.Actor.Props.Create(() => new MailboxFlush(actors));

    /// <summary>For <see cref="Props"/> only.</summary>
    public MailboxFlush(IEnumerable<IActorRef> actors)
    {
        _backlogs = actors.ToDictionary(actor => actor, Read);
        _unfinished = [.. _backlogs.Keys];
        Receive<CheckDue>(_ => Check());
        Receive<ActorIdentity>(answer =>
        {
            _unfinished.Remove((IActorRef)answer.MessageId);
            EndIfFinished();
        });
        Timers.StartPeriodicTimer(CheckDue.Instance, CheckDue.Instance, Interval);
        Check();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (_unfinished.Count > 0)
            Logging.GetLogger(Context.System, typeof(MailboxFlush)).Warning(
                "This node stops before {Count} of its actors have handled their messages, which may be lost: {Paths}. "
                + "To wait longer, raise creto.session.flush-timeout",
                _unfinished.Count,
                string.Join(", ", _unfinished.Take(MaxNamed).Select(actor => actor.Path.ToStringWithoutAddress())));
    }

    private static MailboxReading Read(IActorRef actor) => LiveActor.Of(actor)?.ReadMailbox() ?? default;

    private void Check()
    {
        _unfinished.RemoveWhere(LiveActor.HasStopped);
        foreach (var (actor, first) in _backlogs)
        {
            if (Read(actor) is { Waiting: > 0 } latest && latest.Taken - first.Taken < first.Waiting)
                continue;
            _backlogs.Remove(actor);
            if (_unfinished.Contains(actor))
                actor.Tell(new Identify(actor));
        }
        EndIfFinished();
    }

    private void EndIfFinished()
    {
        if (_unfinished.Count > 0)
            return;
        Context.Parent.Tell(ShutdownFlush.Done.Instance);
        Context.Stop(Self);
    }

    private sealed class CheckDue : ILocalMessage, IDeadLetterSuppression
    {
        public static readonly CheckDue Instance = new();
    }
}
