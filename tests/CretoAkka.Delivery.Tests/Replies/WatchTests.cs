using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

public sealed class WatchTests : TwoNodes
{
    [Fact]
    public void Watching_a_target_warns_once_and_ends_only_with_the_removal_of_its_peer()
    {
        Network.Start("a");
        Network.Start("b", replica: node => Act.On((message, context) =>
        {
            if (message is Terminated)
                node.Received.Tell(message);
            else
                context.Watch(context.Sender);
        }));
        Network.Introduce();
        for (var i = 0; i < 2; i++)
        {
            A.Circuits.GetActor("b").Tell("ready", A.Replica);
            Pass(70);
        }

        var warning = Assert.Single(B.Warnings);
        Assert.All(
            ["Watch", "CircuitOpened", "PeerRecovered"],
            name => Assert.Contains(name, warning, StringComparison.Ordinal));
        A.Dispose();
        Pass(30);
        Assert.Empty(B.Received.Messages);
        B.Circuits.RemovePeer("a");
        Pass(1);
        Assert.NotEmpty(B.Received.Messages);
    }

    [Fact]
    public void A_local_peer_that_watches_its_sender_learns_when_the_original_sender_stops()
    {
        Network.Start("a");
        var (origin, ended) = (A.System.ActorOf(Act.Echo), new List<IActorRef>());
        A.Circuits.AddPeer("local", A.System.ActorOf(Act.On((message, context) =>
        {
            if (message is Terminated terminated)
                ended.Add(terminated.ActorRef);
            else
                context.Watch(context.Sender);
        })));
        A.Circuits.GetActor("local").Tell("subscribe", origin);
        Network.Settle();
        Assert.Empty(ended);

        A.System.Stop(origin);
        Network.Settle();

        Assert.Equal([origin], ended);
    }

    [Fact]
    public void Stopping_the_sender_of_a_relayed_message_is_refused_and_stops_no_circuit()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        A.Circuits.Relay("b", 1);
        Pass(1);
        var sender = Assert.Single(B.Received.Senders);
        Assert.Equal("relayed", sender.Path.Name);

        sender.Tell(PoisonPill.Instance);
        B.System.Stop(sender);
        Pass(0.1);

        Assert.NotEmpty(B.EventsOf<Circuits.CircuitProtocol.MessageRefused>());
        Assert.Empty(B.Errors);
    }
}
