namespace CretoAkka;

/// <summary>
/// A connection of the application to one peer, for example a TCP connection. It carries the messages between the
/// circuits of both nodes, where Akka.Remote does not. Give it to
/// <see cref="PeerCircuits.Connect(PeerId, string, IPeerConnection)"/>.
/// </summary>
public interface IPeerConnection
{
    /// <summary>
    /// Sends one frame to the peer, whose program gives it to
    /// <see cref="PeerCircuits.Receive(PeerId, ReadOnlySpan{byte})"/>. Frames must arrive whole and in their order; a
    /// connection may lose the last ones when it breaks.
    /// </summary>
    /// <remarks>
    /// The circuit of the peer calls it, never twice at the same time. It must not block: put the frame into a buffer,
    /// and let another task write it. If it throws, the connection counts as closed.
    /// </remarks>
    /// <param name="frame">The bytes. They do not change later, so they need no copy.</param>
    void Send(ReadOnlyMemory<byte> frame);

    /// <summary>
    /// Asks the application to close this connection and to connect again, because nothing has arrived over it for 15 s
    /// although the peer owes an answer. A firewall may have forgotten it. The default does nothing.
    /// </summary>
    /// <remarks>
    /// It must not block. Call <see cref="PeerCircuits.Disconnect"/> when the connection is closed; until then the
    /// request is repeated every 15 s.
    /// </remarks>
    void RequestClose()
    {
    }
}
