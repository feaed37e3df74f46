using Akka.Actor;
using Akka.Event;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

[Trait("Rule", "replies")]
public sealed class RestartedAskerTests : TwoNodes
{
    [Theory]
    [InlineData("target")]
    [InlineData("actor")]
    public void A_reply_that_waits_for_an_old_process_is_dropped_but_not_those_for_the_new_one(string asker)
    {
        Network.Start("a");
        Network.Start("b", replica: _ => Props.Create(() => new Echo()));
        B.System.EventStream.Subscribe(B.Events, typeof(Dropped));
        Network.Introduce();
        Pass(3);
        Network.Wire("b", "a").IsCut = true;
        for (var i = 0; i < 3000; i++)
            A.Circuits.GetActor("b").Tell("old", asker == "target" ? A.Replica : A.Received);
        Pass(0.5);
        A.Kill();
        B.Circuits.Send("a", "sent");
        B.Circuits.GetActor("a").Tell("told");

        Network.Wire("b", "a").IsCut = false;
        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        A.Circuits.GetActor("b").Tell("new", A.Replica);
        Pass(5);

        Assert.Equal(["sent", "told", "new"], A.Received.Messages);
        Assert.Contains(B.EventsOf<Dropped>(), dropped => dropped.Message is "old");
        Assert.Equal(0, B.Circuits.FindPeer("a")!.LostMessages);
    }

    [Fact]
    public void A_kept_sender_reaches_the_new_process_as_soon_as_that_has_spoken()
    {
        HashSet<IActorRef> subscribers = [];
        Network.Start("a");
        Network.Start("b", replica: _ => Act.On((message, context) =>
        {
            subscribers.Add(context.Sender);
            subscribers.Single().Tell(message, ActorRefs.NoSender);
        }));
        Network.Introduce();
        A.Circuits.GetActor("b").Tell("first", A.Replica);
        Pass(1);
        A.Kill();
        Pass(10);

        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        A.Circuits.GetActor("b").Tell("second", A.Replica);
        Pass(5);

        Assert.Equal(["second"], A.Received.Messages);
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message, Self);
    }
}
