using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.FlowControl;

/// <summary>A proposer sends blocks over a long link of 100 Mbit/s, and only votes in between.</summary>
/// <remarks>Plain Tells need half a round trip, and the time that the bytes take on the link.</remarks>
[Trait("Rule", "queues")]
public sealed class BurstTests : IDisposable
{
    private const int Megabyte = 1_000_000;
    private const double BytesPerSecond = 12.5 * Megabyte;

    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private int _sent;
    private int _seen;
    private int _arrived;
    private TimeSpan _slowestVote;

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(100, 50_000, MessageClass.Normal)]
    [InlineData(250, 50_000, MessageClass.Normal)]
    [InlineData(100, 50_000, MessageClass.Critical)]
    [InlineData(100, Megabyte, MessageClass.Normal)]
    [InlineData(100, 200, MessageClass.Normal)]
    public void From_the_third_block_on_a_block_is_about_as_fast_as_plain_tells(
        int roundTrip, int partBytes, MessageClass of)
    {
        StartWithBlocks(roundTrip, partBytes, of);

        Assert.InRange(Block(Megabyte, partBytes, of), TimeSpan.Zero, 1.25 * Plain(roundTrip));
    }

    [Theory]
    [InlineData(20)]
    [InlineData(40)]
    public void On_a_fast_link_with_a_short_round_trip_a_block_leaves_at_once(int roundTrip)
    {
        Start(roundTrip);
        _network.Limit("a", "b", 10 * BytesPerSecond);
        Block(2 * Megabyte);
        Block(2 * Megabyte);

        for (var part = 0; part < 40; part++)
            A.Send("b", new byte[50_000]);
        _network.Settle();

        Assert.Equal(0, A.GetMessages("b").Queued);
    }

    [Fact]
    public void Neither_small_blocks_nor_a_long_rest_slow_down_the_next_large_block()
    {
        StartWithBlocks(roundTrip: 100);
        for (var i = 0; i < 5; i++)
            Block(200_000);
        Rest(60);

        Assert.InRange(Block(Megabyte), TimeSpan.Zero, 1.25 * Plain(100));
    }

    [Theory]
    [InlineData(100, 10)]
    [InlineData(100, 100)]
    [InlineData(250, 10)]
    [InlineData(250, 100)]
    public void After_the_link_has_become_thin_only_one_block_delays_the_votes(int roundTrip, int thinner)
    {
        StartWithBlocks(roundTrip);
        _network.Limit("a", "b", BytesPerSecond / thinner);
        Block(Megabyte);
        _slowestVote = default;

        Block(Megabyte);

        // The smallest window takes a second on the thinner of the links.
        Assert.InRange(_slowestVote, Ms(roundTrip / 2), Ms(thinner == 100 ? 1400 : 4 * roundTrip));
    }

    [Fact]
    public void Blocks_stay_fast_while_calls_keep_the_circuit_open()
    {
        StartWithBlocks(roundTrip: 100);
        for (var i = 0; i < 5; i++)
            _ = A.TryExecuteAsync("b", static _ => Task.FromException<int>(new IOException())).AsTask();
        Rest(1);

        Assert.InRange(Block(Megabyte), TimeSpan.Zero, 1.25 * Plain(100));
        Assert.Equal(1, A.GetStats("b").Trips);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public void The_backlogs_of_a_peer_that_flaps_do_not_enlarge_its_window(int secondsBetween)
    {
        Start(roundTrip: 10);
        for (var outage = 0; outage < 4; outage++)
        {
            _network.Freeze("b");
            _network.Pass(Seconds(2), SendVotes);
            Assert.InRange(A.GetMessages("b").Outstanding, 100, 140); // The smallest window holds 128 KiB.
            _network.Freeze("b", false);
            _network.Pass(Seconds(secondsBetween), SendVotes);
        }

        void SendVotes()
        {
            for (var i = 0; i < 8; i++)
                A.Send("b", new byte[1000], new() { SupersedeKey = $"{++_sent % 64}", Version = _sent });
        }
    }

    private static TimeSpan Plain(int roundTrip) => Ms(roundTrip / 2) + Seconds(Megabyte / BytesPerSecond);

    private void StartWithBlocks(int roundTrip, int partBytes = 50_000, MessageClass of = MessageClass.Normal)
    {
        Start(roundTrip);
        Block(Megabyte, partBytes, of);
        Block(Megabyte, partBytes, of);
    }

    private void Start(int roundTrip)
    {
        _network.Start("a");
        _network.Start("b");
        _network.Wire("a", "b").Latency = _network.Wire("b", "a").Latency = Ms(roundTrip / 2);
        _network.Limit("a", "b", BytesPerSecond);
        _network.Introduce();
        Rest(2);
    }

    // Returns how long the block took. A rest follows.
    private TimeSpan Block(int bytes, int partBytes = 50_000, MessageClass of = MessageClass.Normal)
    {
        var start = _network.Now;
        for (var left = bytes; left > 0; left -= partBytes, _sent++)
            A.Send("b", new byte[partBytes], new() { Class = of });
        _network.PassUntil(() => CountArrivals() == _sent, Seconds(60), Vote);
        var took = _network.Now - start;
        Rest(2);
        return took;
    }

    private void Rest(double seconds) => _network.Pass(Seconds(seconds), () =>
    {
        CountArrivals();
        Vote();
    });

    private void Vote()
    {
        if (_network.Now.Milliseconds % 50 == 0)
            A.Send("b", _network.Now.Ticks, new() { Class = MessageClass.Critical });
    }

    private int CountArrivals()
    {
        for (var all = _network.Nodes["b"].Received.Messages; _seen < all.Count; _seen++)
        {
            if (all[_seen] is not long sentAt)
                _arrived++;
            else if (_network.Now - new TimeSpan(sentAt) is var delay && delay > _slowestVote)
                _slowestVote = delay;
        }
        return _arrived;
    }
}
