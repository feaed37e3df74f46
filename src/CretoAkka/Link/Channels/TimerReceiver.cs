using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Channels;

/// <summary>
/// Passes the message of a channel's timer to the circuit's actor. If the actor is busy serializing a message, the
/// timer's thread also sends the waiting acknowledgement. Thread-safe.
/// </summary>
/// <remarks>
/// The acknowledgement of a request waits for the reply to ride on. A large reply can take a second to serialize, and
/// the peer would take that for a hang.
/// </remarks>
internal sealed class TimerReceiver(IActorRef actor, SendQueue queue, Action sendAck) : DirectActorRef(actor)
{
    private readonly IActorRef _actor = actor;

    protected override void TellInternal(object message, IActorRef sender)
    {
        _actor.Tell(message, sender);
        if (queue.IsSerializing)
            sendAck();
    }
}
