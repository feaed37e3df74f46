using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.KnownPeers;

/// <summary>A node sends to its own name, as a loop over all members does.</summary>
[Trait("Rule", "peers")]
public sealed class OwnNameTests : TwoNodes
{
    [Fact]
    public async Task Messages_to_the_name_of_this_node_are_refused_and_add_no_peer()
    {
        UseThreadPool();
        Start();

        A.Circuits.Send("a", 1);
        var refusals = new[]
        {
            await Assert.ThrowsAsync<MessageRefusedException>(
                () => A.Circuits.GetActor("a").Ask<int>(2).WaitAsync(Seconds(60))),
            await Assert.ThrowsAsync<MessageRefusedException>(
                () => A.Circuits.SendAsync("a", 3).AsTask().WaitAsync(Seconds(60))),
        };

        Assert.All(refusals, refusal => Assert.Contains("'a' is this node", refusal.Message, StringComparison.Ordinal));
        Assert.Equal(["b"], A.Circuits.GetPeers().Select(peer => peer.Peer.Value));
    }

    [Fact]
    public void A_reference_for_the_name_of_this_node_works_once_the_node_is_added_as_a_peer()
    {
        Start();
        var own = A.Circuits.GetActor("a");

        A.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        own.Tell(1);
        Pass(1);

        Assert.Equal([1], A.Received.Messages);
        Assert.Equal((A.Circuits.GetActor("a"), "a"), (own, PeerCircuits.PeerOf(own)?.Value));
    }

    [Fact]
    public void A_reference_for_the_name_of_this_node_takes_commands_and_subscribers_once_the_node_is_a_peer()
    {
        Start();
        var (own, subscriber) = (A.Circuits.GetActor("a"), new RecordingRef(A.System));
        A.Circuits.AddPeer("a", A.Replica);

        own.Tell(new FSMBase.SubscribeTransitionCallBack(subscriber));
        Network.Settle();
        own.Tell(new CircuitProtocol.ForceOpen("a"));
        Network.Settle();

        var transition = Assert.Single(subscriber.Messages.OfType<FSMBase.Transition<CircuitState>>());
        Assert.Equal(CircuitState.Open, transition.To);
        Assert.Empty(A.Received.Messages);
    }
}
