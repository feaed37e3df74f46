using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Sockets;

/// <summary>Resolves host names, and creates sockets with the configured options.</summary>
/// <param name="settings">The transport's settings.</param>
/// <param name="onBufferRefused">Gets the key of a buffer size that the system has refused.</param>
internal sealed class SocketFactory(TransportSettings settings, Action<string>? onBufferRefused = null)
{
    public Func<string, CancellationToken, Task<IPAddress[]>> LookUp { get; init; } = Dns.GetHostAddressesAsync;

    public Action<Socket, SocketOptionName, int> SetSize { get; init; } =
        static (socket, buffer, size) => socket.SetSocketOption(SocketOptionLevel.Socket, buffer, size);

    public async Task<Socket> ListenAsync(CancellationToken cancellation)
    {
        var address = (await ResolveAsync(settings.Hostname, cancellation).ConfigureAwait(false))[0];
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

    public async Task<Socket> ConnectAsync(IPAddress address, int port, CancellationToken cancellation)
    {
        var socket = Create(address);
        try
        {
            Configure(socket);
            await socket.ConnectAsync(AnyToLoopback(address), port, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the addresses of a host. The first is DotNetty's choice, on which a peer listens.</summary>
    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(host, out var literal))
            return [literal];
        var addresses = (await LookUp(host, cancellation).WaitAsync(cancellation).ConfigureAwait(false))
            .Where(address => address.AddressFamily == settings.DnsFamily || !settings.EnforcesFamily)
            .OrderBy(address => address.AddressFamily != settings.DnsFamily).ThenBy(IsLinkLocal).ToArray();
        return addresses.Length > 0
            ? addresses
            : throw new SocketException(
                (int)SocketError.NoData, $"{host} has no address of the family that dns-use-ipv6 selects");
    }

    public void Configure(Socket socket)
    {
        socket.NoDelay = settings.NoDelay;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, settings.KeepAlive);
        SetBuffer(socket, SocketOptionName.SendBuffer, settings.SendBufferSize);
        SetBuffer(socket, SocketOptionName.ReceiveBuffer, settings.ReceiveBufferSize);
    }

    /// <summary>Lets Linux acknowledge several packets at once, until the connection is quiet for a moment.</summary>
    /// <remarks>A direct path has no answers on which the acknowledgements could ride, so each is a packet.</remarks>
    public static void DelayAcknowledgements(Socket socket)
    {
        const int TcpQuickAck = 12;
        try
        {
            if (OperatingSystem.IsLinux())
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpQuickAck, [0, 0, 0, 0]);
        }
        catch (SocketException)
        {
            // A sandbox may lack the option. The connection works without it.
        }
    }

    // Linux reduces a size that is above its limit, while macOS refuses it. DotNetty then keeps the system's size too.
    private void SetBuffer(Socket socket, SocketOptionName buffer, int? bytes)
    {
        try
        {
            if (bytes is { } size)
                SetSize(socket, buffer, size);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.NoBufferSpaceAvailable)
        {
            onBufferRefused?.Invoke(buffer == SocketOptionName.SendBuffer ? "send-buffer-size" : "receive-buffer-size");
        }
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
}
