using Akka.Actor;

namespace CretoAkka.Delivery.Tests;

public sealed class WatchTests : TwoNodes
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Watching_a_sender_warns_once_and_ends_only_with_the_removal_of_its_peer(bool isTarget)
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
            A.Circuits.GetActor("b").Tell("ready", isTarget ? A.Replica : A.System.ActorOf(Act.Echo));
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
}
