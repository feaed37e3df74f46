using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using CretoAkka.Clustering;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Tests.Clustering;

/// <summary>Three nodes of a real cluster on loopback.</summary>
[Trait("Rule", "peers")]
public sealed class ClusterSensorTests : ClusterTest
{
    [Fact]
    public void Nodes_that_come_up_are_members_and_get_messages_and_a_node_that_has_left_is_neither()
    {
        var (a, b, c) = (Node("a"), Node("b"), Node("c"));
        var seed = Cluster.Get(a).SelfAddress;
        foreach (var node in Systems)
            Cluster.Get(node).Join(seed);

        foreach (var node in Systems)
            AwaitAssert(() => Assert.Equal(["a", "b", "c"], MembersOf(node)), Patience);
        var epoch = EpochOf(a);
        b.ActorOf(Props.Create(() => new Relay(TestActor)), "replica");
        PeerCircuits.Get(a).Send("b", "vote");
        ExpectMsg("vote", Patience);

        Cluster.Get(c).Leave(Cluster.Get(c).SelfAddress);

        AwaitAssert(() => Assert.Equal(["a", "b"], MembersOf(a)), Patience);
        AwaitAssert(() => Assert.Equal(["b"], PeersOf(a)), Patience);
        Assert.True(EpochOf(a) > epoch);
        Assert.Equal(CircuitState.Closed, PeerCircuits.Get(a).GetState("b"));
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    [Trait("Category", "Long")]
    public void A_member_that_was_downed_still_counts_and_one_that_leaves_in_order_does_not()
    {
        var (a, b, c, d) = (Node("a"), Node("b"), Node("c"), Node("d"));
        foreach (var node in Systems)
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);
        foreach (var node in Systems)
            AwaitAssert(() => Assert.Equal(["a", "b", "c", "d"], MembersOf(node)), Patience);

        Cluster.Get(a).Down(Cluster.Get(d).SelfAddress);
        AwaitAssert(() => Assert.True(PeerCircuits.Get(a).FindPeer("d") is { NeedsRestart: true }), Patience);
        AwaitAssert(() => Assert.True(Cluster.Get(d).IsTerminated), Patience);
        Cluster.Get(c).Leave(Cluster.Get(c).SelfAddress);

        foreach (var node in new[] { a, b })
            AwaitAssert(() => Assert.Equal(["a", "b", "d"], MembersOf(node)), Patience);
        Assert.Equal(["b", "d"], PeersOf(a));
        Assert.Equal(["a", "b", "c", "d"], MembersOf(d));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_restart_is_advised_for_a_downed_node_but_not_if_a_new_process_has_joined_in_its_place()
    {
        var a = Node("a", more: "akka.loglevel = WARNING, akka.cluster.retry-unsuccessful-join-after = 2s");
        var (b, c) = (Node("b"), Node("c"));
        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal(["a", "b", "c"], MembersOf(a)), Patience);
        var warnings = CreateTestProbe();
        a.EventStream.Subscribe(warnings, typeof(Warning));
        var sensor = a.ActorSelection("/user/creto-cluster");
        Member Of(ActorSystem node) => Cluster.Get(node).SelfMember;

        sensor.Tell(new ClusterEvent.MemberRemoved(Of(b).Copy(MemberStatus.Removed), MemberStatus.Down));
        sensor.Tell(new ClusterEvent.MemberUp(Of(b)));
        sensor.Tell(new ClusterEvent.MemberRemoved(Of(c).Copy(MemberStatus.Removed), MemberStatus.Down));

        var advice = await warnings.FishForMessageAsync<Warning>(
            w => w.ToString().Contains("Restart that", StringComparison.Ordinal), Patience);
        Assert.Contains("KeepsDownedMembers", advice.ToString(), StringComparison.Ordinal);
        Assert.Contains("has downed c,", advice.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.cluster.downing-provider-class = \"\"", false)]
    [Trait("Category", "Long")]
    public async Task An_active_downing_provider_logs_a_warning_with_the_setting_to_change(string more, bool isWarning)
    {
        const string value = "set akka.cluster.downing-provider-class = \"\"";
        Assert.Equal(
            isWarning, (await WarningsAtStartAsync(more)).Exists(w => w.Contains(value, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("[]", true)]
    [InlineData("[\"creto-id:b\"]", true)]
    [InlineData("[web, \"creto-id:a\"]", false)]
    [Trait("Category", "Long")]
    public async Task A_name_in_the_cluster_that_differs_from_the_nodes_own_logs_a_warning(
        string roles, bool isWarning) =>
        Assert.Equal(
            isWarning,
            (await WarningsAtStartAsync($"creto.node = a, akka.cluster.roles = {roles}"))
                .Exists(w => w.Contains("add the role creto-id:a", StringComparison.Ordinal)));

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_role_with_a_name_that_the_node_does_not_have_logs_a_warning() => Assert.Contains(
        await WarningsAtStartAsync("akka.cluster.roles = [\"creto-id:a\"]"),
        w => w.Contains("will call this node a. Set creto.node", StringComparison.Ordinal));

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_node_without_a_name_is_not_told_to_take_that_of_its_actor_system() =>
        Assert.DoesNotContain(await WarningsAtStartAsync(""), w => w.Contains("creto-id:", StringComparison.Ordinal));

    [Fact]
    [Trait("Category", "Long")]
    public async Task Another_node_with_the_name_of_this_one_logs_a_warning()
    {
        var a = Node("a", more: "akka.loglevel = WARNING");
        var warnings = CreateTestProbe();
        a.EventStream.Subscribe(warnings, typeof(Warning));
        Node("a");

        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);

        await warnings.FishForMessageAsync<Warning>(
            w => w.ToString().Contains("is named a too", StringComparison.Ordinal), Patience);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_sensor_that_declares_no_members_adds_peers_and_leaves_the_membership_alone()
    {
        var (a, b) = (Node("a", declares: false), Node("b", declares: false));
        foreach (var node in Systems)
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);

        AwaitAssert(() => Assert.Equal(["b"], PeersOf(a)), Patience);
        AwaitAssert(() => Assert.Equal(["a"], PeersOf(b)), Patience);
        Assert.Null(PeerCircuits.Get(a).GetQuorum().Membership);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task With_peers_from_the_settings_joining_and_leaving_nodes_change_nothing()
    {
        // Node c must not contact node a, which would then add c as a peer.
        var (a, b, _) = (Node("a", declares: false, adds: false), Node("b"), Node("c", followsNobody: true));
        PeerCircuits.Get(a).AddPeer("b", Cluster.Get(b).SelfAddress + "/user/replica");
        foreach (var node in Systems)
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);
        AwaitAssert(() => Assert.Equal(["a", "c"], PeersOf(b)), Patience);
        AwaitAssert(() => Assert.Equal(3, Cluster.Get(a).State.Members.Count), Patience);

        Cluster.Get(b).Leave(Cluster.Get(b).SelfAddress);
        AwaitAssert(() => Assert.Equal(2, Cluster.Get(a).State.Members.Count), Patience);
        // The sensor handles the cluster's events before it answers this message.
        await a.ActorSelection("/user/creto-cluster").Ask<ActorIdentity>(new Identify(null), Patience);

        Assert.Equal(["b"], PeersOf(a));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void A_reachability_event_of_the_cluster_brings_the_next_ping_forward(bool reachable)
    {
        const string patient = """
            creto.circuit-breaker.timeout = 1h
            creto.session.probe-interval = 30m
            """;
        // b declares no members either: it would be the only member, and treat a as a non-member.
        var (a, b) = (
            Node("a", declares: false, more: patient), Node("b", declares: false, followsNobody: true));
        foreach (var node in Systems)
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);
        AwaitAssert(() => Assert.Equal(["b"], PeersOf(a)), Patience);
        var circuits = PeerCircuits.Get(a);
        for (var i = 0; i < 5; i++)
            circuits.RecordFailure("b");
        Assert.Equal(CircuitState.Open, circuits.GetState("b"));

        var member = Cluster.Get(a).State.Members.Single(m => m.Address == Cluster.Get(b).SelfAddress);
        a.ActorSelection("/user/creto-cluster").Tell(reachable
            ? new ClusterEvent.ReachableMember(member)
            : new ClusterEvent.UnreachableMember(member));

        AwaitAssert(() => Assert.NotEqual(CircuitState.Open, circuits.GetState("b")), Patience);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_named_instance_follows_the_cluster_with_its_own_sensor()
    {
        const string bulk = "creto.instances.bulk { }";
        var (a, b) = (Node("a", declares: false, more: bulk), Node("b", declares: false, more: bulk));
        foreach (var node in Systems)
        {
            ClusterSensor.Start(node, new ClusterSensorOptions
            {
                Instance = "bulk", Target = static node => node.Address + "/user/archive",
            });
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);
        }

        AwaitAssert(() => Assert.Equal(["a", "b"], MembersOf(a, "bulk")), Patience);
        Assert.Null(PeerCircuits.Get(a).GetQuorum().Membership);
        b.ActorOf(Props.Create(() => new Relay(TestActor)), "archive");
        PeerCircuits.Get(a, "bulk").Send("b", "chunk");
        ExpectMsg("chunk", Patience);
        Assert.Throws<ArgumentException>(
            () => ClusterSensor.Start(a, new ClusterSensorOptions { Instance = "nobody-named-this" }));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_node_for_which_the_name_function_throws_gets_one_warning_and_the_others_are_followed()
    {
        var own = ConfigurationFactory.ParseString("creto.node = a, akka.loglevel = WARNING");
        var a = ActorSystem.Create("net", own.WithFallback(Clustered));
        Systems.Add(a);
        var warnings = CreateTestProbe();
        a.EventStream.Subscribe(warnings, typeof(Warning));
        var usual = new ClusterSensorOptions();
        var sensor = ClusterSensor.Start(a, usual with
        {
            Name = node => node.Roles.Contains("creto-id:b") ? throw new KeyNotFoundException() : usual.Name(node),
        });
        var (b, c) = (Node("b"), Node("c"));

        foreach (var node in new[] { a, b, c })
            Cluster.Get(node).Join(Cluster.Get(a).SelfAddress);

        await AwaitAssertAsync(
            () => Assert.Equal(3, Cluster.Get(a).State.Members.Count(m => m.Status == MemberStatus.Up)), Patience);
        await AwaitAssertAsync(() => Assert.Equal(["a", "c"], MembersOf(a)), Patience);
        await sensor.Ask<ActorIdentity>(new Identify(null), Patience);
        a.EventStream.Publish(new Warning("test", GetType(), "the end"));
        var said = new List<Warning>();
        while (said.LastOrDefault()?.Message is not "the end")
            said.Add(await warnings.ExpectMsgAsync<Warning>(Patience));
        Assert.Single(said, warning => warning.Cause is KeyNotFoundException);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_node_for_which_the_target_function_throws_is_a_member_but_no_peer()
    {
        var a = ActorSystem.Create("net", ConfigurationFactory.ParseString("creto.node = a").WithFallback(Clustered));
        Systems.Add(a);
        ClusterSensor.Start(a, new ClusterSensorOptions { Target = static _ => throw new KeyNotFoundException() });
        Node("b");

        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);

        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], MembersOf(a)), Patience);
        Assert.Null(PeerCircuits.Get(a).FindPeer("b")?.Address);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_node_that_has_left_can_send_until_it_has_stopped_and_is_then_no_peer()
    {
        var (a, b) = (Node("a"), Node("b"));
        a.ActorOf(Props.Create(() => new Relay(TestActor)), "replica");
        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal((2, 2), (MembersOf(a).Count(), MembersOf(b).Count())), Patience);
        b.ActorOf(Props.Create(() => new Relay(TestActor)), "replica");
        var answer = PeerCircuits.Get(a).GetActor("b").Ask<string>("question", Patience);
        await ExpectMsgAsync("question", Patience);
        var asker = LastSender;
        var (circuits, goOn) = (PeerCircuits.Get(b), new TaskCompletionSource<Akka.Done>());
        CoordinatedShutdown.Get(b)
            .AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "wait", () => goOn.Task);

        var stopped = CoordinatedShutdown.Get(b).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await AwaitAssertAsync(() => Assert.Equal(["a"], MembersOf(a)), Patience);
        await a.ActorSelection("/user/creto-cluster").Ask<ActorIdentity>(new Identify(null), Patience);
        asker.Tell("last answer");
        circuits.Send("a", "last words");
        goOn.SetResult(Akka.Done.Instance);

        await ExpectMsgAsync("last words", Patience);
        Assert.Equal("last answer", await answer);
        await stopped;
        await AwaitAssertAsync(() => Assert.Empty(PeersOf(a)), Patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_node_of_the_cluster_can_be_answered_by_name_before_the_cluster_has_reported_it(bool isJoined)
    {
        var (a, b) = (Node("a", more: "creto.quorum.max-unknown-peers = 1"), Node("b"));
        if (isJoined)
            await Cluster.Get(a).JoinAsync(Cluster.Get(a).SelfAddress);

        await GreetAsync(b, a);
        PeerCircuits.Get(a).Send("b", "answer");

        await ExpectMsgAsync("answer", Patience);
        Assert.DoesNotContain("b", MembersOf(a));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_sensor_that_starts_late_gives_an_address_to_the_nodes_that_have_already_sent_messages()
    {
        var a = ActorSystem.Create("net", ConfigurationFactory.ParseString("creto.node = a").WithFallback(Clustered));
        Systems.Add(a);
        var circuits = PeerCircuits.Get(a);
        await GreetAsync(Node("b"), a);

        await ClusterSensor.Start(a).Ask<ActorIdentity>(new Identify(null), Patience);
        circuits.Send("b", "answer");

        await ExpectMsgAsync("answer", Patience);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [Trait("Category", "Long")]
    public async Task A_sender_gets_no_address_if_the_sensor_would_not_add_it(bool followsNobody, bool adds)
    {
        var a = Node("a", followsNobody: followsNobody, adds: adds);

        await GreetAsync(Node("b"), a);

        Assert.Null(PeerCircuits.Get(a).FindPeer("b")!.Address);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_answers_to_a_new_process_do_not_go_to_its_predecessor_that_is_still_stopping()
    {
        var (a, old) = (Node("a", more: "creto.quorum.max-unknown-peers = 1"), Node("b"));
        foreach (var node in Systems)
            await Cluster.Get(node).JoinAsync(Cluster.Get(a).SelfAddress);
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], MembersOf(a)), Patience);
        var goOn = new TaskCompletionSource<Akka.Done>();
        CoordinatedShutdown.Get(old)
            .AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "wait", () => goOn.Task);
        var stopped = CoordinatedShutdown.Get(old).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await AwaitAssertAsync(() => Assert.Equal(["a"], MembersOf(a)), Patience);

        await GreetAsync(Node("b"), a);
        PeerCircuits.Get(a).Send("b", "answer");

        await ExpectMsgAsync("answer", Patience);
        goOn.SetResult(Akka.Done.Instance);
        await stopped;
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_new_process_at_the_same_address_stays_a_peer_when_the_cluster_removes_its_predecessor()
    {
        var (a, old) = (Node("a", declares: false), Node("b"));
        var member = await ReportUpAsync(old, to: a);
        await ReportAsync(new ClusterEvent.MemberLeft(member.Copy(MemberStatus.Leaving)), to: a);
        await old.Terminate();
        await GreetAsync(Node("b", more: $"akka.remote.dot-netty.tcp.port = {member.Address.Port}"), a);

        await ReportAsync(new ClusterEvent.MemberRemoved(member.Copy(MemberStatus.Removed), MemberStatus.Down), to: a);
        PeerCircuits.Get(a).Send("b", "answer");

        await ExpectMsgAsync("answer", Patience);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_new_process_waits_while_its_predecessor_at_another_address_still_answers()
    {
        var (a, old, next) = (
            Node("a", declares: false, more: "akka.loglevel = INFO"),
            Node("b", declares: false),
            Node("b", declares: false));
        await ReportUpAsync(old, to: a);
        await AwaitAssertAsync(
            () => Assert.Equal(PeerReach.Reached, PeerCircuits.Get(a).FindPeer("b")!.Reach), Patience);
        var log = CreateTestProbe();
        a.EventStream.Subscribe(log, typeof(Info));

        var greeting = GreetAsync(next, a);
        await log.FishForMessageAsync<Info>(
            info => info.ToString().Contains("wait until it is up", StringComparison.Ordinal), Patience);
        Assert.False(greeting.IsCompleted);
        await ReportUpAsync(next, to: a);
        await greeting;
        PeerCircuits.Get(a).Send("b", "answer");

        await ExpectMsgAsync("answer", Patience);
    }

    [Theory]
    [InlineData(MemberStatus.Exiting)]
    [InlineData(MemberStatus.Down)]
    [Trait("Category", "Long")]
    public async Task A_node_gets_its_name_back_when_a_second_one_of_that_name_is_removed(MemberStatus last)
    {
        var a = Node("a", declares: false);
        var first = await ReportUpAsync(Node("b"), to: a);
        var second = await ReportUpAsync(Node("b"), to: a);

        await ReportAsync(new ClusterEvent.MemberRemoved(second.Copy(MemberStatus.Removed), last), to: a);

        Assert.Equal(first.Address + "/user/replica", PeerCircuits.Get(a).FindPeer("b")?.Address);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_younger_of_two_nodes_gets_their_name_although_the_older_one_is_reported_last()
    {
        var a = Node("a", declares: false);
        var younger = await ReportUpAsync(Node("b"), to: a, upNumber: 2);

        await ReportUpAsync(Node("b"), to: a, upNumber: 1);

        Assert.Equal(younger.Address + "/user/replica", PeerCircuits.Get(a).FindPeer("b")?.Address);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_new_process_does_not_wait_for_a_dead_predecessor_whose_circuit_only_observes()
    {
        var (a, old) =
            (Node("a", declares: false, more: "creto.circuit-breaker.mode = observe-only"), Node("b", declares: false));
        await ReportUpAsync(old, to: a);
        await AwaitAssertAsync(
            () => Assert.Equal(PeerReach.Reached, PeerCircuits.Get(a).FindPeer("b")!.Reach), Patience);
        var next = Node("b");

        await old.Terminate();

        await GreetAsync(next, a);
    }

    [Theory]
    [InlineData("on", "", "downing-provider-class = \"\"")]
    [InlineData(
        "on", "downing-provider-class = \"\", auto-down-unreachable-after = 9s", "auto-down-unreachable-after = off")]
    [InlineData("on", "downing-provider-class = \"\"", null)]
    [InlineData("off", "", null)]
    [Trait("Category", "Long")]
    public async Task A_node_warns_at_its_start_if_detours_and_downing_are_both_on(
        string detours, string cluster, string? remedy)
    {
        var warnings = await WarningsAtStartAsync(
            $"creto {{ session.detours = {detours}, quorum.fault-model = crash }}\nakka.cluster {{ {cluster} }}");

        var warning = warnings.SingleOrDefault(text => text.Contains("Detours are on", StringComparison.Ordinal));
        Assert.Equal(remedy, warning?.Split("set akka.cluster.")[1]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_peer_that_stops_without_ever_coming_up_is_removed_after_two_minutes()
    {
        var time = new SkippingTime();
        var (a, b) = (Node("a", declares: false, time: time), Node("b"));
        await GreetAsync(b, a);
        await b.Terminate();
        await AwaitAssertAsync(() => Assert.Equal(CircuitState.Open, PeerCircuits.Get(a).GetState("b")), Patience);
        await ReportAsync(new EarlyPeers.Due("b"), to: a);
        Assert.Equal(["b"], PeersOf(a));

        time.Skip(Seconds(120));
        await ReportAsync(new EarlyPeers.Due("b"), to: a);

        Assert.Empty(PeersOf(a));
    }

    private async Task<List<string>> WarningsAtStartAsync(string more)
    {
        var config = ConfigurationFactory.ParseString(more + "\nakka.loglevel = WARNING").WithFallback(Clustered);
        var system = ActorSystem.Create("net", config);
        Systems.Add(system);
        var warnings = CreateTestProbe();
        system.EventStream.Subscribe(warnings, typeof(Warning));

        await ClusterSensor.Start(system).Ask<ActorIdentity>(new Identify(null), Patience);
        system.EventStream.Publish(new Warning("test", GetType(), "the end"));

        var said = new List<string>();
        while (said.LastOrDefault()?.Contains("the end", StringComparison.Ordinal) != true)
            said.Add((await warnings.ExpectMsgAsync<Warning>(Patience)).ToString());
        return said;
    }
}
