using Akka.Actor;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Testing.Tests;

/// <summary>The behaviour that a network has both with and without a seed.</summary>
public abstract class VirtualNetworkTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly string[] Names = ["a", "b", "c", "d"];

    private readonly VirtualNetwork _network;

    private VirtualNetworkTests(int? seed)
    {
        _network = new() { Seed = seed };
        foreach (var name in Names)
            _network.Start(name);
        _network.Introduce();
        _network.PassUntil(() => Names[1..].All(peer => A.Circuits.GetMessages(peer).IsEstablished), Minute);
    }

    private VirtualNode A => _network.Nodes["a"];

    public void Dispose()
    {
        _network.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void A_cancelled_timer_does_not_fire()
    {
        var scheduler = A.System.Scheduler.Advanced;
        scheduler.ScheduleOnceCancelable(100, () => A.Replica.Tell("cancelled")).Cancel();
        scheduler.ScheduleOnceCancelable(100, () => A.Replica.Tell("kept"));

        _network.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(["kept"], A.Received.Messages);
    }

    [Fact]
    public void A_broadcast_arrives_everywhere_and_is_acknowledged()
    {
        A.Circuits.Broadcast("vote");
        _network.Pass(TimeSpan.FromSeconds(1));

        Assert.All(Names[1..], name => Assert.Equal(["vote"], _network.Nodes[name].Received.Messages));
        Assert.All(Names[1..], name => Assert.Equal(1, A.Circuits.GetMessages(name).Ledger.Delivered));
    }

    [Fact]
    public void The_events_of_the_quorum_are_recorded()
    {
        A.Circuits.SetMembership(7, ["a", "b", "c", "d"]);

        Assert.Equal(7, Assert.Single(A.EventsOf<Quorums.QuorumProtocol.MembershipChanged>()).Membership.Epoch);
    }

    [Fact]
    public void A_wait_that_gives_up_lists_the_warnings_and_the_refused_messages_of_the_nodes()
    {
        A.Circuits.Send("nobody", "vote");
        Akka.Event.LoggingExtensions.Warning(_network.Nodes["b"].System.Log, "The disk is full");

        var failure =
            Assert.Throws<CircuitAssertionException>(() => _network.PassUntil(() => false, TimeSpan.FromSeconds(1)));

        Assert.Contains(
            "\na: refused a message for nobody: Peer 'nobody' has no address",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Contains("\nb: warning: The disk is full", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Settling_waits_for_a_long_chain_of_messages_inside_a_node()
    {
        var countdown = Akka.Actor.Dsl.ActExtensions.ActorOf(A.System, actor => actor.Receive<int>(
            (left, context) => (left == 0 ? A.Replica : context.Self).Tell(left - 1)));

        countdown.Tell(10_000);
        _network.Settle();

        Assert.Equal([-1], A.Received.Messages);
    }

    [Fact]
    public void A_paused_node_is_cut_off_and_gets_its_queued_messages_when_it_resumes()
    {
        _network.Nodes["d"].IsPaused = true;
        _network.PassUntil(() => A.Circuits.GetState("d") == CircuitState.Open, Minute);
        A.Circuits.Send("d", "vote");
        _network.Pass(TimeSpan.FromSeconds(5));
        Assert.Empty(_network.Nodes["d"].Received.Messages);

        _network.Nodes["d"].IsPaused = false;

        _network.PassUntil(() => A.Circuits.GetState("d") == CircuitState.Closed, Minute);
        _network.PassUntil(() => _network.Nodes["d"].Received.Messages.Count > 0, Minute);
        Assert.Equal(["vote"], _network.Nodes["d"].Received.Messages);
    }

    [Fact]
    public void A_cut_wire_opens_the_senders_circuit_until_it_is_restored()
    {
        _network.Wire("a", "b").IsCut = true;
        _network.PassUntil(() => A.Circuits.GetState("b") == CircuitState.Open, Minute);
        Assert.Equal(CircuitState.Closed, A.Circuits.GetState("c"));

        _network.Wire("a", "b").IsCut = false;

        _network.PassUntil(() => A.Circuits.GetState("b") == CircuitState.Closed, Minute);
    }

    [Fact]
    public void Messages_on_a_frozen_or_slow_wire_arrive_later()
    {
        _network.Freeze("b");
        A.Circuits.Send("b", "frozen");
        _network.Pass(TimeSpan.FromMilliseconds(300));
        Assert.Empty(_network.Nodes["b"].Received.Messages);
        _network.Freeze("b", frozen: false);
        _network.Wire("a", "c").Latency = TimeSpan.FromMilliseconds(200);
        A.Circuits.Send("c", "slow");

        _network.Pass(TimeSpan.FromMilliseconds(100));
        Assert.Equal(["frozen"], _network.Nodes["b"].Received.Messages);
        Assert.Empty(_network.Nodes["c"].Received.Messages);
        _network.Pass(TimeSpan.FromMilliseconds(200));
        Assert.Equal(["slow"], _network.Nodes["c"].Received.Messages);
    }

    [Fact]
    public void A_restarted_node_gets_the_messages_it_had_not_received()
    {
        _network.Nodes["b"].Dispose();
        A.Circuits.Send("b", "vote");
        _network.PassUntil(() => A.Circuits.GetState("b") == CircuitState.Open, Minute);

        _network.Start("b");

        _network.PassUntil(() => _network.Nodes["b"].Received.Messages.Count > 0, Minute);
        Assert.Equal(["vote"], _network.Nodes["b"].Received.Messages);
    }

    [Fact]
    public void An_actor_of_the_test_can_be_the_replica_and_answer()
    {
        _network.Start("b", replica: node => Props.Create(() => new Echo(node.Circuits)));
        _network.PassUntil(() => A.Circuits.GetState("b") == CircuitState.Closed, Minute);
        _network.Nodes["b"].Circuits.AddPeer("a", VirtualNode.AddressOf("a"));

        A.Circuits.Send("b", "vote");

        _network.PassUntil(() => A.Received.Messages.Contains("echo of vote"), Minute);
        Assert.Empty(A.Errors);
    }

    public sealed class WithSeed() : VirtualNetworkTests(seed: 1)
    {
        [Fact]
        public void Actors_run_only_inside_the_calls_of_the_kit()
        {
            var answer = A.Replica.Ask<ActorIdentity>(new Identify(1), Minute);
            Assert.False(answer.IsCompleted);

            _network.Settle();

            Assert.True(answer.IsCompletedSuccessfully);
        }
    }

    public sealed class WithoutSeed() : VirtualNetworkTests(seed: null)
    {
        [Fact]
        public async Task An_Ask_can_be_awaited_without_settling() =>
            Assert.Equal(A.Replica, (await A.Replica.Ask<ActorIdentity>(new Identify(1), Minute)).Subject);
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo(PeerCircuits circuits) => Receive<string>(m => circuits.Send("a", "echo of " + m));
    }
}
