using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Replicas.Http;

/// <summary>
/// Sockets on consecutive ports. They listen before anything else starts, so no other process can take a port between
/// the check and its use. Early connections wait in the backlog.
/// </summary>
internal sealed class HttpPorts : IDisposable
{
    /// <summary>The port at which the search for a free range starts.</summary>
    public const int DefaultFirst = 5080;

    private const int Backlog = 128;
    private readonly ImmutableArray<Socket> _sockets;

    private HttpPorts(int first, ImmutableArray<Socket> sockets)
    {
        First = first;
        _sockets = sockets;
    }

    public int First { get; }

    /// <summary>The socket of the replica with this index, from 0.</summary>
    public Socket this[int index] => _sockets[index];

    /// <summary>
    /// Binds <paramref name="count"/> loopback ports starting at <paramref name="first"/>, either all or none.
    /// </summary>
    /// <exception cref="PortTakenException">A port is in use. The first such port is reported.</exception>
    public static HttpPorts Take(int first, int count) => Take(new IPEndPoint(IPAddress.Loopback, first), count);

    /// <summary>Binds consecutive ports on the given local address, either all or none.</summary>
    /// <exception cref="PortTakenException">A port is in use. The first such port is reported.</exception>
    public static HttpPorts Take(IPEndPoint endpoint, int count)
    {
        var first = endpoint.Port;
        var sockets = ImmutableArray.CreateBuilder<Socket>(count);
        try
        {
            for (var port = first; port < first + count; port++)
                sockets.Add(Listen(new IPEndPoint(endpoint.Address, port)));
            return new HttpPorts(first, sockets.ToImmutable());
        }
        catch (PortTakenException)
        {
            foreach (var socket in sockets)
                socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Binds the first range of <paramref name="count"/> free ports at or after <paramref name="from"/>.
    /// </summary>
    /// <exception cref="PortTakenException">There is no free range up to port 65535.</exception>
    public static HttpPorts TakeFree(int count, int from = DefaultFirst)
    {
        while (true)
        {
            try
            {
                return Take(from, count);
            }
            catch (PortTakenException taken) when (taken.Port + count <= IPEndPoint.MaxPort)
            {
                from = taken.Port + 1;
            }
        }
    }

    public void Dispose()
    {
        foreach (var socket in _sockets)
            socket.Dispose();
    }

    private static Socket Listen(IPEndPoint endpoint)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new PortTakenException(endpoint.Port, e, endpoint.Address);
        }
    }
}

/// <summary>A requested port cannot be bound. The message is one sentence, suitable for users.</summary>
internal sealed class PortTakenException(int port, Exception? inner = null, IPAddress? address = null)
    : Exception(
        string.Create(CultureInfo.InvariantCulture, $"port {port} is taken on {address ?? IPAddress.Loopback}"), inner)
{
    public int Port { get; } = port;
}
