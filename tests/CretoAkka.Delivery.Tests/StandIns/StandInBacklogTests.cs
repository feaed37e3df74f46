using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>The peer b is cut off, and its stand-in c has a backlog from 10 messages or 256 KiB on.</summary>
[Trait("Rule", "stand-ins")]
[Trait("Category", "CpuBound")]
public sealed class StandInBacklogTests : TwoNodes
{
    private const string Limits = """
        creto.session { window.messages = 4, min-timeout = 10s }
        creto.circuit-breaker.fallback { max-queue-size = 40, max-queue-bytes = 1MiB, max-queue-time = 10s }
        """;

    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    private int Held => A.Circuits.GetHeldMessages().Queued;

    [Theory]
    [InlineData(9, 1, 0)]
    [InlineData(10, 1, 1)]
    [InlineData(5, 50_000, 0)]
    [InlineData(6, 50_000, 1)]
    public void A_message_is_held_if_a_quarter_of_a_queue_would_be_ahead_of_it(int waiting, int bytes, int held)
    {
        StartWithBacklog(waiting, bytes);

        Send(0, 1, AnyPeer);

        Assert.Equal(held, Held);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(8.0, 1)]
    [InlineData(1.0, 0.5)]
    public void A_message_joins_a_backlog_after_a_tenth_of_the_queue_time_or_half_of_its_expiry(
        double? expiry, double joinsAfter)
    {
        StartWithBacklog(10);

        Send(0, 1, AnyPeer with { Expiry = expiry is { } seconds ? Seconds(seconds) : null });
        Pass(joinsAfter - 0.01);
        Assert.Equal(1, Held);
        Pass(0.01);

        Assert.Equal(11, A.Circuits.GetMessages("c").Normal.Waiting);
    }

    [Fact]
    public void A_message_does_not_join_the_backlog_of_a_more_important_class()
    {
        StartWithBacklog(10);

        Send(0, 1, AnyPeer with { Class = MessageClass.Bulk });
        Pass(2);

        Assert.Equal(1, Held);
    }

    [Fact]
    public void Forwarded_messages_fill_at_most_a_quarter_of_the_queue_of_a_stand_in()
    {
        StartWithBacklog(10);

        Send(0, 25, AnyPeer);
        Pass(2);

        Assert.Equal(15, Held);
    }

    [Fact]
    public void A_message_of_SendAsync_goes_to_a_stand_in_that_has_room()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");

        _ = A.Circuits.SendAsync("b", 1, AnyPeer).AsTask();
        Pass(0.1);

        Assert.Equal([1], Network.Nodes["c"].Received.Messages);
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(10, 1)]
    public void A_slower_stand_in_is_preferred_once_the_queue_of_the_faster_is_a_quarter_full(int waiting, int atSlower)
    {
        Network.Wire("a", "d").Latency = Seconds(0.05);
        StartWithBacklog(waiting, nodes: "abcd");

        Send(0, 1, AnyPeer with { Class = MessageClass.Critical });
        Pass(0.1);

        Assert.Equal(atSlower, Network.Nodes["d"].Received.Messages.Count);
    }

    [Fact]
    public void Held_messages_do_not_return_to_a_peer_whose_share_of_forwarded_messages_is_full()
    {
        StartWithBacklog(10);
        Send(0, 10, AnyPeer);
        Pass(1.1);
        A.Circuits.ForceOpen("c");
        A.Circuits.Send("c", 10, AnyPeer);
        Network.Settle();

        A.Circuits.Reset("c");
        Pass(0.1);

        Assert.Equal(1, Held);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Messages_that_wait_for_a_healthy_stand_in_may_exceed_the_default_byte_limit_of_a_queue()
    {
        Start(
            """
            creto.session.window.messages = 4
            creto.circuit-breaker.fallback { max-queue-size = 40, max-total-bytes = 256MiB }
            """,
            "abc");
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 14; i++)
            A.Circuits.Send("c", i);
        Network.Settle();
        var part = new byte[4_000_000];

        for (var i = 0; i < 17; i++)
            A.Circuits.Send("b", part, AnyPeer);
        Network.Settle();

        Assert.Equal(17, Held);
    }

    // Four messages fill the window of c, and the others wait behind them.
    private void StartWithBacklog(int waiting, int bytes = 1, string nodes = "abc")
    {
        Start(Limits, nodes);
        A.Circuits.ForceOpen("b");
        Network.Freeze("c");
        for (var i = 0; i < 4 + waiting; i++)
            _ = A.Circuits.SendAsync("c", Block(i < 4 ? 1 : bytes)).AsTask();
        Network.Settle();
        Assert.Equal(waiting, A.Circuits.GetMessages("c").Normal.Waiting);
    }
}
