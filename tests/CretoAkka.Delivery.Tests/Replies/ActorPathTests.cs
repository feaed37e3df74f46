using Akka.Actor;
using Akka.Routing;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>Node a sends to actors of node b other than the target.</summary>
public sealed class ActorPathTests : TwoNodes
{
    private IActorRef Log => A.Circuits.GetActor("b", "/user/log");

    [Fact]
    public void Two_hundred_actors_behind_one_circuit_answer_once_and_in_order_through_a_cut_and_a_restart()
    {
        Start();
        var actors = Enumerable.Range(0, 200).Select(i => A.Circuits.GetActor("b", $"/user/group-{i}")).ToList();
        for (var outage = 0; outage < 2; outage++)
        {
            actors.ForEach(actor =>
                B.System.ActorOf(Act.On((m, at) => at.Sender.Tell($"{at.Self.Path.Name} {m}")), actor.Path.Name));
            var replies = actors.ToDictionary(actor => actor, _ => new RecordingRef(A.System));
            for (var round = 0; round < 10; round++)
            {
                Network.Wire("b", "a").IsCut = round is > 2 and < 7;
                actors.ForEach(actor => actor.Tell(round, replies[actor]));
                Pass(1);
            }
            Pass(10);

            Assert.All(actors, actor => Assert.Equal(
                Enumerable.Range(0, 10).Select(i => $"{actor.Path.Name} {i}"), replies[actor].Messages));
            Assert.Empty(B.Received.Messages);
            Network.Start("b");
        }
        Assert.Single(A.Circuits.GetPeers());
    }

    [Fact]
    public async Task Ask_Forward_and_a_group_router_reach_the_actor()
    {
        Start();
        B.System.ActorOf(Act.On((_, at) => at.Sender.Tell($"{PeerCircuits.PeerOf(at.Sender)}")), "log");
        IActorRef[] ways =
            [Log, A.System.ActorOf(Forwarder.To(Log)), A.System.ActorOf(new RoundRobinGroup($"{Log.Path}").Props())];

        foreach (var way in ways)
            Assert.Equal("a", await Ended(way.Ask("who am I?")));
    }

    [Fact]
    public void References_to_one_path_are_equal_and_outlive_the_removal_of_their_peer()
    {
        Start();
        var (kept, log) = (Log, Record(B, "log"));
        A.Circuits.RemovePeer("b");
        Network.Introduce();
        kept.Tell(1);
        Pass(1);

        Assert.Equal([1], log.Messages);
        Assert.Single(new HashSet<IActorRef> { kept, Log });
        Assert.NotEqual(Log, A.Circuits.GetActor("b", "/user/votes"));
        Assert.Equal(A.Circuits.GetActor("b"), A.Circuits.GetActor("b", "/user/replica"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("log")]
    [InlineData("/user")]
    [InlineData("/user/log/")]
    [InlineData("/user/*")]
    [InlineData("/user/a b")]
    [InlineData("/user/a%")]
    [InlineData("/user/log#1")]
    [InlineData("/user/../system/log")]
    [InlineData("/user/creto/fallback")]
    [InlineData("/system/log")]
    [InlineData("akka.tcp://b@b:1/user/log")]
    public void A_path_that_cannot_name_an_actor_of_the_application_is_refused(string path) =>
        Assert.Throws<ArgumentException>(nameof(path), () => Network.Start("a").Circuits.GetActor("b", path));

    [Fact]
    public async Task Messages_for_a_missing_actor_are_reported_and_delay_no_others()
    {
        Start();
        for (var i = 0; i < 3000; i++)
        {
            Log.Tell(i);
            A.Circuits.Send("b", i);
        }
        Pass(0.5);
        Assert.Equal(Enumerable.Range(0, 3000), Numbers);

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => Ended(Log.Ask(1)));
        Drain();
        Assert.StartsWith("b has no actor at /user/log", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith(refusal.Message, Assert.Single(A.Warnings), StringComparison.Ordinal);
        Assert.Equal((3000, 3001), (Stats.Ledger.Delivered, Stats.Ledger.Exhausted));
        B.System.ActorOf(Act.Echo, "log");
        Assert.Equal(2, await Ended(Log.Ask(2)));
    }

    [Fact]
    public void Messages_wait_until_the_target_exists()
    {
        Start();
        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-2");
        Log.Tell(1);
        Pass(2);
        var log = Record(B, "log");
        Pass(2);
        Assert.Empty(log.Messages);

        Record(B, "replica-2");
        Pass(2);

        Assert.Equal([1], log.Messages);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_supersede_key_replaces_only_messages_for_the_same_actor(bool isSubstitutable)
    {
        Start();
        RecordingRef[] received = [Record(B, "log"), Record(B, "votes"), B.Received];
        A.Circuits.DeclareTraits<int>(
            n => new() { SupersedeKey = "term", Version = n, Substitutable = isSubstitutable });
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        IActorRef[] actors = [Log, A.Circuits.GetActor("b", "/user/votes"), A.Circuits.GetActor("b")];
        for (var i = 0; i < 9; i++)
            actors[i % 3].Tell(i);
        Pass(1);

        A.Circuits.ReleaseQuarantine("b");
        Pass(5);

        Assert.Equal([6, 7, 8], received.Select(actor => Assert.Single(actor.Messages)));
    }

    [Fact]
    public void A_stand_in_gets_the_message_at_the_same_path()
    {
        Start(nodes: "abc");
        var standIn = Record(Network.Nodes["c"], "log");
        CutUntilOpen();

        Log.Tell(new Send("b", 1, new() { Substitutable = true }));
        Pass(1);

        Assert.Equal([1], standIn.Messages);
    }

    [Fact]
    public void Only_the_target_confirms_its_messages()
    {
        Start("creto.session.ack = processed");
        var log = Record(B, "log");

        Log.Tell(1);
        A.Circuits.GetActor("b", "/user/replica").Tell(2);
        Pass(0.2);

        Assert.Equal([1], log.Messages);
        Assert.IsType<Circuits.CircuitProtocol.Delivery>(Assert.Single(B.Received.Messages));
        Assert.Equal((1, 1), (Stats.Ledger.Delivered, Stats.Ledger.Pending));
    }

    [Fact]
    public void Another_actor_that_is_stuck_opens_no_circuit()
    {
        Start("creto.session.stuck-timeout = 2s");
        B.System.ActorOf(
            Act.On((_, _) => Akka.Dispatch.ActorTaskScheduler.RunTask(() => new TaskCompletionSource().Task)), "log");

        Pass(6, () => Log.Tell(1));

        Assert.Equal((CircuitState.Closed, 0), (State, A.Warnings.Count));
    }

    [Fact]
    public async Task A_peer_without_a_session_refuses_messages_for_other_actors()
    {
        Start("creto.circuit-breaker.peers.b.session = off");

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => Ended(Log.Ask(1)));
        Pass(1);

        Assert.Contains("has no session", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(B.Received.Messages);
    }

    [Fact]
    public void A_PoisonPill_stops_neither_the_actor_nor_the_circuit()
    {
        Start();
        var log = Record(B, "log");

        Log.Tell(PoisonPill.Instance);
        Log.Tell(1);
        Pass(1);

        Assert.Equal([1], log.Messages);
        Assert.Contains("cannot be stopped", Assert.Single(A.Warnings), StringComparison.Ordinal);
    }

    private static RecordingRef Record(VirtualNode node, string name)
    {
        var received = new RecordingRef(node.System);
        node.System.ActorOf(Forwarder.To(received), name);
        return received;
    }

    private Task<object> Ended(Task<object> ask)
    {
        Network.PassUntil(() => ask.IsCompleted, Seconds(10));
        return ask;
    }
}
