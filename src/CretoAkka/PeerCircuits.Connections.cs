using Akka.Actor;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka;

/// <content>Peers that are reached over the application's own connections, without Akka.Remote.</content>
public sealed partial class PeerCircuits
{
    /// <summary>
    /// Sends a peer's messages over a connection that the application provides, replacing any earlier connection.
    /// Waiting messages are sent in order, and messages that were lost with the earlier connection are sent again. Adds
    /// the peer if it is unknown.
    /// </summary>
    /// <remarks>
    /// Both nodes call this method for each other, and pass each frame that arrives to
    /// <see cref="Receive(PeerId, ReadOnlySpan{byte})"/>. The application must know who is at the other end of a
    /// connection, for example from a certificate or from its own handshake.
    /// </remarks>
    /// <param name="peer">The name of the peer, as set in the peer's own <c>creto.node</c>.</param>
    /// <param name="target">
    /// The path of the actor that receives the messages on the peer's node, such as <c>/user/replica</c>.
    /// </param>
    /// <param name="connection">The connection.</param>
    /// <exception cref="ArgumentException">
    /// The peer has an address, or is an actor of this node, or has no session.
    /// </exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void Connect(PeerId peer, string target, IPeerConnection connection)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        ArgumentNullException.ThrowIfNull(connection);
        UseConnection(peer, target, connection);
    }

    /// <summary>
    /// Adds a peer whose first connection is still to come. Its messages wait for that connection, or take a detour.
    /// Does nothing if the peer already has a connection.
    /// </summary>
    /// <param name="peer">The name of the peer, as set in the peer's own <c>creto.node</c>.</param>
    /// <param name="target">The path of the actor that receives the messages on the peer's node.</param>
    /// <exception cref="ArgumentException">
    /// The peer has an address, or is an actor of this node, or has no session.
    /// </exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void ExpectConnection(PeerId peer, string target)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        UseConnection(peer, target, connection: null);
    }

    private void UseConnection(PeerId peer, string target, IPeerConnection? connection)
    {
        var gate = _peers.Hold(peer);
        _peers.Connect(gate, before => before switch
        {
            null when !gate.Peer.Settings.Session => throw new ArgumentException(
                $"Peer '{peer}' has no session, but a connection needs one: set session = on for it.", nameof(peer)),
            null => CreateTransport(peer, target, connection),
            ConnectionTransport known => connection is null ? known : known.Use(target, connection),
            _ => throw new ArgumentException($"Peer '{peer}' is an actor of this node: remove it first.", nameof(peer)),
        });
    }

    // A node with connections of its own may have no port of Akka.Remote, so its table of types is its protection.
    private ConnectionTransport CreateTransport(PeerId peer, string target, IPeerConnection? connection)
    {
        ClassSwitch.Of(_system).TurnOff();
        return new(_system, _node.MessageLog, peer, target, connection);
    }

    /// <summary>
    /// Stops using a connection that was closed. If an earlier connection to the peer is still open, that connection is
    /// used again. Otherwise the circuit opens after 100 ms, and messages wait for the next connection within the
    /// limits of <c>creto.circuit-breaker.fallback</c>.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="connection">The connection that was closed.</param>
    /// <returns>Whether the connection was in use. A connection that was replaced is no longer in use.</returns>
    public bool Disconnect(PeerId peer, IPeerConnection connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        if (_peers.Find(peer)?.Peer is not { OwnTransport: ConnectionTransport transport } known
            || !transport.TryClose(connection))
            return false;
        object change = transport.IsUp
            ? ChannelProtocol.ConnectionChanged.Instance
            : new ChannelProtocol.Hinted(peer, PeerHint.MayBeGone);
        known.Actor.Tell(change, ActorRefs.NoSender);
        return true;
    }

    /// <summary>Handles a frame that came from a peer over a connection of the application. Thread-safe.</summary>
    /// <param name="peer">The peer at the other end of the connection.</param>
    /// <param name="frame">The frame, exactly as the peer passed it to its <see cref="IPeerConnection"/>.</param>
    /// <returns>
    /// False if the frame was dropped: it is damaged, it names another peer as its sender, or <paramref name="peer"/>
    /// has no connection. The log gives the reason, and the caller should close the connection.
    /// </returns>
    public bool Receive(PeerId peer, ReadOnlySpan<byte> frame)
    {
        var gate = _peers.Find(peer);
        if (gate?.Peer.OwnTransport is ConnectionTransport transport)
            return transport.Receive(frame, gate.Peer.Actor);
        _node.MessageLog.NotRead(peer, "frame", $"the peer has no connection: call {nameof(Connect)} first");
        return false;
    }
}
