using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Logs;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Peers;

/// <summary>
/// Counts the messages that become dead letters while the node stops, because their circuit's actor has ended. Logs the
/// tally in a termination hook, which Akka runs after the application's actors have stopped and before its loggers
/// stop. This is no actor, because the application's actors may outlive all of the library's. Thread-safe.
/// </summary>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class LateMessages(IActorRef supervisor, StopTally tally, ILoggingAdapter log)
    : DirectActorRef(supervisor.Path / "late-messages", provider: null)
{
    private static readonly TimeSpan MaxWaitForLoggers = TimeSpan.FromSeconds(2);

    private IScheduler? _scheduler;
    private IActorRef? _waitingGuardian;
    private int _awaitedLoggers;
    private bool _warnsOfNextDrop;

    /// <summary>Logs an error if the actor system goes on without the supervisor, which has just stopped.</summary>
    /// <remarks>A guardian that stops its children answers nothing any more.</remarks>
    public void OnSupervisorStopped(IActorRef guardian) => guardian.Tell(new Identify(nameof(OnEarlyStop)), this);

    /// <summary>Begins to listen. Calling it again changes nothing.</summary>
    public void Listen(ExtendedActorSystem system)
    {
        _scheduler = system.Scheduler;
        if (system.EventStream.Subscribe(this, typeof(DeadLetter)))
            system.SystemGuardian.Tell(RegisterTerminationHook.Instance, this);
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case DeadLetter { Message: ICommand command and (Send or Relay), Recipient.Path: var path }
                when path.Equals(supervisor.Path) || supervisor.Path.Equals(path.Parent):
                tally.Add(command.Peer, count: 1);
                if (Interlocked.Exchange(ref _warnsOfNextDrop, false))
                    log.Warning(
                        "Messages for {Peer} and all other peers are dropped, because the circuits have been stopped. "
                        + "Restart this node",
                        command.Peer);
                break;
            case ActorIdentity { MessageId: nameof(OnEarlyStop), Subject: not null }:
                OnEarlyStop();
                break;
            case TerminationHook:
                tally.Log();
                AwaitLoggers(guardian: sender);
                break;
            case ActorIdentity { MessageId: nameof(AwaitLoggers) } when Interlocked.Decrement(ref _awaitedLoggers) == 0:
            case ReceiveTimeout:
                EndHook();
                break;
        }
    }

    private void OnEarlyStop()
    {
        log.Error(
            "The circuits have been stopped although the actor system runs, so no message leaves or arrives. Do not "
            + "stop {Supervisor}, as a PoisonPill to /user/* does. Restart this node",
            supervisor.Path.ToStringWithoutAddress());
        Volatile.Write(ref _warnsOfNextDrop, true);
    }

    // Akka stops the loggers next, and a stopped logger passes the rest of its mailbox to the console.
    private void AwaitLoggers(IActorRef guardian)
    {
        var loggers = tally.HasWarned ? LoggersOf(guardian) : [];
        (_waitingGuardian, _awaitedLoggers) = (guardian, loggers.Count);
        loggers.ForEach(logger => logger.Tell(new Identify(nameof(AwaitLoggers)), this));
        if (loggers.Count == 0)
            EndHook();
        else
            _scheduler!.ScheduleTellOnce(MaxWaitForLoggers, this, ReceiveTimeout.Instance, ActorRefs.NoSender);
    }

    private void EndHook() =>
        Interlocked.Exchange(ref _waitingGuardian, null)?.Tell(TerminationHookDone.Instance, this);

    // Akka names them "log1-DefaultLogger" and so on.
    private static List<IActorRef> LoggersOf(IActorRef guardian) => [.. LiveActor.ChildrenOf(guardian)
        .Where(static child => child.Path.Name is ['l', 'o', 'g', >= '0' and <= '9', ..])];
}
