using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Detection;

/// <summary>The session from a to b has failed, and b acknowledges messages again before its circuit closes.</summary>
[Trait("Rule", "rate-limit")]
public sealed class ReceivingPeerTests : IDisposable
{
    private const int Megabyte = 100;

    private static readonly MessageTraits Bulk = new() { Class = MessageClass.Bulk };

    private readonly VirtualNetwork _network = new() { Seed = 1 };

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    private CircuitState State => A.GetState("b");

    private IReadOnlyList<object> Received => _network.Nodes["b"].Received.Messages;

    private int Entries => Received.OfType<byte[]>().Count();

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void A_peer_that_serves_its_penalty_for_flapping_gets_messages_at_full_speed(MessageClass of)
    {
        Flap();

        SendEntries(3 * Megabyte, new() { Class = of });
        Pass(0.5);

        Assert.Equal((3 * Megabyte, CircuitState.Open), (Entries, State));
    }

    [Fact]
    public void Messages_that_are_lost_during_the_penalty_are_sent_again_before_it_ends()
    {
        Flap();
        _network.Wire("a", "b").IsCut = true;
        SendEntries(3 * Megabyte);
        Pass(0.3);

        _network.Wire("a", "b").IsCut = false;
        Pass(2);

        Assert.Equal((3 * Megabyte, CircuitState.Open), (Entries, State));
    }

    [Fact]
    public void The_rate_limit_returns_when_the_circuit_opens_again()
    {
        Flap();
        _network.PassUntil(() => State == CircuitState.Closed, Seconds(40));
        _network.Freeze("b");
        _network.PassUntil(() => State == CircuitState.Open, Seconds(10));

        SendEntries(Megabyte, Bulk);
        Pass(1);

        Assert.Equal(Megabyte, A.GetMessages("b").Bulk.Waiting);
    }

    [Fact]
    public void A_circuit_that_an_operator_opens_during_the_penalty_has_the_rate_limit()
    {
        Flap();
        A.ForceOpen("b");

        SendEntries(3 * Megabyte);
        Pass(1);

        Assert.InRange(Entries, 1, Megabyte / 4);
    }

    [Fact]
    public void With_hold_while_open_the_messages_wait_for_the_end_of_the_penalty()
    {
        Flap("creto.circuit-breaker.fallback.hold-while-open = on");

        SendEntries(Megabyte);
        Pass(1);

        Assert.Equal((0, CircuitState.Open), (Entries, State));
        _network.PassUntil(() => Entries == Megabyte, Seconds(40));
    }

    // The link carries an eighth of the votes. Each vote has one of 64 keys, and begins with its number.
    [Theory]
    [InlineData(0)]
    [InlineData(50 * Megabyte)]
    public void A_link_that_is_too_thin_keeps_its_queue_small_and_its_votes_new_and_its_circuit_closes(int chunks)
    {
        Start();
        _network.Limit("a", "b", bytesPerSecond: 100_000);
        _network.Freeze("b");
        var votes = 0;
        _network.PassUntil(() => State == CircuitState.Open, Seconds(10), Vote);
        SendEntries(chunks, Bulk);
        _network.Freeze("b", false);

        _network.PassUntil(() => State == CircuitState.Closed, Seconds(15), Vote);
        _network.Pass(Seconds(20), Vote);

        var newest = Received.OfType<byte[]>().Max(vote => BitConverter.ToInt32(vote));
        Assert.InRange(votes - newest, 0, 2 * 800);
        Assert.InRange(A.GetMessages("b").Normal.Waiting, 0, 64);

        void Vote()
        {
            for (var i = 0; i < 8; i++)
            {
                byte[] vote = [.. BitConverter.GetBytes(++votes), .. new byte[1000]];
                A.Send("b", vote, new() { SupersedeKey = $"{votes % 64}", Version = votes });
            }
        }
    }

    [Fact]
    public void A_snapshot_on_a_thin_link_does_not_keep_the_circuit_open()
    {
        Start();
        _network.Limit("a", "b", bytesPerSecond: 100_000);
        _network.Freeze("b");
        Pass(3);
        SendEntries(20 * Megabyte, Bulk);
        _network.Freeze("b", false);

        Pass(5);

        Assert.Equal((CircuitState.Closed, 1), (State, A.GetStats("b").Trips));
    }

    [Theory]
    [InlineData(30_000, MessageClass.Bulk)]
    [InlineData(70_000, MessageClass.Normal)]
    [InlineData(90_000, MessageClass.Normal)]
    [InlineData(125_000, MessageClass.Normal)]
    public void Each_of_two_pauses_on_a_thin_uplink_opens_the_circuit_once(int bytesPerSecond, MessageClass of)
    {
        Start();
        _network.Limit("a", "b", bytesPerSecond);
        for (var pause = 1; pause <= 2; pause++)
        {
            _network.Freeze("b");
            PassWithVotes(6);
            SendEntries(Megabyte, new() { Class = of });
            _network.Freeze("b", false);

            PassWithVotes(60);

            Assert.Equal((pause * Megabyte, pause), (Entries, A.GetStats("b").Trips));
        }

        void PassWithVotes(double seconds) => _network.Pass(Seconds(seconds), () =>
        {
            if (_network.Now.Milliseconds % 100 == 0)
                A.Send("b", new string('v', 100), new() { Class = MessageClass.Critical });
        });
    }

    private void Start(string hocon = "")
    {
        _network.Start("a", hocon: hocon);
        _network.Start("b");
        _network.Introduce();
        Pass(3);
    }

    private void Flap(string hocon = "")
    {
        Start(hocon);
        for (var stall = 0; stall < 8; stall++)
        {
            _network.PassUntil(() => State == CircuitState.Closed, Seconds(40));
            _network.Freeze("b");
            Pass(3);
            _network.Freeze("b", false);
        }
        Pass(0.3);
        Assert.Equal(CircuitState.Open, State);
    }

    private void SendEntries(int count, MessageTraits? traits = null)
    {
        for (var i = 0; i < count; i++)
            A.Send("b", new byte[10_000], traits);
    }

    private void Pass(double seconds) => _network.Pass(Seconds(seconds), () =>
    {
        if (_network.Now.Milliseconds % 100 == 0)
            A.Send("b", "heartbeat");
    });
}
