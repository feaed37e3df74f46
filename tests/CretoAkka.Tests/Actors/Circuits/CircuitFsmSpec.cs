using Akka.Actor;
using Akka.Dispatch.SysMsg;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Circuits;

/// <summary>The circuit actor as a standard Akka FSM, and as a child that is recreated when it stops.</summary>
public sealed class CircuitFsmSpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";

    public CircuitFsmSpec() => IgnoreMessages(m => m is IEvent);

    [Fact]
    public void A_subscriber_is_told_the_state_and_each_transition()
    {
        Circuits.AddPeer(Node2);
        var circuit = Circuits.GetActor(Node2);

        circuit.Tell(new FSMBase.SubscribeTransitionCallBack(TestActor));
        ExpectMsg(new FSMBase.CurrentState<CircuitState>(circuit, CircuitState.Closed));
        Fail(Node2, 3);
        ExpectMsg(new FSMBase.Transition<CircuitState>(circuit, CircuitState.Closed, CircuitState.Open));
        Pass(TestSettings.OpenTimeout);
        ExpectMsg(new FSMBase.Transition<CircuitState>(circuit, CircuitState.Open, CircuitState.HalfOpen));
        circuit.Tell(new ForceClose(Node2));
        ExpectMsg(new CommandTaken(Node2, CommandReply.Done));
        ExpectMsg(new FSMBase.Transition<CircuitState>(circuit, CircuitState.HalfOpen, CircuitState.Closed));

        circuit.Tell(new FSMBase.UnsubscribeTransitionCallBack(TestActor));
        Circuits.ForceOpen(Node2);
        Settle();
        ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_subscriber_that_stops_is_forgotten()
    {
        var subscriber = CreateTestProbe();
        Circuits.GetActor(Node2).Tell(new FSMBase.SubscribeTransitionCallBack(subscriber));
        Settle();
        Assert.Single(Circuits.Find(Node2)!.Peer.Subscribers);

        Watch(subscriber);
        Sys.Stop(subscriber);
        ExpectTerminated(subscriber);

        AwaitAssert(() => Assert.True(Circuits.Find(Node2)!.Peer.Subscribers.IsEmpty), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void The_actor_of_a_circuit_can_be_told_at_once_after_the_peer_was_added()
    {
        for (var i = 0; i < 100; i++)
        {
            PeerId peer = $"node-{i}";
            Circuits.AddPeer(peer);
            Circuits.GetActor(peer).Tell(new GetState(peer), TestActor);
            Assert.Equal(new Position(peer, CircuitState.Closed, CircuitMode.Automatic), ExpectMsg<Position>());
        }
    }

    [Fact]
    public void A_command_for_another_peer_reaches_that_peers_circuit()
    {
        Circuits.AddPeer(Node2);
        Circuits.AddPeer("node-3");

        Circuits.GetActor(Node2).Tell(new ForceOpen("node-3"), TestActor);

        ExpectMsg<CommandTaken>(m => m.Peer == "node-3" && m.Reply == CommandReply.Done);
        Assert.Equal(CircuitState.Closed, Circuits.GetState(Node2));
        Assert.Equal(CircuitState.Open, Circuits.GetState("node-3"));
    }

    [Fact]
    public void A_message_for_another_peer_reaches_that_peer()
    {
        var (second, third) = (CreateTestProbe(), CreateTestProbe());
        Circuits.AddPeer(Node2, second);
        Circuits.AddPeer("node-3", third);

        Circuits.GetActor(Node2).Tell(new Send("node-3", "hello"));

        third.ExpectMsg("hello");
        second.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    [Trait("Rule", "reports")]
    public void Reported_successes_alone_can_close_a_half_open_circuit()
    {
        var circuit = Circuits.For(Node2);
        Fail(Node2, 3);
        Pass(TestSettings.OpenTimeout);
        Assert.Equal(CircuitState.HalfOpen, circuit.State);

        for (var i = 0; i < 1_000; i++)
            circuit.RecordSuccess(TimeSpan.FromMilliseconds(1)); // These calls began while the circuit was open.
        Assert.Equal(CircuitState.HalfOpen, circuit.State);

        Pass(TimeSpan.FromMilliseconds(2));
        for (var i = 0; i < circuit.Stats.ProbesSucceeded + 2 && circuit.State == CircuitState.HalfOpen; i++)
            circuit.RecordSuccess(TimeSpan.FromMilliseconds(1));
        Assert.Equal(CircuitState.Closed, circuit.State);
    }

    [Theory]
    [InlineData(CircuitState.Closed)]
    [InlineData(CircuitState.Open)]
    [InlineData(CircuitState.HalfOpen)]
    public void A_circuit_whose_actor_is_stopped_goes_on_where_it_was(CircuitState state)
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(Node2, target);
        Virtual.Bring(Node2, state);
        var stopped = Circuits.GetActor(Node2);
        stopped.Tell(new FSMBase.SubscribeTransitionCallBack(TestActor));
        ExpectMsg(new FSMBase.CurrentState<CircuitState>(stopped, state));
        for (var i = 0; i < 10 && state != CircuitState.Closed; i++)
            Circuits.Send(Node2, i);
        Settle();
        var waiting = Circuits.GetMessages(Node2).Queued;

        Stop(stopped);

        Assert.Equal(state, Circuits.GetState(Node2));
        Assert.Equal(waiting, Circuits.GetMessages(Node2).Queued);
        if (state == CircuitState.Open) // The new actor has restarted the timer.
        {
            Pass(TestSettings.OpenTimeout);
            ExpectMsg(new FSMBase.Transition<CircuitState>(
                Circuits.GetActor(Node2), CircuitState.Open, CircuitState.HalfOpen));
        }
        if (state != CircuitState.Closed)
        {
            Circuits.ForceClose(Node2);
            ExpectMsg(new FSMBase.Transition<CircuitState>(
                Circuits.GetActor(Node2), CircuitState.HalfOpen, CircuitState.Closed));
        }
        Circuits.Send(Node2, "last");
        Pass(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 10 && state != CircuitState.Closed; i++)
            target.ExpectMsg(i);
        target.ExpectMsg("last");
    }

    [Theory]
    [InlineData(CircuitState.Closed)]
    [InlineData(CircuitState.Open)]
    [InlineData(CircuitState.HalfOpen)]
    public void A_circuit_whose_actor_fails_at_start_comes_back_with_what_waits(CircuitState state)
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(Node2, target);
        Virtual.Bring(Node2, state);
        var subscriber = new Unwatchable(Sys);
        Circuits.GetActor(Node2).Tell(new FSMBase.SubscribeTransitionCallBack(subscriber));
        for (var i = 0; i < 3 && state != CircuitState.Closed; i++)
            Circuits.Send(Node2, i);
        Settle();
        var waiting = Circuits.GetMessages(Node2).Queued;

        subscriber.Fails = true; // A circuit's actor watches its subscribers as it starts.
        Circuits.GetActor(Node2).Tell(PoisonPill.Instance);
        AwaitCondition(() => subscriber.Failures > 0, TimeSpan.FromSeconds(20), TimeSpan.FromMilliseconds(10));
        subscriber.Fails = false;
        AwaitCondition(() =>
        {
            Pass(TimeSpan.FromMilliseconds(100));
            return IsThere(Node2);
        }, TimeSpan.FromSeconds(20), TimeSpan.FromMilliseconds(10));

        Assert.Equal(waiting, Circuits.GetMessages(Node2).Queued);
        Circuits.ForceClose(Node2);
        Circuits.Send(Node2, "last");
        Pass(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 3 && state != CircuitState.Closed; i++)
            target.ExpectMsg(i);
        target.ExpectMsg("last");
    }

    private bool IsThere(PeerId peer)
    {
        var answer = CreateTestProbe();
        Circuits.GetActor(peer).Tell(new GetState(peer), answer);
        return answer.ReceiveOne(TimeSpan.FromMilliseconds(100)) is Position;
    }

    [Fact]
    public void A_transition_that_happens_while_there_is_no_actor_is_announced_by_the_next()
    {
        Circuits.AddPeer(Node2);
        var stopped = Circuits.GetActor(Node2);
        stopped.Tell(new FSMBase.SubscribeTransitionCallBack(TestActor));
        ExpectMsg<FSMBase.CurrentState<CircuitState>>();
        Settle();

        Watch(stopped);
        ((IInternalActorRef)Circuits.Find(Node2)!.Peer.Actor).Suspend();
        Circuits.ForceOpen(Node2); // The notice of this transition is lost with the mailbox.
        Sys.Stop(stopped);
        ExpectTerminated(stopped);
        AwaitAssert(() => Assert.False(Circuits.Find(Node2)!.Peer.Actor.Equals(stopped)), TimeSpan.FromSeconds(10));

        FishForMessage(m => m is FSMBase.Transition<CircuitState> { From: CircuitState.Closed, To: CircuitState.Open });
    }

    private void Stop(IActorRef circuit)
    {
        Watch(circuit);
        circuit.Tell(PoisonPill.Instance);
        ExpectTerminated(circuit);
        AwaitAssert(() => Assert.False(Circuits.Find(Node2)!.Peer.Actor.Equals(circuit)), TimeSpan.FromSeconds(10));
        Settle();
    }

    private sealed class Unwatchable(ActorSystem system) : MinimalActorRef
    {
        private int _failures;

        public volatile bool Fails;

        public int Failures => Volatile.Read(ref _failures);

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "unwatchable";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        public override void SendSystemMessage(ISystemMessage message)
        {
            if (!Fails)
                return;
            Interlocked.Increment(ref _failures);
            throw new InvalidOperationException("It cannot be watched now.");
        }
    }
}
