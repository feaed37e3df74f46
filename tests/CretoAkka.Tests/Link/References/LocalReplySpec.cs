using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.References;

/// <summary>The reference of a peer that is an actor of this node, and so has no session.</summary>
[Trait("Rule", "replies")]
public sealed class LocalReplySpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";

    public LocalReplySpec() => IgnoreMessages(m => m is IEvent);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_reply_goes_to_the_original_sender_and_a_command_to_the_circuit(bool hasWaited)
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(Node2, target);
        Virtual.Bring(Node2, hasWaited ? CircuitState.Open : CircuitState.Closed);
        Circuits.GetActor(Node2).Tell("question", TestActor);
        Settle();
        Circuits.Reset(Node2);
        Pass(TimeSpan.FromSeconds(1));

        target.ExpectMsg("question");
        target.Reply("answer");
        target.Reply(new GetState(Node2));

        ExpectMsg("answer");
        Assert.Equal(Circuits.GetActor(Node2), LastSender);
        target.ExpectMsg<Position>();
    }

    [Fact]
    public void A_reply_to_a_message_without_a_sender_does_not_go_back_to_the_peer()
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(Node2, target);
        Circuits.GetActor(Node2).Tell("question", ActorRefs.NoSender);

        target.ExpectMsg("question");
        target.Reply("answer");
        Settle();

        target.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void The_reference_survives_the_replacement_of_its_actor_and_can_be_watched_and_subscribed_to()
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(Node2, target);
        var peer = Circuits.GetActor(Node2);
        var first = Circuits.Find(Node2)!.Peer.Actor;
        Sys.Stop(peer);
        AwaitCondition(() => !Circuits.Find(Node2)!.Peer.Actor.Equals(first), TimeSpan.FromSeconds(20));

        peer.Tell("vote");
        peer.Tell(new FSMBase.SubscribeTransitionCallBack(TestActor));
        Watch(peer);

        Assert.Same(peer, Circuits.GetActor(Node2));
        target.ExpectMsg("vote");
        Assert.Same(peer, ExpectMsg<FSMBase.CurrentState<CircuitState>>().FsmRef);
        Circuits.RemovePeer(Node2);
        ExpectTerminated(peer);
    }
}
