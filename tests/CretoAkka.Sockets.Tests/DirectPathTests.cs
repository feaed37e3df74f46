using System.Collections.Concurrent;
using CretoAkka.Sockets.Direct;
using Google.Protobuf;

namespace CretoAkka.Sockets.Tests;

public sealed class DirectPathTests(Certificates certificates) : TransportTest(certificates)
{
    private readonly ConcurrentQueue<int> _received = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Frames_wait_until_their_stream_is_opened_and_then_pass_in_order_beside_those_of_Akka(bool hasTls)
    {
        var path = await ConnectAsync(hocon: TlsIf(hasTls));
        var (stream, other) = (path.StreamOf(sender: 1)!.Value, path.StreamOf(sender: 2)!.Value);
        Assert.Equal((true, stream with { IsNew = false }), (stream.IsNew, path.StreamOf(sender: 1)));

        path.Write(stream, 1, 2);
        path.Write(other, 99);
        await path.SettleAsync();
        Assert.Empty(_received);

        Open(path, stream);
        path.Write(stream, 3);
        await path.SettleAsync();
        Assert.Equal([1, 2, 3], _received);
    }

    [Theory]
    [InlineData(Driver.Sockets)]
    [InlineData(Driver.DotNetty)]
    public async Task A_node_that_takes_no_part_ignores_the_request_and_gives_Akka_every_frame(Driver driver)
    {
        var path = await ConnectAsync(driver, isEnabled: false);
        var likeStream = ByteString.CopyFrom(new byte[17]);

        path.Near.Write([likeStream]);

        await path.Far.ReceivesAsync([likeStream]);
        Assert.Null(path.StreamOf(sender: 1));
        Assert.Null(path.Acceptor.To(path.Node));
    }

    [Fact]
    public async Task A_node_that_starts_late_agrees_when_the_request_is_repeated()
    {
        var path = await ConnectAsync(isEnabled: false);
        path.Acceptor.IsEnabled = true;
        Assert.Null(path.StreamOf(sender: 1));
        await path.SettleAsync();

        Assert.Null(path.Writer.StreamOf(sender: 1, asksAgain: true));
        await path.SettleAsync();

        Assert.NotNull(path.StreamOf(sender: 1));
    }

    [Fact]
    public async Task No_request_precedes_the_handshake_of_Akka()
    {
        var (from, to) = (await ListenAsync(Driver.Sockets), await ListenAsync(Driver.Sockets));
        var (near, far) = (await from.DialAsync(to.Address), await to.AcceptAsync());
        var dialler = DirectPaths.Of(from.Transport.System);
        dialler.IsEnabled = DirectPaths.Of(to.Transport.System).IsEnabled = true;
        var writer = dialler.To(to.Address.WithProtocol("akka.tcp"))!;

        writer.StreamOf(sender: 1, asksAgain: true);
        await near.DeliversToAsync(far);
        await far.DeliversToAsync(near);

        Assert.Null(writer.StreamOf(sender: 1, asksAgain: false));
    }

    [Fact]
    public async Task Repeated_requests_get_one_answer()
    {
        var node = await ListenAsync(Driver.Sockets);
        DirectPaths.Of(node.Transport.System).IsEnabled = true;
        var (near, far) = await (await ListenAsync(Driver.Sockets)).ConnectAsync(node);

        near.Write([ByteString.Empty, ByteString.Empty]);
        await near.DeliversToAsync(far);

        Assert.Equal(17, (await near.ReceiveAsync()).Length);
        await far.DeliversToAsync(near);
    }

    [Fact]
    public async Task A_stream_that_newer_ones_have_displaced_is_opened_again_and_gets_no_frame_of_theirs()
    {
        var path = await ConnectAsync();
        var first = path.StreamOf(sender: 0)!.Value;
        Open(path, first);
        var newer = Enumerable.Range(1, DirectPaths.MaxStreams).Select(sender => path.StreamOf(sender)!.Value).ToList();

        newer.ForEach(stream => path.Write(stream, 99));
        var again = path.StreamOf(sender: 0)!.Value;
        Open(path, again);
        path.Write(again, 1);
        await path.SettleAsync();

        Assert.True(again.IsNew);
        Assert.Equal([1], _received);
    }

    [Fact]
    public async Task A_connection_gets_its_token_only_when_Akka_has_answered_it()
    {
        var node = await ListenAsync(Driver.Sockets);
        DirectPaths.Of(node.Transport.System).IsEnabled = true;
        var (near, far) = (await (await ListenAsync(Driver.Sockets)).DialAsync(node.Address), await node.AcceptAsync());
        var likeStream = ByteString.CopyFrom(new byte[17]);

        near.Write([ByteString.Empty, likeStream]);
        await far.ReceivesAsync([likeStream]);

        await far.DeliversToAsync(near);
        Assert.Equal(17, (await near.ReceiveAsync()).Length);
    }

    [Fact]
    public async Task The_connection_that_holds_the_most_frames_pays_for_the_limit_each_time()
    {
        var acceptor = await ListenAsync(Driver.Sockets);
        var (stray, honest) = (await ConnectAsync(acceptor), await ConnectAsync(acceptor));

        for (var sender = 1; sender <= 2; sender++)
        {
            var (never, stream) = (stray.StreamOf(sender)!.Value, honest.StreamOf(sender)!.Value);
            await stray.HoldAsync(never, frames: 270);
            await honest.HoldAsync(stream, frames: 20);
            Open(honest, stream);
            Open(stray, never);

            Assert.Equal(20 * sender, _received.Count);
        }
        Assert.Contains("Block that host", Assert.Single(acceptor.Log.Messages), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Peers_that_reach_the_limit_together_are_not_accused()
    {
        var acceptor = await ListenAsync(Driver.Sockets);
        List<(Ends Path, DirectStream Stream)> peers = [];

        for (var i = 0; i < 8; i++)
        {
            var path = await ConnectAsync(acceptor);
            peers.Add((path, path.StreamOf(sender: 1)!.Value));
            await path.HoldAsync(peers[^1].Stream, frames: 50);
        }

        peers.ForEach(peer => Open(peer.Path, peer.Stream));
        Assert.Equal(5 * 50, _received.Count);
        Assert.Empty(acceptor.Log.Messages);
    }

    [Fact]
    public async Task Waiting_frames_are_limited_with_a_warning_and_their_memory_ends_with_the_connection()
    {
        var path = await ConnectAsync();
        var (stream, other) = (path.StreamOf(sender: 1)!.Value, path.StreamOf(sender: 2)!.Value);

        await path.HoldAsync(stream, frames: 300);
        await path.HoldAsync(other, frames: 1);
        Open(path, stream);
        Assert.Equal(21, _received.Count); // 279 fitted, and were dropped for the next one.
        Assert.Single(path.Log.Messages, line => line.Contains("Dropped frames", StringComparison.Ordinal));
        Assert.False(path.Acceptor.TryHold(DirectPaths.MaxHeldBytes));

        path.Near.Close();
        await AdvanceUntilAsync(Await.ThatAsync(() => path.Acceptor.From(stream.Token) is null, "the path has ended"));
        Assert.True(path.Acceptor.TryHold(DirectPaths.MaxHeldBytes));
    }

    [Fact]
    public async Task A_stream_that_opens_while_room_is_made_for_one_of_its_frames_has_no_gap()
    {
        var path = await ConnectAsync();
        var stream = path.StreamOf(sender: 1)!.Value;
        path.Log.OnEvent = () => Open(path, stream); // The warning comes just before the frames are dropped.

        await path.HoldAsync(stream, frames: 300);

        Assert.Equal(300, _received.Count);
    }

    [Fact]
    public async Task Frames_that_have_arrived_outlast_their_connection_until_Akka_has_opened_their_stream()
    {
        var path = await ConnectAsync();
        var stream = path.StreamOf(sender: 1)!.Value;
        path.Write(stream, 1, 2);

        path.Near.Close();
        await Task.WhenAll(path.Far.EndsAsync(), path.Near.EndsAsync());
        await Await.ThatAsync(() => path.Dialler.To(path.Node) is null, "the path has ended");
        Open(path, stream);

        Assert.Equal([1, 2], _received);
    }

    [Fact]
    public async Task Akka_gets_a_heartbeat_whenever_only_direct_frames_have_arrived_for_a_while()
    {
        var path = await ConnectAsync();
        var stream = path.StreamOf(sender: 1)!.Value;
        Open(path, stream);

        for (var count = 2; count <= 4; count += 2)
        {
            Time.Advance(TimeSpan.FromMilliseconds(100));
            path.Write(stream, 1);
            Assert.Equal([0x12, 0x02, 0x08, 0x03], (await path.Far.ReceiveAsync()).ToByteArray());
            path.Write(stream, 2);
            await Await.ThatAsync(() => _received.Count == count, "the frames have arrived");
            await path.SettleAsync(); // This fails if another heartbeat comes first.
        }
    }

    [Fact]
    public async Task Akka_gets_no_heartbeat_on_a_connection_without_a_direct_path()
    {
        var path = await ConnectAsync(isEnabled: false);

        Time.Advance(TimeSpan.FromSeconds(1));

        await path.Near.DeliversToAsync(path.Far, 120_000, 120_000);
    }

    [Fact]
    public async Task A_plain_message_sends_the_next_frame_through_Akka_and_makes_every_stream_new()
    {
        var path = await ConnectAsync();
        var before = new[] { path.StreamOf(sender: 1), path.StreamOf(sender: 2) };

        path.Writer.OnPlainMessage();

        Assert.Null(path.StreamOf(sender: 1));
        Assert.Empty(before.Intersect([path.StreamOf(sender: 2), path.StreamOf(sender: 1)]));
        Assert.Equal(before[1]!.Value with { Number = 4, IsNew = false }, path.StreamOf(sender: 1));
    }

    [Fact]
    public async Task A_frame_is_refused_if_it_is_too_large_or_its_connection_has_ended()
    {
        var path = await ConnectAsync();
        var largest = 128_000 - DirectPaths.HeaderLength;
        Assert.Equal((true, false), (TryWrite(largest), TryWrite(largest + 1)));

        path.Far.Close();

        await Await.ThatAsync(() => path.Dialler.To(path.Node) is null, "the path has ended");
        Assert.False(TryWrite(1));

        bool TryWrite(int length) => path.Writer.TryWrite(stream: 1, length, 0, static (frame, _) => frame.Clear());
    }

    private void Open(Ends path, DirectStream stream) =>
        path.Acceptor.From(stream.Token)!.Open(stream.Number, (frame, ref _) => _received.Enqueue(frame.Span[0]));

    private async Task<Ends> ConnectAsync(Driver acceptor = Driver.Sockets, bool isEnabled = true, string hocon = "") =>
        await ConnectAsync(await ListenAsync(acceptor, hocon), isEnabled, hocon);

    private async Task<Ends> ConnectAsync(BareTransport to, bool isEnabled = true, string hocon = "")
    {
        var from = await ListenAsync(Driver.Sockets, hocon);
        var (near, far) = await from.ConnectAsync(to);
        var node = to.Address.WithProtocol($"akka.{to.Address.Protocol}");
        var (dialler, accepting) = (DirectPaths.Of(from.Transport.System), DirectPaths.Of(to.Transport.System));
        Assert.Null(dialler.To(node));
        (dialler.IsEnabled, accepting.IsEnabled) = (true, isEnabled);
        var path = new Ends(dialler, accepting, node, dialler.To(node)!, near, far, to.Log);
        Assert.Null(path.StreamOf(sender: 1));
        await path.SettleAsync();
        return path;
    }

    private sealed record Ends(
        DirectPaths Dialler, DirectPaths Acceptor, Akka.Actor.Address Node, DirectWriter Writer, ConnectionEnd Near,
        ConnectionEnd Far, Recorder Log)
    {
        public DirectStream? StreamOf(long sender) => Writer.StreamOf(sender, asksAgain: false);

        public void Write(DirectStream stream, params byte[] frames) => Assert.All(
            frames, value => Assert.True(Writer.TryWrite(stream.Number, 1, value, static (to, from) => to[0] = from)));

        /// <summary>Writes frames of 120 kB, and waits until they have arrived.</summary>
        public Task HoldAsync(DirectStream stream, int frames)
        {
            for (var i = 0; i < frames; i++)
                Assert.True(Writer.TryWrite(stream.Number, 120_000, 0, static (frame, _) => frame.Clear()));
            return SettleAsync();
        }

        /// <summary>Waits until both ends have handled all earlier frames.</summary>
        public async Task SettleAsync()
        {
            await Near.DeliversToAsync(Far);
            await Far.DeliversToAsync(Near);
        }
    }
}
