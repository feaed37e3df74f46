using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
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

    private void Open(SessionProtocol.OpenStream stream, IActorRef sender)
    {
        (CircuitGate Gate, string Name, string Address)? known = null;
        node.Streams.Open(stream, OnMessage, why => node.MessageLog.Inbound.NotRead(stream.From, "frame", why));

        // The frames of a peer that was added under its own name belong to it for as long as it has their address.
        void OnMessage(object message)
        {
            var frame = message as SessionProtocol.IFrame;
            if (known is ({ IsRetired: false, Peer: var peer }, var name, var address)
                && frame?.From == name && ReferenceEquals(peer.Address, address))
            {
                peer.Actor.Tell(message, sender);
                return;
            }
            Receive(message, sender);
            if (frame is not null && node.HasStarted && PeerId.IsValid(frame.From)
                && peers.Find(frame.From) is { IsService: false, Peer.Address: { } added } gate
                && gate.Peer.Node == sender.Path.Address && !gate.Peer.IsSelf)
                known = (gate, frame.From, added);
        }
    }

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
