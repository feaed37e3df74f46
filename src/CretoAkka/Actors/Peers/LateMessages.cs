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
internal sealed class LateMessages(IActorRef supervisor, StopTally tally)
    : DirectActorRef(supervisor.Path / "late-messages", provider: null)
{
    /// <summary>Begins to listen. Calling it again changes nothing.</summary>
    public void Listen(ExtendedActorSystem system)
    {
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
                break;
            case TerminationHook:
                tally.Log();
                sender.Tell(TerminationHookDone.Instance, this);
                break;
        }
    }
}
