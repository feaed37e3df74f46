using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Targets;

public sealed class StoppedTargetTests : TwoNodes
{
    [Fact]
    public void After_the_delivery_timeout_only_the_messages_for_a_stopped_target_are_dropped()
    {
        Start();
        B.System.ActorOf(Forwarder.To(B.Received), "log");
        B.System.Stop(B.Replica);
        var log = A.Circuits.GetActor("b", "/user/log");
        object[] messages = [Block(300_000), .. Enumerable.Range(0, 1500).Cast<object>()];
        foreach (var message in messages)
        {
            A.Circuits.Send("b", message);
            log.Tell(message, ActorRefs.NoSender);
        }

        Drain(seconds: 40);

        Assert.Equal(messages, B.Received.Messages);
        Assert.Equal(messages.Length, A.Circuits.FindPeer("b")!.LostMessages);
    }
}
