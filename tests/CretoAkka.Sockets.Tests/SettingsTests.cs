using System.Net.Sockets;
using Akka.Configuration;
using Akka.Remote;

namespace CretoAkka.Sockets.Tests;

public sealed class SettingsTests(Certificates certificates) : TransportTest(certificates)
{
    /// <summary>The hosts of this machine's loopback interface.</summary>
    public static TheoryData<string> Hosts { get; } = Tcp.HasIPv6
        ? ["127.0.0.1", "localhost", "::1", "[::1]"]
        : ["127.0.0.1", "localhost"];

    [Theory]
    [MemberData(nameof(Hosts))]
    public async Task A_host_is_advertised_and_reached_as_on_dotnetty(string host)
    {
        var hocon = Tcp.Set($"hostname = \"{host}\"");
        var (sockets, dotNetty) = (await ListenAsync(Driver.Sockets, hocon), await ListenAsync(Driver.DotNetty, hocon));

        Assert.Equal(dotNetty.Address.WithPort(1), sockets.Address.WithPort(1));
        await sockets.ConnectAsync(dotNetty);
        await dotNetty.ConnectAsync(sockets);
    }

    [Theory]
    [InlineData(
        "akka.remote.dot-netty.tcp { public-hostname = node.example, public-port = 7 }",
        "akka.tcp://node@node.example:7")]
    [InlineData(
        "akka.remote.dot-netty.tcp { public-hostname = \"0:0::1\", public-port = 7 }",
        "akka.tcp://node@[::1]:7")]
    [InlineData(
        "akka.remote.dot-netty.tcp { applied-adapters = [trttl], public-port = 7 }",
        "akka.trttl.tcp://node@127.0.0.1:7")]
    [InlineData("akka.remote.helios.tcp.public-port = 7", "akka.tcp://node@127.0.0.1:7")]
    public void The_public_address_is_the_same_as_on_dotnetty(string hocon, string address) =>
        Assert.All(Enum.GetValues<Driver>(), driver => Assert.Equal(address, $"{StartNode(driver, hocon).Address}"));

    [LinuxTheory]
    [InlineData(Driver.Sockets, "on", true)]
    [InlineData(Driver.Sockets, "off-for-windows", false)]
    [InlineData(Driver.Sockets, "off", false)]
    [InlineData(Driver.DotNetty, "off-for-windows", true)]
    [InlineData(Driver.DotNetty, "off", false)]
    public async Task A_port_is_shared_only_with_tcp_reuse_addr(Driver driver, string value, bool isShared)
    {
        var first = await ListenAsync(driver, Tcp.Set($"tcp-reuse-addr = {value}"));

        var failure = await Record.ExceptionAsync(
            () => ListenAsync(driver, Tcp.Set($"tcp-reuse-addr = {value}, port = {first.Address.Port}")));

        Assert.Equal(isShared ? null : typeof(RemoteTransportException), failure?.GetType());
    }

    [Fact]
    public async Task A_node_gets_its_port_back_while_a_connection_of_its_predecessor_lingers()
    {
        var first = await ListenAsync(Driver.Sockets);
        using var caller = Tcp.Dial(first.Address);
        await first.AcceptAsync();
        await AdvanceUntilAsync(first.Transport.Shutdown());

        var second = await ListenAsync(
            Driver.Sockets, Tcp.Set($"tcp-reuse-addr = off-for-windows, port = {first.Address.Port}"));

        Assert.Equal(first.Address, second.Address);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public void A_socket_gets_the_configured_options(string value)
    {
        var section =
            $"tcp-nodelay = {value}, tcp-keepalive = {value}, send-buffer-size = 20000b, receive-buffer-size = 50000b";
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        new SocketFactory(TransportSettings.Read(Config.Empty, section)).Configure(socket);

        Assert.Equal(value == "on", socket.NoDelay);
        Assert.Equal(
            value == "on", socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive) is not 0);
        Assert.InRange(socket.SendBufferSize, 20_000, 40_000); // Linux doubles both sizes.
        Assert.InRange(socket.ReceiveBufferSize, 50_000, 100_000);
    }

    [Theory]
    [InlineData("byte-order", "middle-endian")]
    [InlineData("maximum-frame-size", "31999b")]
    public void An_invalid_value_refuses_the_start_and_names_its_key(string key, string value) => Assert.Contains(
        $"akka.remote.dot-netty.tcp.{key} is '{value}'",
        $"{Record.Exception(() => StartNode(Driver.Sockets, Tcp.Set($"{key} = {value}")))}",
        StringComparison.Ordinal);

    [Theory]
    [InlineData("transport-protocol = udp")]
    [InlineData("enable-backwards-compatibility = on")]
    [InlineData("enable-ssl = on, ssl.certificate.use-thumbprint-over-file = on")]
    public void A_setting_that_needs_dotnetty_refuses_the_start_with_the_line_that_selects_it(string setting)
    {
        const string Line = "akka.remote.dot-netty.tcp.transport-class = ";

        var refusal = Record.Exception(() => StartNode(Driver.Sockets, Tcp.Set(setting)))!.Message;

        var end = refusal.LastIndexOf('"', StringComparison.Ordinal) + 1;
        var advice = refusal[refusal.IndexOf(Line, StringComparison.Ordinal)..end];
        Assert.NotNull(Type.GetType(advice[Line.Length..].Trim('"')));
        Assert.Contains("DotNetty", advice, StringComparison.Ordinal);
    }
}
