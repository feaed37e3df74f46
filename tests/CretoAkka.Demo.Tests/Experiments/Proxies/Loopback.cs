using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Experiments.Tests.Proxies;

/// <summary>A server socket on a free port of 127.0.0.1, and clients.</summary>
internal sealed class Loopback : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public Loopback()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    public Task<Socket> AcceptAsync() => _listener.AcceptAsync().WaitAsync(Await.Limit);

    public static async Task<Socket> ConnectAsync(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, port).WaitAsync(Await.Limit);
        return socket;
    }

    public void Dispose() => _listener.Dispose();
}
