using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace CretoAkka.Benchmarks.Remote;

/// <summary>One end of a TCP connection on loopback. Frames are length-prefixed.</summary>
internal sealed class SocketConnection : IPeerConnection, IDisposable
{
    private const int MaxFrameBytes = 128_000;

    private readonly NetworkStream _stream;
    private readonly Channel<ReadOnlyMemory<byte>> _frames = Channel.CreateUnbounded<ReadOnlyMemory<byte>>();

    private SocketConnection(Socket socket, PeerCircuits circuits, PeerId peer, string target)
    {
        socket.NoDelay = true;
        _stream = new NetworkStream(socket, ownsSocket: true);
        circuits.Connect(peer, target, this);
        _ = Write();
        _ = Read(circuits, peer); // Ends when the stream is disposed.
    }

    /// <summary>Connects two nodes, and returns both ends.</summary>
    public static SocketConnection[] Join(PeerCircuits one, PeerCircuits other, string target)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        return [new(socket, one, other.Self, target), new(listener.AcceptSocket(), other, one.Self, target)];
    }

    public void Send(ReadOnlyMemory<byte> frame) => _frames.Writer.TryWrite(frame);

    public void Dispose() => _stream.Dispose();

    private async Task Write()
    {
        var buffer = new byte[sizeof(int) + MaxFrameBytes];
        await foreach (var frame in _frames.Reader.ReadAllAsync())
        {
            BitConverter.TryWriteBytes(buffer, frame.Length);
            frame.CopyTo(buffer.AsMemory(sizeof(int)));
            await _stream.WriteAsync(buffer.AsMemory(0, sizeof(int) + frame.Length));
        }
    }

    private async Task Read(PeerCircuits circuits, PeerId peer)
    {
        var buffer = new byte[MaxFrameBytes];
        while (true)
        {
            await _stream.ReadExactlyAsync(buffer.AsMemory(0, sizeof(int)));
            var length = BitConverter.ToInt32(buffer);
            await _stream.ReadExactlyAsync(buffer.AsMemory(0, length));
            circuits.Receive(peer, buffer.AsSpan(0, length));
        }
    }
}
