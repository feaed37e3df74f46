using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Experiments.Tests.Proxies;

[Trait("Category", "Long")]
public sealed class LinkNetworkTests : IAsyncLifetime
{
    private const int LargeFrameBytes = 16 * 1024;

    private readonly LinkNetwork _network = new(["a", "b"], seed: 1);
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _caller = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private Socket _target = null!;
    private FrameReader _there = null!;
    private FrameReader _back = null!;

    public async Task InitializeAsync()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, _network.Port("b")));
        _listener.Listen();
        await _caller.ConnectAsync(IPAddress.Loopback, _network.PublicPort("b"));
        _target = await _listener.AcceptAsync();
        (_there, _back) = (new FrameReader(_target), new FrameReader(_caller));
        var handshake = Handshake.Of("a");
        await _caller.SendAsync(handshake);
        Assert.Equal(handshake, await ReadAsync(_there));
    }

    public async Task DisposeAsync()
    {
        _caller.Dispose();
        _target.Dispose();
        _listener.Dispose();
        await _network.DisposeAsync();
    }

    [Fact]
    public async Task Frames_go_both_ways()
    {
        await _caller.SendAsync(Frame(1));
        await _target.SendAsync(Frame(2));

        Assert.Equal(Frame(1), await ReadAsync(_there));
        Assert.Equal(Frame(2), await ReadAsync(_back));
    }

    [Fact]
    public async Task A_frozen_link_holds_its_frames_in_order_and_the_link_back_goes_on()
    {
        _network["a", "b"].Freeze();
        await _caller.SendAsync(Frame(1));
        await _caller.SendAsync(Frame(2));
        await _target.SendAsync(Frame(3));
        Assert.Equal(Frame(3), await ReadAsync(_back));
        Assert.Equal(0, _target.Available);

        _network["a", "b"].Thaw();

        Assert.Equal(Frame(1), await ReadAsync(_there));
        Assert.Equal(Frame(2), await ReadAsync(_there));
    }

    [Fact]
    public async Task A_lossy_link_drops_frames_and_keeps_the_connection()
    {
        _network["a", "b"].Condition = new LinkImpairment { Loss = 1 };
        await _caller.SendAsync(Frame(1));
        await Await.ThatAsync(() => _network["a", "b"].Lost == 1, "the frame is lost");
        _network["a", "b"].Condition = LinkImpairment.Perfect;
        await _caller.SendAsync(Frame(3));

        Assert.Equal(Frame(3), await ReadAsync(_there));
    }

    [Fact]
    public async Task A_reset_is_seen_at_both_ends()
    {
        _network.Reset("b", "a");

        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(_there));
        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(_back));
    }

    [Fact]
    public async Task A_link_stays_frozen_until_both_of_its_nodes_are_thawed()
    {
        _network.Freeze("a");
        _network.Freeze("b");
        _network.Thaw("a");
        await _caller.SendAsync(Frame(1));
        await Await.ThatAsync(() => _network["a", "b"].Held == 1, "the frame is held");

        _network.Thaw("b");

        Assert.Equal(Frame(1), await ReadAsync(_there));
    }

    [Fact]
    public async Task An_end_that_closes_closes_the_other()
    {
        _caller.Shutdown(SocketShutdown.Send);

        Assert.Null(await ReadAsync(_there));
    }

    [Fact]
    public async Task An_end_that_resets_resets_the_other()
    {
        _target.Close(timeout: 0);

        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(_back));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Cutting_a_node_resets_its_connections_even_when_they_are_frozen(string node)
    {
        _network.Freeze(node);
        await _caller.SendAsync(Frame(1));
        await Await.ThatAsync(() => _network["a", "b"].Held == 1, "the frame is held");

        _network.Cut(node);

        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(_there));
        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(_back));
    }

    [Fact]
    public async Task A_node_that_was_cut_refuses_callers_until_it_is_restored_at_another_port()
    {
        _network.Cut("b");
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            using var refused = await Loopback.ConnectAsync(_network.PublicPort("b"));
            await ReadAsync(new FrameReader(refused));
        });
        using var elsewhere = new Loopback();

        _network.Restore("b", elsewhere.Port);

        using var caller = await Loopback.ConnectAsync(_network.PublicPort("b"));
        using var target = await elsewhere.AcceptAsync();
        await caller.SendAsync(Frame(1));
        Assert.Equal(Frame(1), await ReadAsync(new FrameReader(target)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reader_that_stops_or_a_frozen_link_pushes_the_sender_back_and_no_frame_is_lost(bool isFrozen)
    {
        // Far more than the link and the kernel's buffers of four sockets hold.
        const int maxFrames = 128 * 1024 * 1024 / LargeFrameBytes;
        if (isFrozen)
            _network["a", "b"].Freeze();
        var sent = 0;
        Task sending;
        do
        {
            Assert.True(sent < maxFrames, "The proxy buffers without a limit.");
            sending = _caller.SendAsync(LargeFrame(sent++));
        }
        while (!await IsStuckAsync(sending));

        _network["a", "b"].Thaw();

        for (var number = 0; number < sent; number++)
            Assert.Equal(LargeFrame(number), await ReadAsync(_there));
        await sending.WaitAsync(Await.Limit);
    }

    [Fact]
    public async Task A_caller_is_reset_while_the_target_does_not_listen_and_gets_through_once_it_does()
    {
        // A bound socket refuses connections until it listens, and keeps its port from other tests.
        using var down = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        down.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _network.Restore("b", ((IPEndPoint)down.LocalEndPoint!).Port);

        // On a busy machine the reset comes before the caller has noticed that it was connected.
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            using var refused = await Loopback.ConnectAsync(_network.PublicPort("b"));
            await ReadAsync(new FrameReader(refused));
        });

        down.Listen();
        using var caller = await Loopback.ConnectAsync(_network.PublicPort("b"));
        using var target = await down.AcceptAsync().WaitAsync(Await.Limit);
        await caller.SendAsync(Frame(1));
        Assert.Equal(Frame(1), await ReadAsync(new FrameReader(target)));
    }

    // Frames in the other direction serve as a clock: they prove that the proxy ran while the sender was blocked.
    private async Task<bool> IsStuckAsync(Task sending)
    {
        for (var i = 0; i < 1000 && !sending.IsCompleted; i++)
        {
            await _target.SendAsync(Frame(1));
            Assert.Equal(Frame(1), await ReadAsync(_back));
        }
        return !sending.IsCompleted;
    }

    private static byte[] LargeFrame(int number)
    {
        var frame = new byte[LargeFrameBytes];
        BinaryPrimitives.WriteInt32LittleEndian(frame, LargeFrameBytes - sizeof(int));
        BinaryPrimitives.WriteInt32LittleEndian(frame.AsSpan(sizeof(int)), number);
        return frame;
    }

    private static byte[] Frame(byte content) => [1, 0, 0, 0, content];

    private static async Task<byte[]?> ReadAsync(FrameReader reader)
    {
        using var limit = new CancellationTokenSource(Await.Limit);
        return await reader.ReadAsync(limit.Token);
    }
}
