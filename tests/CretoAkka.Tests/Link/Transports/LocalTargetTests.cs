using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Transports;

/// <summary>Messages to an actor on the same node, which are delivered directly unless they must be queued.</summary>
public sealed class LocalTargetTests : CircuitTestKit
{
    private const int Times = 500;

    private static readonly PeerId Peer = "local";

    private readonly TestProbe _target;
    private readonly TestProbe _asker;

    public LocalTargetTests()
    {
        (_target, _asker) = (CreateTestProbe(), CreateTestProbe());
        Circuits.AddPeer(Peer, _target.Ref);
    }

    [Fact]
    public void A_burst_arrives_in_order_though_nothing_can_write_its_messages()
    {
        var messages = Enumerable.Range(0, Times).Select(_ => new object()).ToArray();
        foreach (var message in messages)
            Circuits.Send(Peer, message);

        Assert.Equal(messages, _target.ReceiveN(Times));
        Settle();
        var ledger = Circuits.GetMessages(Peer).Ledger;
        Assert.Equal((Times, Times, 0), (ledger.Accepted, ledger.Delivered, ledger.Queued));
    }

    [Fact]
    public void An_actor_control_message_is_refused()
    {
        Circuits.Send(Peer, PoisonPill.Instance);
        Circuits.Supervisor.Tell(new CircuitProtocol.Send(Peer, Kill.Instance, Receipt: true), _asker.Ref);
        Circuits.Send(Peer, "told");

        _target.ExpectMsg("told");
        Assert.Equal(
            "Akka.Actor.Kill controls an actor, and is not sent to other nodes.",
            _asker.ExpectMsg<CircuitProtocol.Rejected>().Reason);
    }

    [Fact]
    public void A_new_message_does_not_overtake_queued_messages()
    {
        Circuits.ForceOpen(Peer);
        Settle();
        Circuits.Send(Peer, "first");
        Settle();
        Circuits.Reset(Peer);
        Circuits.Send(Peer, "second");
        Pass(TimeSpan.FromSeconds(1));

        _target.ExpectMsg("first");
        _target.ExpectMsg("second");
    }

    [Fact]
    public void Messages_for_a_stopped_actor_stay_queued_for_its_successor()
    {
        Stop();

        Circuits.Send(Peer, "first");
        Circuits.Send(Peer, "second");
        Settle();
        Assert.Equal((2, 0), (Circuits.GetMessages(Peer).Queued, Circuits.GetMessages(Peer).Ledger.Delivered));
        var next = CreateTestProbe();
        Circuits.AddPeer(Peer, next.Ref);
        Circuits.Send(Peer, "third");

        next.ExpectMsg("first");
        next.ExpectMsg("second");
        next.ExpectMsg("third");
    }

    [Fact]
    public void An_actor_that_has_received_messages_gets_none_after_it_has_stopped()
    {
        Circuits.Send(Peer, "first");
        _target.ExpectMsg("first");
        Stop();

        Circuits.Send(Peer, "second");
        Settle();

        Assert.Equal((1, 1), (Circuits.GetMessages(Peer).Queued, Circuits.GetMessages(Peer).Ledger.Delivered));
    }

    [Fact]
    public void A_stopped_actor_that_replaces_a_running_one_gets_no_message()
    {
        var running = CreateTestProbe();
        Stop();
        Circuits.AddPeer(Peer, running.Ref);
        Circuits.Send(Peer, "first");
        running.ExpectMsg("first");

        Circuits.AddPeer(Peer, _target.Ref);
        Circuits.Send(Peer, "second");
        Settle();

        Assert.Equal((1, 1), (Circuits.GetMessages(Peer).Queued, Circuits.GetMessages(Peer).Ledger.Delivered));
    }

    [Fact]
    public void A_message_that_waits_needs_no_serializer_and_is_as_large_as_its_traits_say()
    {
        Stop();
        var messages = Enumerable.Range(0, 3).Select(_ => new Action(Stop)).ToArray();

        foreach (var message in messages)
            Circuits.Send(Peer, message, new MessageTraits { Size = 400_000 });
        Settle();

        // The queue holds 1 MiB.
        Assert.Equal((2, 800_000), (Circuits.GetMessages(Peer).Queued, Circuits.GetMessages(Peer).QueuedBytes));
        Assert.Throws<ArgumentOutOfRangeException>(() => new MessageTraits { Size = -1 });
        var next = CreateTestProbe();
        Circuits.AddPeer(Peer, next.Ref);
        next.ExpectMsg(messages[1]);
        next.ExpectMsg(messages[2]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_success_or_a_hint_ends_the_open_period_early_but_not_before_the_probe_interval(bool isHint)
    {
        Fail(Peer, 3);
        Settle();
        if (isHint)
            Circuits.Hint(Peer, PeerHint.MayBeBack);
        else
            Circuits.RecordSuccess(Peer);
        Settle();

        Assert.Equal(CircuitState.Open, Circuits.GetState(Peer));
        Pass(TestSettings.Of(TestSettings.Peer).Session.ProbeInterval);
        Assert.Equal(CircuitState.HalfOpen, Circuits.GetState(Peer));
    }

    [Theory]
    [InlineData(true, CircuitState.HalfOpen)]
    [InlineData(false, CircuitState.Closed)]
    public void Unconfirmed_messages_close_no_circuit_if_only_reports_count(
        bool onlyReportsCount, CircuitState after)
    {
        Circuits.AddPeer(Peer, _target.Ref, onlyReportsCount);
        Virtual.Bring(Peer, CircuitState.HalfOpen);
        for (var i = 0; i < 4; i++)
            Circuits.Send(Peer, i);
        Pass(TestSettings.RequestTimeout * 2.5);

        Assert.Equal(after, Circuits.GetState(Peer));
        Circuits.RecordSuccess(Peer, TimeSpan.Zero);
        Circuits.RecordSuccess(Peer, TimeSpan.Zero);
        Assert.Equal(CircuitState.Closed, Circuits.GetState(Peer));
    }

    private void Stop()
    {
        Watch(_target.Ref);
        Sys.Stop(_target.Ref);
        ExpectTerminated(_target.Ref);
    }

    [Fact]
    public async Task A_message_costs_no_byte_more_than_two_actors_that_forward_it()
    {
        var system = InlineSystem();
        var target = system.ActorOf(Props.Create(() => new Sink()));
        var circuits = PeerCircuits.Get(system);
        circuits.AddPeer(Peer, target);
        var first = system.ActorOf(Props.Create(() => new Forwarder(target)));
        var second = system.ActorOf(Props.Create(() => new Forwarder(first)));
        object message = new();

        var bare = Least(() => second.Tell(message, ActorRefs.NoSender));
        var ours = Least(() => circuits.Send(Peer, message));

        Assert.Equal(bare, ours);
        await system.Terminate();
    }

    [Fact]
    public async Task A_message_that_displaces_another_from_a_full_queue_allocates_less_than_a_kilobyte()
    {
        var system = InlineSystem();
        var circuits = PeerCircuits.Get(system);
        circuits.AddPeer(Peer, system.ActorOf(Props.Create(() => new Sink())));
        circuits.ForceOpen(Peer, overrideBudget: true);
        for (var i = 0; i < circuits.Settings.Fallback.MaxQueueSize; i++)
            circuits.Send(Peer, "waits");

        Assert.InRange(Least(() => circuits.Send(Peer, "waits")) / Times, 1, 1_000);
        Assert.True(circuits.GetMessages(Peer).Ledger.Overflowed >= Times);
        await system.Terminate();
    }

    [Fact]
    public void A_target_on_another_node_gets_the_original_sender_itself()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var a = network.Start("a");
        a.Circuits.AddPeer("b", new RemoteRef(a.Received));

        a.Circuits.GetActor("b").Tell("question", a.Replica);
        network.Settle();

        Assert.Same(a.Replica, Assert.Single(a.Received.Senders));
    }

    [Fact]
    public void An_actor_of_another_node_cannot_subscribe_to_transitions()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var a = network.Start("a");
        a.Circuits.AddPeer("b", a.Replica);

        a.Circuits.GetActor("b").Tell(new FSMBase.SubscribeTransitionCallBack(new RemoteRef(a.Received)));
        network.Settle();

        Assert.Empty(a.Received.Messages);
        Assert.Single(a.Warnings);
    }

    // Everything happens on the thread that sends.
    private static ActorSystem InlineSystem() => ActorSystem.Create("inline", ConfigurationFactory.ParseString(
        """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        """).WithFallback(Akka.TestKit.Configs.TestConfigs.DefaultConfig));

    private static long Least(Action send)
    {
        var least = long.MaxValue;
        for (var run = 0; run < 20; run++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < Times; i++)
                send();
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }
        return least;
    }

    private sealed class Forwarder(IActorRef target) : UntypedActor
    {
        protected override void OnReceive(object message) => target.Forward(message);
    }

    private sealed class Sink : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }

    private sealed class RemoteRef(RecordingRef received) : MinimalActorRef
    {
        public override ActorPath Path { get; } = ActorPath.Parse(VirtualNode.AddressOf("b"));

        public override IActorRefProvider Provider => received.Provider;

        protected override void TellInternal(object message, IActorRef sender) => received.Tell(message, sender);
    }
}
