using System.Net.Sockets;
using Akka.Event;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Sockets.Tests;

/// <summary>The bounds on buffers, waits and resources.</summary>
public sealed class LimitTests(Certificates certificates) : TransportTest(certificates)
{
    private const int MiB = 1 << 20;

    [Fact]
    public async Task A_backlog_of_100_MB_is_taken_without_a_refusal_and_arrives_whole()
    {
        using var proxy = new Proxy();
        var (near, far) = await ConnectAsync(proxy, "write-buffer-high-water-mark = 64KiB");
        var frames = Enumerable.Repeat(ConnectionEnd.Payload(100_000), 1_000).ToList();
        proxy.Stall();

        near.Write(frames);
        proxy.Resume();

        await far.ReceivesAsync(frames);
        await near.DeliversToAsync(far);
    }

    [Fact]
    public async Task A_frame_may_be_as_large_as_the_settings_allow()
    {
        using var proxy = new Proxy();
        var (near, far) = await ConnectAsync(proxy, "maximum-frame-size = 33MiB");

        await near.DeliversToAsync(far, 33 * MiB);
    }

    [Fact]
    public async Task A_close_does_not_wait_for_a_stalled_reader_beyond_its_deadline()
    {
        using var proxy = new Proxy();
        var (near, _) = await ConnectAsync(proxy);
        proxy.Stall();
        near.Write(Enumerable.Repeat(ConnectionEnd.Payload(100_000), 100));

        near.Close();

        await AdvanceUntilAsync(near.EndsAsync());
    }

    [Fact]
    public async Task A_shutdown_first_sends_the_waiting_frames_and_frees_the_port()
    {
        var caller = await ListenAsync(Driver.Sockets);
        var (near, far) = await caller.ConnectAsync(await ListenAsync(Driver.Sockets));
        var frames = Enumerable.Repeat(ConnectionEnd.Payload(100_000), 100).ToList();
        near.Write(frames);

        await caller.Transport.Shutdown().WaitAsync(Await.Limit);

        await far.ReceivesAsync(frames);
        await ListenAsync(Driver.Sockets, Tcp.Set($"port = {caller.Address.Port}"));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(128_001)]
    [InlineData(int.MaxValue)]
    public async Task An_illegal_length_alone_closes_the_connection_with_a_warning(int length)
    {
        var listener = await ListenAsync(Driver.Sockets);
        using var peer = Tcp.Dial(listener.Address);

        peer.Client.Send(BitConverter.GetBytes(length));

        await Task.WhenAll(peer.EndsAsync(), (await listener.AcceptAsync()).EndsAsync());
        Assert.Contains("the limit is 128000", Assert.Single(listener.Log.Messages), StringComparison.Ordinal);
        await (await ListenAsync(Driver.Sockets)).ConnectAsync(listener);
    }

    [Fact]
    public async Task A_connection_that_akka_never_reads_is_closed()
    {
        var (caller, listener) = (await ListenAsync(Driver.Sockets), await ListenAsync(Driver.DotNetty));

        await caller.Transport.Associate(listener.Address);

        await AdvanceUntilAsync((await listener.AcceptAsync()).EndsAsync());
    }

    [Fact]
    public async Task The_accept_loop_warns_once_and_goes_on_after_errors()
    {
        var system = CreateSystem();
        var log = new Recorder(system, typeof(Warning));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var stop = new CancellationTokenSource();
        var attempts = 0;
        var loop = new AcceptLoop(Time, new TransportLog(system.Log, new FakeTimeProvider()));

        await AdvanceUntilAsync(loop.RunAsync(
            _ => ++attempts == 4 ? new(socket) : throw new SocketException((int)SocketError.TooManyOpenSockets),
            _ => stop.CancelAsync(),
            stop.Token));

        Assert.True(stop.IsCancellationRequested);
        Assert.Contains("Could not accept", Assert.Single(log.Messages), StringComparison.Ordinal);
    }

    [LinuxTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_thousand_reconnections_leave_no_socket_and_no_memory_behind(bool tls)
    {
        using var proxy = new Proxy();
        var (caller, listener) =
            (await ListenAsync(Driver.Sockets, TlsIf(tls)), await ListenAsync(Driver.Sockets, TlsIf(tls)));
        var address = proxy.To(listener.Address);
        await ReconnectAsync(50);
        var (bytes, sockets) = (GC.GetTotalMemory(forceFullCollection: true), OpenSockets());

        await ReconnectAsync(1_000);

        // Count sockets before the collection, whose finalizers would close leaked ones.
        await Await.ThatAsync(() => OpenSockets() <= sockets, "all sockets were closed");
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - bytes, long.MinValue, MiB);

        async Task ReconnectAsync(int times)
        {
            for (var i = 0; i < times; i++)
            {
                var (near, far) = await caller.ConnectAsync(listener, address);
                new Action[] { near.Close, far.Close, proxy.Reset }[i % 3]();
                await Task.WhenAll(near.EndsAsync(), far.EndsAsync());
                proxy.Reset();
            }
        }
    }

    private static int OpenSockets() => new DirectoryInfo("/proc/self/fd").EnumerateFileSystemInfos()
        .Count(file => file.LinkTarget?.StartsWith("socket:", StringComparison.Ordinal) == true);

    private async Task<(ConnectionEnd Near, ConnectionEnd Far)> ConnectAsync(Proxy proxy, string settings = "")
    {
        var listener = await ListenAsync(Driver.Sockets, Tcp.Set(settings));
        return await (await ListenAsync(Driver.Sockets, Tcp.Set(settings)))
            .ConnectAsync(listener, proxy.To(listener.Address));
    }
}
