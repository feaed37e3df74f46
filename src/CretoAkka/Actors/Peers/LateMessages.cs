using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Logs;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Peers;

/// <summary>
/// Reports the messages that become dead letters while the node stops, because their circuit's actor has ended. This is
/// no actor, because the application's actors may stop after all of the library's. Thread-safe.
/// </summary>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class LateMessages(IActorRef supervisor, StopTally tally)
    : DirectActorRef(supervisor.Path / "late-messages", provider: null)
{
    /// <summary>Begins to listen. Calling it again changes nothing.</summary>
    public void Listen(EventStream events) => events.Subscribe(this, typeof(DeadLetter));

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is DeadLetter { Message: ICommand command and (Send or Relay), Recipient.Path: var path }
            && (path.Equals(supervisor.Path) || supervisor.Path.Equals(path.Parent)))
            tally.Add(command.Peer, count: 1);
    }
}
