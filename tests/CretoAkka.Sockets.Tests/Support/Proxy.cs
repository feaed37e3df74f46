using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>A TCP proxy on loopback that can split, stall, cut and reset its connections.</summary>
internal sealed class Proxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<Socket> _sockets = [];
    private volatile TaskCompletionSource? _stall;

    public Proxy() => _listener.Start();

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The maximum number of bytes forwarded in one write.</summary>
    public int ChunkSize { get; init; } = 64 << 10;

    /// <summary>Starts to forward connections, and returns the address to dial.</summary>
    public Address To(Address target)
    {
        _ = Task.Run(() => AcceptAsync(target.Port!.Value));
        return target.WithPort(Port);
    }

    public void Stall() => _stall = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume() => _stall?.TrySetResult();

    /// <summary>Drops every packet that comes to the proxy, also those of new connections. Linux only.</summary>
    public void Cut() => Array.ForEach([_listener.Server, .. _sockets], PacketFilter.DropAll);

    public void Heal() => Array.ForEach([_listener.Server, .. _sockets], PacketFilter.Remove);

    public void Reset()
    {
        while (_sockets.TryDequeue(out var socket))
            socket.Close(timeout: 0);
    }

    public void Dispose()
    {
        _listener.Dispose();
        Reset();
        Resume();
    }

    private async Task AcceptAsync(int port)
    {
        while (true)
        {
            var (near, far) = (await _listener.AcceptSocketAsync(), new Socket(SocketType.Stream, ProtocolType.Tcp));
            await far.ConnectAsync(IPAddress.Loopback, port);
            _ = Task.WhenAll(ForwardAsync(near, far), ForwardAsync(far, near));
        }
    }

    private async Task ForwardAsync(Socket from, Socket to)
    {
        _sockets.Enqueue(from);
        (to.NoDelay, from.ReceiveBufferSize) = (true, 256_000);
        var buffer = new byte[ChunkSize];
        while (await from.ReceiveAsync(buffer) is > 0 and var count)
        {
            await (_stall?.Task ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await to.SendAsync(buffer.AsMemory(0, count));
        }
        to.Shutdown(SocketShutdown.Send);
    }
}
