using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Http.Tests;

/// <summary>A port that refuses connections. It stays bound, so that no server of another test can take it.</summary>
internal sealed class DeadPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public DeadPort(int port = 0) => _socket.Bind(new IPEndPoint(IPAddress.Loopback, port));

    public Uri Address => new($"http://{_socket.LocalEndPoint}");

    public void Dispose() => _socket.Dispose();
}
