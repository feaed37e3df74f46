using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace CretoAkka.EndToEnd.Tests;

/// <summary>A proxy on loopback that can swallow the bytes of a connection without closing it.</summary>
internal sealed class TcpProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<Connection> _connections = [];

    public TcpProxy(int target)
    {
        Target = target;
        _listener.Start();
        _ = Task.Run(AcceptAsync);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The port for new connections.</summary>
    public int Target { get; set; }

    /// <summary>Connections whose first bytes contain this text are swallowed from now on.</summary>
    public string? Blocked { get; set; }

    public void SwallowOpenConnections()
    {
        foreach (var connection in _connections)
            connection.IsSwallowed = true;
    }

    public void CloseOpenConnections()
    {
        while (_connections.TryDequeue(out var connection))
        {
            connection.Near.Dispose();
            connection.Far.Dispose();
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        CloseOpenConnections();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            var near = await _listener.AcceptSocketAsync();
            var connection = new Connection(near, new(SocketType.Stream, ProtocolType.Tcp));
            _connections.Enqueue(connection);
            _ = ServeAsync(connection);
        }
    }

    private async Task ServeAsync(Connection connection)
    {
        using Socket near = connection.Near, far = connection.Far;
        await far.ConnectAsync(IPAddress.Loopback, Target);
        await Task.WhenAny(ForwardAsync(connection, near, far), ForwardAsync(connection, far, near));
    }

    private async Task ForwardAsync(Connection connection, Socket from, Socket to)
    {
        var buffer = new byte[64 << 10];
        while (await from.ReceiveAsync(buffer) is > 0 and var count)
        {
            connection.First ??= Encoding.Latin1.GetString(buffer, 0, count);
            connection.IsSwallowed |= Blocked is { } text && connection.First.Contains(text, StringComparison.Ordinal);
            if (!connection.IsSwallowed)
                await to.SendAsync(buffer.AsMemory(0, count));
        }
    }

    private sealed record Connection(Socket Near, Socket Far)
    {
        public string? First { get; set; }

        public bool IsSwallowed { get; set; }
    }
}
