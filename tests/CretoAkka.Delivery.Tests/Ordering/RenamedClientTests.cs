using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Ordering;

/// <summary>Node a keeps the <c>Sender</c> of the client b, and adds a peer named "worker".</summary>
public sealed class RenamedClientTests : TwoNodes
{
    private IActorRef _sender = ActorRefs.Nobody;

    public RenamedClientTests()
    {
        Network.Start(
            "a",
            hocon: "creto.quorum.retain-record = 1m",
            replica: _ => Act.On((_, context) => _sender = context.Sender));
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.Circuits.GetActor("a").Tell("join", B.Replica);
        Pass(1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.01)]
    [InlineData(0.2)]
    public void Messages_of_one_thread_keep_their_order_under_both_names(double roundTrip)
    {
        SetRoundTrip(roundTrip);
        var sent = 0;
        Pass(0.1, () => _sender.Tell(sent++));

        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        Pass(2, () => (sent % 2 == 0 ? A.Circuits.GetActor("worker") : _sender).Tell(sent++));
        Pass(3);

        Assert.Equal(Enumerable.Range(0, sent), Numbers);
    }

    [Fact]
    public void The_order_holds_while_a_nearer_client_is_renamed_too()
    {
        var (sender, sent) = (_sender, 0);
        Network.Start("c").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Network.Nodes["c"].Circuits.GetActor("a").Tell("join", Network.Nodes["c"].Replica);
        SetRoundTrip(0.2);
        Pass(1, () => sender.Tell(sent++));

        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        A.Circuits.AddPeer("other", VirtualNode.AddressOf("c"));
        Pass(2, () => (sent % 2 == 0 ? A.Circuits.GetActor("worker") : sender).Tell(sent++));
        Pass(3);

        Assert.Equal(Enumerable.Range(0, sent), Numbers);
    }

    [Fact]
    public void A_client_whose_connection_had_ended_is_taken_over_when_its_process_answers()
    {
        A.System.EventStream.Publish(new Akka.Remote.DisassociatedEvent(
            ActorPath.Parse(VirtualNode.AddressOf("a")).Address,
            ActorPath.Parse(VirtualNode.AddressOf("b")).Address,
            inbound: false));
        Network.Settle();

        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        Pass(3);
        _sender.Tell(1);
        Pass(1);

        Assert.Equal([1], Numbers);
        Assert.Equal(1, A.Circuits.GetMessages("worker").Ledger.Delivered);
    }

    [Fact]
    public void The_client_gets_its_replies_again_when_the_new_name_is_removed()
    {
        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        Pass(1);

        A.Circuits.RemovePeer("worker");
        Pass(1);
        _sender.Tell(1);
        Pass(3);

        Assert.Equal([1], Numbers);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replies_that_wait_under_a_name_that_is_moved_or_removed_at_once_are_reported(bool isRemoved)
    {
        var other = Network.Start("c", hocon: "creto.node = worker");
        SetRoundTrip(0.2);
        for (var round = 1; round <= 2; round++)
        {
            A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
            for (var i = 0; i < 5; i++)
                _sender.Tell(-1);
            Pass(0.05);

            if (isRemoved)
                A.Circuits.RemovePeer("worker");
            else
                A.Circuits.UpdatePeer("worker", VirtualNode.AddressOf("c"));
            _sender.Tell(round);
            Pass(70);

            Assert.Equal(Enumerable.Range(1, round), Numbers);
            Assert.Equal(round, A.Warnings.Count(line => line.StartsWith("5 ", StringComparison.Ordinal)));
            A.Circuits.RemovePeer("worker");
        }
        Assert.Empty(other.Received.Messages);
    }

    [Fact]
    public void A_reply_to_a_renamed_client_whose_process_has_ended_gets_no_warning()
    {
        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        Pass(3);

        B.Kill();
        _sender.Tell(1);
        Network.Start("b");
        Pass(10);

        Assert.Equal(1, A.Circuits.GetMessages("worker").Ledger.Superseded);
        Assert.DoesNotContain(A.Warnings, line => line.Contains("dropped", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("c")]
    [InlineData("gone")]
    public void A_peer_at_another_address_does_not_get_the_replies(string node)
    {
        var other = Network.Start("c");

        A.Circuits.AddPeer("worker", VirtualNode.AddressOf(node));
        _sender.Tell(1);
        Pass(0.1);

        Assert.Equal([1], Numbers);
        Assert.Empty(other.Received.Messages);
    }

    [Fact]
    public void Another_process_at_the_address_gets_no_replies_and_lets_the_client_be_forgotten()
    {
        Network.Start("b", hocon: "creto.node = worker");

        A.Circuits.AddPeer("worker", VirtualNode.AddressOf("b"));
        _sender.Tell(1);
        A.Circuits.Send("worker", 2);
        Pass(3);
        _sender.Tell(3);
        Pass(3);

        Assert.Equal([2], Numbers);
        Network.PassUntil(() => A.Circuits.FindPeer("b") is null, Seconds(120));
    }
}
