namespace CretoAkka;

/// <summary>
/// A connection to one peer that the application provides, for example a TCP connection. It carries the messages
/// between the circuits of the two nodes, instead of Akka.Remote. Pass it to
/// <see cref="PeerCircuits.Connect(PeerId, string, IPeerConnection)"/>.
/// </summary>
public interface IPeerConnection
{
    /// <summary>
    /// Sends one frame to the peer, where the application passes it to
    /// <see cref="PeerCircuits.Receive(PeerId, ReadOnlySpan{byte})"/>. Frames must arrive whole and in order. A
    /// connection that breaks may lose the most recent frames.
    /// </summary>
    /// <remarks>
    /// The peer's circuit calls this method, never concurrently. The method must not block: put the frame into a
    /// buffer, and let another task write it. If the method throws, the connection counts as closed.
    /// </remarks>
    /// <param name="frame">The bytes of the frame. They never change, so you need not copy them.</param>
    void Send(ReadOnlyMemory<byte> frame);

    /// <summary>
    /// Asks the application to close this connection and reconnect. Called if an answer of the peer is due and nothing
    /// has arrived for 15 s, as happens when a firewall silently drops the connection. The default implementation does
    /// nothing.
    /// </summary>
    /// <remarks>
    /// This method must not block. Call <see cref="PeerCircuits.Disconnect"/> when the connection is closed; until then
    /// the request is repeated every 15 s.
    /// </remarks>
    void RequestClose()
    {
    }
}
