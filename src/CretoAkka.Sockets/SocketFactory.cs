using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>Resolves host names, and creates sockets with the configured options.</summary>
internal sealed class SocketFactory(TransportSettings settings)
{
    public async Task<Socket> ListenAsync(CancellationToken cancellation)
    {
        var address = await ResolveAsync(settings.Hostname, cancellation).ConfigureAwait(false);
        var socket = Create(address);
        try
        {
            Configure(socket); // The receive buffer must have its size before TCP negotiates the window.
            if (settings.SharesPort) // Outside Windows, this option also sets SO_REUSEPORT.
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, settings.Port));
            socket.Listen(settings.Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellation)
    {
        var address = AnyToLoopback(await ResolveAsync(host, cancellation).ConfigureAwait(false));
        var socket = Create(address);
        try
        {
            Configure(socket);
            await socket.ConnectAsync(address, port, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Configure(Socket socket)
    {
        socket.NoDelay = settings.NoDelay;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, settings.KeepAlive);
        if (settings.SendBufferSize is { } send)
            socket.SendBufferSize = send;
        if (settings.ReceiveBufferSize is { } receive)
            socket.ReceiveBufferSize = receive;
    }

    // A node without a host name has the address 0.0.0.0, which not every operating system can dial.
    private static IPAddress AnyToLoopback(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
        : address;

    private static bool IsLinkLocal(IPAddress address) =>
        address.IsIPv6LinkLocal || address.GetAddressBytes() is [169, 254, _, _];

    private Socket Create(IPAddress address)
    {
        var family = settings.EnforcesFamily ? settings.DnsFamily : address.AddressFamily;
        var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        if (family == AddressFamily.InterNetworkV6)
            socket.DualMode = !settings.EnforcesFamily;
        return socket;
    }

    // Picks the same address as DotNetty, so that a caller dials the address on which its peer listens.
    private async Task<IPAddress> ResolveAsync(string host, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(host, out var literal))
            return literal;
        var addresses = await Dns.GetHostAddressesAsync(host, cancellation).WaitAsync(cancellation)
            .ConfigureAwait(false);
        return addresses.Where(address => address.AddressFamily == settings.DnsFamily).MinBy(IsLinkLocal)
            ?? throw new SocketException(
                (int)SocketError.NoData, $"{host} has no address of the family that dns-use-ipv6 selects");
    }
}
