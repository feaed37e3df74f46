using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

[Trait("Decision", "D31")]
public sealed class RestartedAskerTests : TwoNodes
{
    [Fact]
    public void A_restarted_target_gets_the_reply_to_a_request_of_its_old_process()
    {
        Network.Start("a");
        Network.Start("b", replica: _ => Props.Create(() => new Echo()));
        Network.Introduce();
        Pass(3);
        Network.Wire("b", "a").IsCut = true;
        A.Circuits.GetActor("b").Tell("request 1", A.Replica);
        Pass(0.1);

        A.Kill();
        Network.Wire("b", "a").IsCut = false;
        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Pass(5);

        Assert.Equal(["request 1"], A.Received.Messages);
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message, Self);
    }
}
