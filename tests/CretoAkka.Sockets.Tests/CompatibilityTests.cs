namespace CretoAkka.Sockets.Tests;

/// <summary>The same expectations for sockets, for DotNetty and between the two, with and without TLS.</summary>
public sealed class CompatibilityTests(Certificates certificates) : TransportTest(certificates)
{
    [Theory]
    [MemberData(nameof(Pairings))]
    public async Task Frames_of_all_sizes_arrive_unchanged_and_in_order_in_either_byte_order(
        Driver from, Driver to, bool tls)
    {
        int[] lengths = [1, 2, 127_996, .. Enumerable.Range(65_525, 16), .. Enumerable.Range(1, 600)];
        foreach (var order in new[] { "little-endian", "big-endian" })
        {
            var hocon = TlsIf(tls) + Tcp.Set($"byte-order = {order}");
            var (near, far) = await (await ListenAsync(from, hocon)).ConnectAsync(await ListenAsync(to, hocon));

            await Task.WhenAll(near.DeliversToAsync(far, lengths), far.DeliversToAsync(near, lengths));
        }
    }

    [Theory]
    [MemberData(nameof(Pairings))]
    public async Task Frames_arrive_when_the_network_splits_them_at_every_byte(Driver from, Driver to, bool tls)
    {
        using var proxy = new Proxy { ChunkSize = 1 };
        var (near, far) = await ConnectAsync(from, to, tls, proxy);

        await near.DeliversToAsync(far, 1, 3, 300);
        await far.DeliversToAsync(near, 300, 4, 1);
    }

    [Theory]
    [MemberData(nameof(Pairings))]
    public async Task An_orderly_close_first_sends_the_frames_that_waited_for_a_stalled_reader(
        Driver from, Driver to, bool tls)
    {
        using var proxy = new Proxy();
        var (near, far) = await ConnectAsync(from, to, tls, proxy);
        var frames = Enumerable.Range(100_000, 30).Select(ConnectionEnd.Payload).ToList();
        proxy.Stall();
        near.Write(frames);
        far.Write(frames); // A socket that is closed with unread input resets its connection.

        near.Close();
        proxy.Resume();

        Assert.False(near.Handle.Write(frames[0]));
        await far.ReceivesAsync(frames);
        await far.EndsAsync();
    }

    [Theory]
    [MemberData(nameof(Pairings))]
    public async Task A_stall_and_a_reset_affect_only_their_own_connection(Driver from, Driver to, bool tls)
    {
        using var proxy = new Proxy();
        var (caller, listener) = (await ListenAsync(from, TlsIf(tls)), await ListenAsync(to, TlsIf(tls)));
        var address = proxy.To(listener.Address);
        var (faulty, healthy) = (await caller.ConnectAsync(listener, address), await caller.ConnectAsync(listener));

        proxy.Stall();
        faulty.Near.Write(Enumerable.Repeat(ConnectionEnd.Payload(100_000), 30));
        await healthy.Near.DeliversToAsync(healthy.Far);
        proxy.Reset();
        await Task.WhenAll(faulty.Near.EndsAsync(), faulty.Far.EndsAsync());

        await healthy.Near.DeliversToAsync(healthy.Far);
        proxy.Resume();
        await caller.ConnectAsync(listener, address);
    }

    [Theory]
    [MemberData(nameof(Pairings))]
    [Trait("Category", "Long")]
    public async Task A_node_is_reached_again_after_a_restart_on_its_port(Driver from, Driver to, bool tls)
    {
        var (caller, before, other) =
            (StartNode(from, TlsIf(tls)), StartNode(to, TlsIf(tls)), StartNode(to, TlsIf(tls)));
        await Task.WhenAll(caller.ConnectsAsync(before.Address), caller.ConnectsAsync(other.Address));
        other.Disassociations.Messages.Clear();

        await before.System.Terminate();
        var after = StartNode(to, TlsIf(tls) + Tcp.Set($"port = {before.Address.Port}"));

        await caller.ConnectsAsync(after.Address);
        Assert.True(await other.ReachesAsync(caller.Address));
        Assert.Empty(other.Disassociations.Messages);
    }

    private async Task<(ConnectionEnd Near, ConnectionEnd Far)> ConnectAsync(
        Driver from, Driver to, bool tls, Proxy proxy)
    {
        var hocon = $"akka.remote.flush-wait-on-shutdown = 60s{TlsIf(tls)}";
        var (caller, listener) = (await ListenAsync(from, hocon), await ListenAsync(to, hocon));
        return await caller.ConnectAsync(listener, proxy.To(listener.Address));
    }
}
