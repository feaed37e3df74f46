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
