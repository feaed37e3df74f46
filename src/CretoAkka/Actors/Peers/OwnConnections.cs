using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka.Peers;

/// <summary>Connects peers through the application's own connections. Thread-safe.</summary>
internal sealed class OwnConnections(
    ExtendedActorSystem system, PeerTable peers, PeerAddresses addresses, NodeContext node)
{
    /// <summary>Gives a peer a connection, or with null lets it wait for its first one.</summary>
    public void Use(PeerId peer, string target, IPeerConnection? connection)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        var gate = peers.Hold(peer);
        addresses.Connect(gate, before => before switch
        {
            null when !gate.Peer.Settings.Session => throw new ArgumentException(
                $"Peer '{peer}' has no session, but a connection needs one: set session = on for it.", nameof(peer)),
            null => CreateTransport(peer, target, connection),
            ConnectionTransport known => connection is null ? known : known.Use(target, connection),
            _ => throw new ArgumentException($"Peer '{peer}' is an actor of this node: remove it first.", nameof(peer)),
        });
    }

    /// <inheritdoc cref="PeerCircuits.Disconnect"/>
    public bool Disconnect(PeerId peer, IPeerConnection connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        if (peers.Find(peer)?.Peer is not { OwnTransport: ConnectionTransport transport } known
            || !transport.TryClose(connection))
            return false;
        object change = transport.IsUp
            ? new ChannelProtocol.ConnectionChanged()
            : new ChannelProtocol.Hinted(peer, PeerHint.MayBeGone);
        known.Actor.Tell(change, ActorRefs.NoSender);
        return true;
    }

    /// <inheritdoc cref="PeerCircuits.Receive"/>
    public bool Receive(PeerId peer, ReadOnlySpan<byte> frame)
    {
        var gate = peers.Find(peer);
        if (gate?.Peer.OwnTransport is ConnectionTransport transport)
            return transport.Receive(frame, gate.Peer.Actor);
        node.MessageLog.Inbound.NotRead(peer, "frame", "the peer has no connection: call Connect first");
        return false;
    }

    // A node with connections of its own may have no port of Akka.Remote, so its table of types is its protection.
    private ConnectionTransport CreateTransport(PeerId peer, string target, IPeerConnection? connection)
    {
        ClassSwitch.Of(system).TurnOff();
        return new(system, node.MessageLog, peer, target, connection);
    }
}
