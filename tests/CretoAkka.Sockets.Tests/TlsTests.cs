using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;

namespace CretoAkka.Sockets.Tests;

public sealed class TlsTests(Certificates certificates) : TransportTest(certificates)
{
    private const string ChecksHost = "validate-certificate-hostname = on";

    [LinuxTheory]
    [InlineData("valid", ChecksHost, null)]
    [InlineData("for another host", ChecksHost, null)]
    [InlineData("missing", "", "has shown no certificate")]
    [InlineData("missing", "suppress-validation = on", "has shown no certificate")]
    [InlineData("missing", "require-mutual-authentication = off", null)]
    [InlineData("expired", "", "has expired")]
    [InlineData("for servers only", "", "is not valid for both")]
    [InlineData("untrusted", "", "is not from a trusted authority")]
    [InlineData("untrusted", "suppress-validation = on", null)]
    [Trait("Category", "Long")]
    public Task A_listener_refuses_the_same_callers_as_dotnetty(string certificate, string ssl, string? refusal) =>
        CompareAsync(certificate, ssl, refusal, dials: false);

    [LinuxTheory]
    [InlineData("valid", ChecksHost, null)]
    [InlineData("for another host", "", null)]
    [InlineData("for another host", ChecksHost, "is for another host")]
    [InlineData("for another host", $"{ChecksHost}, suppress-validation = on", "is for another host")]
    [InlineData("expired", "", "has expired")]
    [InlineData("untrusted", "", "is not from a trusted authority")]
    [InlineData("untrusted", "suppress-validation = on", null)]
    [Trait("Category", "Long")]
    public Task A_caller_refuses_the_same_listeners_as_dotnetty(string certificate, string ssl, string? refusal) =>
        CompareAsync(certificate, ssl, refusal, dials: true);

    [Theory]
    [InlineData(Driver.Sockets, false)]
    [InlineData(Driver.DotNetty, false)]
    [InlineData(Driver.DotNetty, true)]
    public async Task A_peer_that_hangs_up_during_the_handshake_stops_no_node(Driver driver, bool resets)
    {
        using var peer = new TcpListener(IPAddress.Loopback, 0);
        peer.Start();
        var node = StartNode(driver, Tls());

        var attempt = node.ReachesAsync(node.Address.WithPort(((IPEndPoint)peer.LocalEndpoint).Port));
        using (var accepted = await peer.AcceptSocketAsync())
        {
            await accepted.ReceiveAsync(new byte[resets ? 1 : 16_000]);
        }

        Assert.False(await attempt);
        Assert.True(await node.ReachesAsync(StartNode(driver, Tls()).Address));
        Assert.False(node.System.WhenTerminated.IsCompleted);
    }

    [Fact]
    public async Task A_silent_caller_delays_no_other_handshake_and_is_closed_at_the_deadline()
    {
        var (caller, listener) = (await ListenAsync(Driver.Sockets, Tls()), await ListenAsync(Driver.Sockets, Tls()));
        using var silent = Tcp.Dial(listener.Address);

        var (near, far) = await caller.ConnectAsync(listener);
        await AdvanceUntilAsync(silent.EndsAsync());

        await Await.ThatAsync(
            () => listener.Log.Says("did not finish within connection-timeout"), "the cause was logged");
        await near.DeliversToAsync(far);
    }

    [Fact]
    public async Task A_call_to_a_silent_listener_fails_at_the_deadline()
    {
        using var silent = new Proxy();
        var caller = await ListenAsync(Driver.Sockets, Tls());

        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(
            () => AdvanceUntilAsync(caller.DialAsync(caller.Address.WithPort(silent.Port))));

        Assert.Contains("connection-timeout", failure.Message, StringComparison.Ordinal);
    }

    [LinuxTheory]
    [InlineData("expired")]
    public async Task A_failed_handshake_is_logged_once_a_minute(string certificate)
    {
        var (caller, listener) =
            (await ListenAsync(Driver.Sockets, Tls()), await ListenAsync(Driver.Sockets, Tls(certificate)));
        var warnings = new List<int>();

        for (var attempt = 0; attempt < 4; attempt++, Time.Advance(TimeSpan.FromSeconds(20)))
        {
            await Assert.ThrowsAsync<InvalidAssociationException>(() => caller.DialAsync(listener.Address));
            warnings.Add(caller.Log.Messages.Count);
        }

        Assert.Equal([1, 1, 1, 2], warnings);
    }

    [Theory]
    [InlineData("common-name = node", "does not support ssl.certificate.common-name")]
    [InlineData("use-thumbprint-over-file = on", "does not support ssl.certificate.use-thumbprint-over-file")]
    [InlineData("use-thumprint-over-file = on", "does not support ssl.certificate.use-thumbprint-over-file")]
    [InlineData("path = \".\"", "does not support a folder")]
    [InlineData("path = \"\"", "ssl.certificate.path is ''")]
    [InlineData("path = no-such.pfx", "ssl.certificate.path is 'no-such.pfx'")]
    [InlineData("password = wrong", "password")]
    [InlineData("flags = [exportable, secret]", "ssl.certificate.flags is 'secret'")]
    public void A_node_does_not_start_without_one_usable_certificate_file(string setting, string error)
    {
        var failure = Record.Exception(() => StartNode(Driver.Sockets, Tls() + Tcp.Set($"ssl.certificate.{setting}")));

        Assert.Contains(error, failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Above_the_limit_the_host_with_the_most_handshakes_loses_its_oldest()
    {
        var pending = new PendingHandshakes(new TransportLog(NoLogger.Instance, Time));
        var sockets = Enumerable.Range(0, PendingHandshakes.Limit + 1)
            .Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp))
            .ToList();

        pending.Add(IPAddress.IPv6Loopback, sockets[0]);
        sockets[1..].ForEach(socket => pending.Add(IPAddress.Loopback, socket));

        Assert.Same(sockets[1], Assert.Single(sockets, socket => socket.SafeHandle.IsClosed));
        sockets.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task A_flood_of_silent_callers_is_bounded_and_keeps_no_peer_out()
    {
        var (caller, listener) = (await ListenAsync(Driver.Sockets, Tls()), await ListenAsync(Driver.Sockets, Tls()));
        var (near, far) = await caller.ConnectAsync(listener);

        var flood = Enumerable.Range(0, PendingHandshakes.Limit + 20).Select(_ => Tcp.Dial(listener.Address)).ToList();

        await Task.WhenAll(flood.Take(20).Select(client => client.EndsAsync()));
        await caller.ConnectAsync(listener);
        await near.DeliversToAsync(far);
        Assert.True(listener.Log.Says("the oldest from 127.0.0.1 are closed"));
        flood.ForEach(client => client.Dispose());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_probe_that_connects_and_closes_causes_no_warning(bool resets)
    {
        var (caller, listener) = (await ListenAsync(Driver.Sockets, Tls()), await ListenAsync(Driver.Sockets, Tls()));

        for (var i = 0; i < 20; i++)
        {
            using var probe = Tcp.Dial(listener.Address);
            if (resets)
                probe.Client.Close(timeout: 0);
        }
        await caller.ConnectAsync(listener);

        Assert.Empty(listener.Log.Messages);
    }

    // A node with a valid certificate meets a peer with the given one, in each pairing of transports.
    private async Task CompareAsync(string certificate, string ssl, string? refusal, bool dials)
    {
        var isLenient = ssl is not ("" or ChecksHost);
        var hocon = Tls(namesAuthority: !isLenient) + Tcp.Set($"ssl {{ {ssl} }}");
        var bystander = StartNode(Driver.Sockets, hocon);
        foreach (var driver in Enum.GetValues<Driver>())
        {
            var (node, onDotNetty) = (StartNode(Driver.Sockets, hocon), StartNode(Driver.DotNetty, hocon));
            Assert.True(await bystander.ReachesAsync(node.Address));

            Assert.Equal(refusal is null, await AcceptsAsync(onDotNetty, driver));
            Assert.Equal(refusal is null, await AcceptsAsync(node, driver));

            Assert.True(refusal is null || node.Log.Says(refusal), string.Join('\n', node.Log.Messages));
            Assert.True(await bystander.ReachesAsync(node.Address));
            Assert.Null(CoordinatedShutdown.Get(node.System).ShutdownReason);
            // A caller on DotNetty that refuses a certificate stops, unless it notices the closed channel first.
            if (!dials || refusal is null)
                Assert.Null(CoordinatedShutdown.Get(onDotNetty.System).ShutdownReason);
            Assert.True(certificate != "expired" || onDotNetty.Log.Says("expired"), $"{driver}: no cause in the log");
        }
        Assert.Empty(bystander.Disassociations.Messages);

        Task<bool> AcceptsAsync(EchoNode node, Driver driver)
        {
            var peer = StartNode(driver, Tls(certificate, namesAuthority: certificate != "missing"));
            var (caller, listener) = dials ? (node, peer) : (peer, node);
            return caller.ConnectsAsync(listener.Address, () => node.Log.Says("TLS handshake"));
        }
    }
}
