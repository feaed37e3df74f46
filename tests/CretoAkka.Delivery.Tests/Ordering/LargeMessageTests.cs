using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Ordering;

[Trait("Rule", "queues")]
public sealed class LargeMessageTests : TwoNodes
{
    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void A_critical_message_does_not_wait_for_a_large_one_to_end(MessageClass of)
    {
        Start();
        var block = Block(16 << 20);
        A.Circuits.Send("b", block, new() { Class = of });
        Pass(0.05);
        A.Circuits.Send("b", "view change", Critical);
        Pass(0.01);
        Assert.Equal(["view change"], B.Received.Messages);

        Drain();
        Assert.True(block.AsSpan().SequenceEqual((byte[])B.Received.Messages[1]));
    }

    [Fact]
    public void A_message_that_expires_between_its_chunks_is_not_mixed_with_the_next()
    {
        Start();
        A.Circuits.Send("b", Block(1_000_000), Bulk with { Expiry = Seconds(5) });
        Pass(0.03);
        Cut();
        Pass(8);
        A.Circuits.Send("b", Block(50_000, seed: 2), Bulk);
        Cut(false);
        Pass(10);

        Assert.Equal(Block(50_000, seed: 2), Assert.Single(B.Received.Messages));
        Assert.Equal((1, 1), (Stats.Ledger.Expired, Stats.Ledger.Delivered));
        Assert.DoesNotContain(B.Warnings, warning => warning.Contains("not read", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_above_the_limit_of_its_receiver_is_reported_and_the_next_one_arrives()
    {
        Network.Start("a");
        Network.Start("b", hocon: "creto.session.max-message-size = 1MiB");
        Network.Introduce();
        A.Circuits.Send("b", new byte[2_000_000]);
        Send(0, 1);
        Drain();

        Assert.Equal([0], B.Received.Messages);
        Assert.Contains("max-message-size on b", Assert.Single(A.Warnings), StringComparison.Ordinal);
        Assert.Contains("max-message-size", Assert.Single(B.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_waits_for_memory_does_not_hold_back_the_lower_class_that_has_it()
    {
        Network.Start("a");
        Network.Start(
            "b", hocon: "creto.circuit-breaker.fallback.max-total-bytes = 3MiB\ncreto.session.max-message-size = 3MiB");
        Network.Introduce();
        Pass(1);
        A.Circuits.Send("b", Block(2_000_000), Bulk);
        Pass(0.03);
        A.Circuits.Send("b", Block(2_000_001));
        Pass(5);

        Assert.Equal([2_000_000, 2_000_001], B.Received.Messages.Cast<byte[]>().Select(message => message.Length));
    }

    [Fact]
    public void Large_messages_of_many_peers_take_turns_in_the_memory_of_their_receiver()
    {
        Network.Start(
            "b", hocon: "creto.circuit-breaker.fallback.max-total-bytes = 3MiB\ncreto.session.max-message-size = 3MiB");
        foreach (var name in "acd")
            Network.Start($"{name}");
        Network.Introduce();
        foreach (var name in "acd")
            Network.Nodes[$"{name}"].Circuits.Send("b", Block(2_000_000, name));
        Network.PassUntil(() => B.Received.Messages.Count == 3, Seconds(10));

        Assert.All(
            "acd",
            name => Assert.Contains(B.Received.Messages, got => Block(2_000_000, name).SequenceEqual((byte[])got)));
        Assert.Equal(
            2,
            "acd".Count(name =>
                Network.Nodes[$"{name}"].Warnings is [var only] && only.Contains("no room", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_large_message_that_has_begun_is_finished_although_a_higher_class_has_a_backlog()
    {
        Start("creto.session.ack = processed", roundTrip: 0.02);
        A.Circuits.Send("b", Block(8 << 20), Bulk);
        Pass(0.03);

        Send(0, 5000);
        Pass(0.7);

        Assert.Contains(
            B.Received.Messages, message => message is Circuits.CircuitProtocol.Delivery { Payload: byte[] });
    }
}
