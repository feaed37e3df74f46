using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Logs;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Counts the messages that become dead letters while the node stops, because their circuit's actor has ended. Logs the
/// tally in a termination hook, which Akka runs after the application's actors have stopped and before its loggers
/// stop. This is no actor, because the application's actors may outlive all of the library's. Thread-safe.
/// </summary>
internal sealed class LateMessages(IActorRef supervisor, StopTally tally, ILoggingAdapter log)
    : DirectActorRef(supervisor.Path / "late-messages", provider: null)
{
    private IScheduler? _scheduler;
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
                OnTermination(guardian: sender);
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

    // Akka stops the loggers as soon as the hook is done.
    private void OnTermination(IActorRef guardian)
    {
        tally.Log();
        if (tally.HasWarned)
            LoggerFlush.Begin(guardian, _scheduler!, EndHook);
        else
            EndHook();

        void EndHook() => guardian.Tell(TerminationHookDone.Instance, this);
    }
}
