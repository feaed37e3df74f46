using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.KnownPeers;

/// <summary>The node a adds itself as a peer, so that it can treat its own vote like any other.</summary>
[Trait("Rule", "peers")]
public sealed class OwnPeerTests : TwoNodes
{
    [Fact]
    public void A_broadcast_includes_this_node_once_it_follows_the_advice_of_the_warning()
    {
        Start();
        A.Circuits.Broadcast(1);
        A.Circuits.Send("a", 2);
        Pass(1);
        Assert.Contains("AddPeer(circuits.Self, actor)", Assert.Single(A.Warnings), StringComparison.Ordinal);

        A.Circuits.AddPeer(A.Circuits.Self, A.Replica);
        A.Circuits.Broadcast(3);
        Pass(1);

        Assert.Equal([3], A.Received.Messages);
        Assert.Equal([1, 3], Numbers);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_request_to_a_path_and_its_reply_name_their_nodes_whether_the_peer_is_this_node_or_another(string peer)
    {
        Start();
        var seen = new List<string>();
        var counter = Act.On((message, context) =>
        {
            seen.Add($"{message} from {PeerCircuits.PeerOf(context.Sender)}");
            if (message is int count and < 3)
                context.Sender.Tell(count + 1);
        });
        Network.Nodes[peer].System.ActorOf(counter, "votes");
        var votes = A.Circuits.GetActor(peer, "/user/votes");
        A.Circuits.AddPeer(A.Circuits.Self, A.Replica);

        votes.Tell(1, A.System.ActorOf(counter));
        Pass(1);

        Assert.Equal(["1 from a", $"2 from {peer}", "3 from a"], seen);
        Assert.Empty(Network.Nodes[peer].Received.Messages);
    }

    [Fact]
    public async Task An_ask_of_a_missing_actor_of_this_node_fails_and_is_reported()
    {
        UseThreadPool();
        Start();
        A.Circuits.AddPeer(A.Circuits.Self, A.Replica);

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(
            () => A.Circuits.GetActor("a", "/user/nobody").Ask<int>(1).WaitAsync(Seconds(60)));

        Network.Settle();
        Assert.Contains("no actor at /user/nobody", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((1, 0), (A.EventsOf<MessageRefused>().Count, A.Circuits.GetMessages("a").Ledger.Delivered));
    }

    [Fact]
    public void With_confirmations_the_own_copy_of_a_broadcast_is_no_delivery()
    {
        Start("creto.session.ack = processed");
        A.Circuits.AddPeer(A.Circuits.Self, A.Replica);

        A.Circuits.Broadcast(7);
        Pass(0.1);

        Assert.Equal([7], A.Received.Messages);
        Assert.IsType<Circuits.CircuitProtocol.Delivery>(Assert.Single(B.Received.Messages));
    }
}
