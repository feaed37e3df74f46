using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>
/// Receives the session messages of other nodes and passes each message to the circuit actor of the sending peer, on
/// the delivering thread. This bypasses the supervisor's mailbox, which all peers would otherwise share. Thread-safe.
/// </summary>
/// <remarks>
/// Messages from unknown peers and from services go to the supervisor. Messages of other types become dead letters,
/// unless the one Ask that has the same path is waiting for its reply.
/// </remarks>
internal sealed class InboundEntryPoint(
    ExtendedActorSystem system, PeerTable peers, NodeContext node, IActorRef supervisor)
    : DirectActorRef(system.Provider.RootPath / "temp" / supervisor.Path.Name, system.Provider)
{
    private readonly InboundNames _names = new(peers, node);

    /// <summary>Opens the entry point. It stays open until the actor system terminates.</summary>
    public static void Open(ExtendedActorSystem system, PeerTable peers, NodeContext node, IActorRef supervisor) =>
        PermanentTempName.Add(system, new InboundEntryPoint(system, peers, node, supervisor));

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is SessionProtocol.Hello { Cluster: not null })
            supervisor.Tell(message, sender); // A cluster sensor may have to see it first.
        else if (message is SessionProtocol.IInbound inbound && _names.Of(inbound, sender) is { } peer)
            (peers.FindSender(peer)?.Peer.Actor ?? supervisor).Tell(message, sender);
        else if (message is SessionProtocol.OpenStream stream && PeerId.IsValid(stream.From))
            Open(stream, sender);
        else if (message is not SessionProtocol.IInbound && PermanentTempName.HiddenAsk(Provider, Path.Name) is { } ask)
            ask.Tell(message, sender);
        else
            Provider.DeadLetters.Tell(message, sender);
    }

    private void Open(SessionProtocol.OpenStream stream, IActorRef sender) => node.Streams.Open(
        stream, message => Receive(message, sender), why => node.MessageLog.Inbound.NotRead(stream.From, "frame", why));

    // An acknowledgement finds its circuit as it does on a frame. One for a session that has ended says nothing new.
    private void Receive(object message, IActorRef sender)
    {
        if (message is SessionProtocol.IInbound)
            TellInternal(message, sender);
        else if (message is SessionProtocol.IAck ack)
            node.OpenSessions.TryPass(ack);
        else
            Provider.DeadLetters.Tell(message, sender);
    }
}
