using System.Net;
using System.Net.Sockets;
using Akka.Configuration;

namespace CretoAkka.Sockets.Tests;

public sealed class DiallerTests(Certificates certificates) : TransportTest(certificates)
{
    [Theory]
    [InlineData("", "fe80::1 ::1 127.0.0.1", "127.0.0.1 ::1 fe80::1")]
    [InlineData("", "::1", "::1")]
    [InlineData("dns-use-ipv6 = on", "127.0.0.1 ::1", "::1 127.0.0.1")]
    [InlineData("enforce-ip-family = on", "::1 127.0.0.1", "127.0.0.1")]
    public async Task The_address_that_dotnetty_would_dial_comes_first(string settings, string found, string ordered) =>
        Assert.Equal(
            Parse(ordered), await Sockets(Task.FromResult(Parse(found)), settings).ResolveAsync("peer", default));

    [LinuxTheory]
    [InlineData("::1 127.0.0.1")]
    public async Task An_address_that_refuses_costs_no_time(string addresses)
    {
        using var peer = Listen("127.0.0.1");

        using var socket = await DialAsync(addresses, peer).WaitAsync(Await.Limit);

        Assert.Equal(peer.LocalEndPoint, socket.RemoteEndPoint);
    }

    [LinuxTheory(NeedsIPv6 = true)]
    [InlineData("::1")]
    public async Task A_silent_address_delays_the_next_by_half_a_second(string first)
    {
        using var peer = Listen("127.0.0.1");
        using var silent = Listen(first, PortOf(peer));
        using var filler = FillBacklog(silent);

        var dialling = DialAsync($"{first} 127.0.0.1", peer);
        Time.Advance(TimeSpan.FromMilliseconds(500));

        using var socket = await dialling.WaitAsync(Await.Limit);
        Assert.Equal(peer.LocalEndPoint, socket.RemoteEndPoint);
    }

    [LinuxTheory]
    [InlineData("::1 127.0.0.1", "the connection to ::1 or 127.0.0.1")]
    [InlineData(null, "the look-up of peer")]
    public async Task A_timeout_names_the_step_that_took_too_long(string? addresses, string step)
    {
        using var silent = Listen("127.0.0.1");
        using var filler = FillBacklog(silent);
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(7), Time);

        var failure = await Assert.ThrowsAsync<TimeoutException>(
            () => AdvanceUntilAsync(DialAsync(addresses, silent, deadline.Token)));

        Assert.Equal($"{step} did not finish within connection-timeout", failure.Message);
    }

    private static IPAddress[] Parse(string addresses) => [.. addresses.Split(' ').Select(IPAddress.Parse)];

    private static int PortOf(Socket listener) => ((IPEndPoint)listener.LocalEndPoint!).Port;

    [Theory]
    [InlineData("send-buffer-size")]
    [InlineData("receive-buffer-size")]
    public async Task A_buffer_size_that_the_system_refuses_stops_nothing_and_is_logged_once(string key)
    {
        var system = CreateSystem();
        var warnings = new Recorder(system, typeof(Akka.Event.Warning));
        var settings = TransportSettings.Read(
            Config.Empty, $"hostname = 127.0.0.1, port = 0, {key} = 30000000b");
        var sockets = new SocketFactory(settings, new TransportLog(system.Log, Time).BufferIsRefused)
        {
            SetSize = (_, _, _) => throw new SocketException((int)SocketError.NoBufferSpaceAvailable), // As macOS does.
        };

        using var listener = await sockets.ListenAsync(default);
        Assert.Single(warnings.Messages);
        using var caller = await sockets.ConnectAsync(
            IPAddress.Loopback, ((IPEndPoint)listener.LocalEndPoint!).Port, default);

        Assert.True(caller.Connected);
        Assert.Contains($"{key} has no effect", Assert.Single(warnings.Messages), StringComparison.Ordinal);
    }

    private static SocketFactory Sockets(Task<IPAddress[]> answer, string settings = "") =>
        new(TransportSettings.Read(Config.Empty, $"port = 0\n{settings}")) { LookUp = (_, _) => answer };

    private static Socket Listen(string host, int port = 0)
    {
        var socket = new Socket(IPAddress.Parse(host).AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(host), port));
        socket.Listen(0);
        return socket;
    }

    // Linux ignores further callers of a listener whose backlog is full.
    private static TcpClient FillBacklog(Socket listener)
    {
        var caller = new TcpClient(listener.AddressFamily);
        caller.Connect((IPEndPoint)listener.LocalEndPoint!);
        Assert.True(listener.Poll(Await.Limit, SelectMode.SelectRead));
        return caller;
    }

    // Without addresses, the name server never answers.
    private Task<Socket> DialAsync(string? addresses, Socket peer, CancellationToken deadline = default)
    {
        var answer = addresses is null
            ? new TaskCompletionSource<IPAddress[]>().Task
            : Task.FromResult(Parse(addresses));
        return new Dialler(Sockets(answer, "dns-use-ipv6 = on"), Time).DialAsync("peer", PortOf(peer), deadline);
    }
}
