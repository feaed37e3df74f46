using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Ordering;

/// <summary>The node b asks, and the node a replies among its other messages for b.</summary>
[Trait("Rule", "replies")]
public sealed class ReplyOrderTests : TwoNodes
{
    private const int Window = 2048;

    private static readonly TimeSpan Patience = Seconds(60);

    [Fact]
    public async Task The_messages_before_a_reply_have_arrived_when_its_Ask_ends()
    {
        Start();
        var (answer, asker) = Ask();

        Send(0, 3 * Window);
        asker.Tell("done", A.Replica);
        Network.PassUntil(() => answer.IsCompleted, Patience);

        Assert.Equal(("done", 3 * Window), (await answer, Numbers.Count()));
    }

    [Theory]
    [InlineData(MessageClass.Normal, MessageClass.Normal, 1, 10)]
    [InlineData(MessageClass.Normal, MessageClass.Normal, 1, 1_000_000)]
    [InlineData(MessageClass.Normal, MessageClass.Normal, 3 * Window, 10)]
    [InlineData(MessageClass.Normal, MessageClass.Bulk, 1, 1_000_000)]
    [InlineData(MessageClass.Bulk, MessageClass.Bulk, 1, 1_000_000)]
    [InlineData(MessageClass.Critical, MessageClass.Normal, 1, 1_000_000)]
    [InlineData(MessageClass.Critical, MessageClass.Critical, 1, 10)]
    [Trait("Category", "Long")]
    public async Task A_node_gets_the_snapshot_that_it_asks_for_before_it_creates_its_replica(
        MessageClass ofOthers, MessageClass ofSnapshot, int others, int bytes)
    {
        Start();
        A.Circuits.UpdatePeer("b", "akka.tcp://b@b:1/user/late");
        A.Circuits.DeclareTraits<int>(_ => new() { Class = ofOthers });
        A.Circuits.DeclareTraits<byte[]>(_ => new() { Class = ofSnapshot });
        var (snapshot, asker) = Ask();

        Send(0, others);
        asker.Tell(Block(bytes), A.Replica);
        Network.PassUntil(() => snapshot.IsCompleted, Seconds(2));
        B.System.ActorOf(Forwarder.To(B.Received), "late");
        Drain();

        Assert.Equal(Block(bytes), await snapshot);
        Assert.Equal(Enumerable.Range(0, others), Numbers);
        Assert.Equal(others + 1, Stats.Ledger.Delivered);
        Assert.Empty(B.DeadLetters.Messages);
    }

    [Theory]
    [InlineData(0, MessageClass.Normal)]
    [InlineData(0.5, MessageClass.Normal)]
    [InlineData(0.5, MessageClass.Critical)]
    [Trait("Category", "Long")]
    public async Task A_reply_passes_although_messages_of_all_three_classes_wait_for_the_target(
        double pause, MessageClass of)
    {
        Start();
        A.Circuits.DeclareTraits<byte[]>(_ => new() { Class = of });
        foreach (var traits in (MessageTraits[])[Bulk, MessageTraits.Default, Critical])
            A.Circuits.Send("b", "to the earlier target", traits);
        Drain();
        A.Circuits.UpdatePeer("b", "akka.tcp://b@b:1/user/late");
        var (snapshot, asker) = Ask();
        foreach (var traits in (MessageTraits[])[Bulk, MessageTraits.Default, Critical])
        {
            Send(0, 1, traits);
            Pass(pause);
        }

        asker.Tell(Block(300_000), A.Replica);
        Network.PassUntil(() => snapshot.IsCompleted, Seconds(2));
        B.System.ActorOf(Forwarder.To(B.Received), "late");
        Drain(2);

        Assert.Equal(Block(300_000), await snapshot);
        Assert.Equal(3, Numbers.Count());
    }

    [Fact]
    public void A_critical_message_goes_first_after_the_other_classes_have_waited_for_the_target()
    {
        Start(roundTrip: 0.2);
        A.Circuits.UpdatePeer("b", "akka.tcp://b@b:1/user/late");
        Send(-1, 1, Bulk);
        Pass(1);
        Send(0, 10_000);
        Pass(1);
        B.System.ActorOf(Forwarder.To(B.Received), "late");
        Network.PassUntil(() => Numbers.Any(), Patience);

        A.Circuits.Send("b", "urgent", Critical);

        Network.PassUntil(() => B.Received.Messages.Contains("urgent"), Seconds(0.15));
    }

    [Theory]
    [InlineData(50_000)]
    [InlineData(1_000_000)]
    public void Replies_go_on_when_they_have_filled_the_windows_behind_two_unconfirmed_messages(int bytes)
    {
        Start("creto.session.ack = processed", roundTrip: 0.08);
        Send(0, 1, Critical);
        Send(1, 1);

        for (var asks = 1; asks <= 8; asks++)
        {
            var answer = B.Circuits.GetActor("a").Ask("question", Patience);
            Network.PassUntil(() => A.Received.Senders.Count == asks, Seconds(1));
            var question = (CircuitProtocol.Delivery)A.Received.Messages[^1];
            A.Circuits.Supervisor.Tell(new CircuitProtocol.Processed(question.Peer, question.Number));
            A.Received.Senders[^1].Tell(new byte[bytes], A.Replica);
            Network.PassUntil(() => answer.IsCompleted, Seconds(3));
            Assert.True(answer.IsCompletedSuccessfully);
        }
    }

    [Fact]
    public async Task A_reply_passes_messages_that_wait_for_confirmations()
    {
        Start("creto.session.ack = processed\ncreto.session.min-timeout = 10s");
        var (answer, asker) = Ask();

        Send(0, 2 * Window);
        asker.Tell("answer", A.Replica);
        Network.PassUntil(() => answer.IsCompleted, Seconds(1));

        Assert.Equal(("answer", CircuitState.Closed), (await answer, State));
    }

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public async Task A_waiting_reply_passes_when_the_circuit_opens(MessageClass of)
    {
        Start();
        A.Circuits.DeclareTraits<string>(_ => new() { Class = of });
        var (answer, asker) = Ask();
        Network.Freeze("b");
        Send(0, 3 * Window);
        asker.Tell("answer", A.Replica);

        A.Circuits.Supervisor.Tell(new CircuitProtocol.ForceOpen("b"));
        Pass(0.1);
        Network.Freeze("b", frozen: false);
        Network.PassUntil(() => answer.IsCompleted, Seconds(3));

        Assert.Equal("answer", await answer);
        Assert.InRange(Numbers.Count(), 0, 2 * Window);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_large_bulk_reply_that_is_half_sent_arrives_while_the_circuit_is_open(bool closesAgain)
    {
        Start(roundTrip: 0.1);
        A.Circuits.DeclareTraits<byte[]>(_ => Bulk);
        var (answer, asker) = Ask();
        asker.Tell(Block(300_000), A.Replica);
        Pass(0.12);

        A.Circuits.Supervisor.Tell(new CircuitProtocol.ForceOpen("b"));
        Pass(0.2);
        if (closesAgain)
            A.Circuits.Supervisor.Tell(new CircuitProtocol.Reset("b"));
        Drain();

        Assert.Equal(Block(300_000), await answer);
        Assert.Equal((1, 1), (Stats.Ledger.Accepted, Stats.Ledger.Delivered));
    }

    [Fact]
    public void Replies_to_an_actor_keep_their_order_in_an_open_circuit_unless_the_target_is_stuck()
    {
        Start();
        B.Circuits.GetActor("a").Tell("question", B.Received);
        Pass(0.1);
        A.Circuits.Supervisor.Tell(new CircuitProtocol.ForceOpen("b"));
        Pass(0.1);

        Send(0, 1000);
        A.Received.Senders[0].Tell("reply", A.Replica);
        Network.PassUntil(() => B.Received.Messages.Contains("reply"), Patience);

        Assert.Equal(1000, Numbers.Count());
    }

    [Fact]
    public async Task A_reply_is_not_dropped_from_a_queue_that_is_full_of_older_votes()
    {
        Start();
        var (answer, asker) = Ask();
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 1500; i++)
            A.Circuits.Send("b", new byte[1000], new() { SupersedeKey = FormattableString.Invariant($"vote {i}") });

        asker.Tell("reply", A.Replica);
        Network.PassUntil(() => answer.IsCompleted, Seconds(2));

        Assert.Equal("reply", await answer);
    }

    private (Task<object> Answer, IActorRef Asker) Ask()
    {
        var answer = B.Circuits.GetActor("a").Ask("question", Patience);
        Network.PassUntil(() => A.Received.Senders.Count == 1, Patience);
        return (answer, A.Received.Senders[0]);
    }
}
