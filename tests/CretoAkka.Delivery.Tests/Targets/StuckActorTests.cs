using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Targets;

/// <summary>Targets that are slow or stuck, while their process answers.</summary>
[Trait("Rule", "mailboxes")]
public sealed class StuckActorTests : TwoNodes
{
    private const int Window = 2048;

    // A call that has ended in virtual time completes its task on the thread pool.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private static readonly MessageTraits Vote = new() { SupersedeKey = "vote" };

    private readonly Handler _handler = new();

    [Fact]
    public void A_stuck_actor_opens_the_circuit_after_10_seconds_and_gets_everything_when_it_goes_on()
    {
        StartWithSlowTarget();
        Send(0, 5000);
        Pass(9.5);
        Assert.Equal(CircuitState.Closed, State);
        Pass(2.5);
        var opened = Assert.Single(A.EventsOf<CircuitOpened>());
        Assert.Equal((TransitionCause.TargetStuck, CircuitState.Open), (opened.Cause, State));
        Assert.Contains("/user/slow", Assert.Single(B.Warnings), StringComparison.Ordinal);

        _handler.Free();
        Network.PassUntil(() => State == CircuitState.Closed && _handler.Taken.Count == 5000, Seconds(2));
        Assert.Equal(Enumerable.Range(0, 5000), _handler.Taken.Cast<int>());
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(40, 2000)]
    public void The_messages_for_a_stuck_node_that_is_killed_get_the_grace_of_a_new_outage(int down, int lost)
    {
        StartWithSlowTarget("creto.circuit-breaker.fallback.grace-period = 20s");
        Send(0, 2);
        Pass(15);
        Send(2, 3000);
        Pass(60);

        B.Kill();
        Pass(down);
        Network.Start("b");
        B.System.ActorOf(Act.On((message, _) => B.Received.Tell(message)), "slow");
        Pass(10);

        Assert.Equal(Enumerable.Range(2 + lost, 3000 - lost), Numbers);
    }

    [Theory]
    [InlineData(140, 1000, 0)]
    [InlineData(140, 1, 0)]
    [InlineData(30, 1, 20_000)]
    [Trait("Category", "Long")]
    public void A_target_that_was_stuck_for_long_gets_all_that_it_then_asks_for(int seconds, int statusEvery, int bytes)
    {
        StayStuck(seconds, statusEvery);
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(1));

        var entry = Block(bytes);
        for (var i = 0; i < 5000; i++)
            A.Circuits.Send("b", entry);
        Network.Settle();
        _handler.Free();

        Network.PassUntil(() => _handler.Taken.OfType<byte[]>().Count() == 5000, Seconds(40));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SendAsync_waits_for_a_target_that_asks_as_it_goes_on(bool wasJustRefused)
    {
        UseThreadPool();
        StayStuck(15, statusEvery: 1);
        Send(0, 1000);
        if (wasJustRefused)
        {
            await AssertRefusedWithin(1);
            await AssertRefusedWithin(0.05);
            _handler.Finish(Network);
        }
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(1));

        var sent = A.Circuits.SendAsync("b", "entry").AsTask();
        Network.Settle();
        _handler.Free();

        Pass(10);
        await sent.WaitAsync(Patience);
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(0.4)]
    [InlineData(0.7)]
    [Trait("Category", "Long")]
    public void A_stuck_target_is_back_when_it_goes_on_although_calls_opened_its_circuit(double phase)
    {
        StayStuck(2, statusEvery: 100);
        void Call() =>
            _ = A.Circuits.TryExecuteAsync("b", _ => ValueTask.FromException<int>(new IOException())).AsTask();
        Pass(20 + phase, Call);
        _handler.Free();
        Pass(1, Call);
        Assert.NotEqual(CircuitState.Closed, State);

        Send(0, 20_000);

        Assert.Equal(0, Stats.Ledger.Overflowed);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Plain_messages_that_follow_a_message_of_its_node_displace_no_vote_for_a_stuck_target()
    {
        StayStuck(140, statusEvery: 1);
        for (var i = 0; i < 100; i++)
            A.Circuits.Send("b", $"vote {i}", new() { SupersedeKey = $"vote {i}" });
        Pass(10);
        B.Circuits.Send("a", "status");
        Pass(0.1);

        Send(0, 5000);
        _handler.Free();
        Drain();

        Network.PassUntil(() => _handler.Taken.OfType<string>().Count() == 100, Seconds(1));
    }

    [Fact]
    public void A_peer_that_answers_keeps_its_queue_beyond_the_grace_period_and_the_maximum_age()
    {
        StartWithSlowTarget("creto.circuit-breaker.fallback { grace-period = 10s, max-queue-time = 20s }");
        var sent = 0;

        Pass(60, () => A.Circuits.Send("b", sent++));
        _handler.Free();

        Network.PassUntil(() => _handler.Taken.Count == sent, Seconds(10));
        Assert.Equal(Enumerable.Range(0, sent), _handler.Taken.Cast<int>());
    }

    [Fact]
    public void The_queue_of_a_stuck_target_stays_within_the_memory_and_expires_when_its_node_dies()
    {
        StartWithSlowTarget("creto.circuit-breaker.fallback { max-total-bytes = 2MiB, max-queue-time = 20s }");
        Send(0, 2);
        Pass(12);

        Pass(10, () => A.Circuits.Send("b", Block(10_000)));
        Assert.InRange(Stats.QueuedBytes, 1 << 20, 2 << 20);
        B.Kill();
        Pass(21);

        Assert.Equal(0, Stats.Queued);
    }

    [Fact]
    public void The_successor_of_a_stuck_process_gets_the_whole_backlog()
    {
        StayStuck(20, statusEvery: 1, messagesPerSecond: 2000);
        var before = Stats.Ledger;
        Assert.True(before.Pending > 1000);

        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.System.ActorOf(Props.Create(() => new Slow(_handler)), "slow");
        _handler.Free();
        B.Circuits.Send("a", "status");
        Drain();

        Assert.Equal(before.Delivered + before.Pending, Stats.Ledger.Delivered);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task Once_SendAsync_is_refused_for_a_stuck_target_further_calls_take_no_time(int calls)
    {
        UseThreadPool();
        StayStuck(15, statusEvery: 100);
        AddStandIn();
        Send(0, 1000);
        await AssertRefusedWithin(1);

        for (var i = 0; i < 5; i++)
            await AssertRefusedWithin(0.02, calls);
    }

    [Fact]
    public async Task Substitutable_calls_are_refused_if_the_budget_keeps_a_stuck_target_closed()
    {
        UseThreadPool();
        StayStuck(1, statusEvery: 100);
        A.Circuits.SetMembership(1, ["a", "b"]);
        void Succeed()
        {
            for (var i = 0; i < 50; i++)
                A.Circuits.RecordSuccess("b");
        }
        Send(0, 10_000);
        Pass(15, Succeed);

        var sent = Enumerable.Range(0, 2000)
            .Select(i => A.Circuits.SendAsync("b", i, new MessageTraits { Substitutable = true }).AsTask())
            .ToList();
        Pass(3, Succeed);

        Assert.Equal(CircuitState.Closed, State);
        await Assert.ThrowsAsync<MessageRefusedException>(() => Task.WhenAll(sent).WaitAsync(Patience));
    }

    [Theory]
    [InlineData(1.3)]
    [InlineData(4.5)]
    [InlineData(6.7)]
    [Trait("Category", "Long")]
    public async Task SendAsync_waits_for_the_stand_in_of_a_target_that_is_stuck_again_soon(double goesOnAfter)
    {
        UseThreadPool();
        StayStuck(15, statusEvery: 100);
        SetRoundTrip(0.04);
        AddStandIn();
        Send(0, 1000);
        await AssertRefusedWithin(1);
        Pass(goesOnAfter);
        _handler.Finish(Network);

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(5));
        Pass(1);
        var sent = Enumerable.Range(0, 10_000)
            .Select(_ => A.Circuits.SendAsync("b", new byte[1000], new MessageTraits { Substitutable = true }).AsTask())
            .ToList();
        Pass(30);

        await Task.WhenAll(sent).WaitAsync(Patience);
    }

    [Theory]
    [InlineData(15)]
    [InlineData(1)]
    [Trait("Category", "Long")]
    public async Task SendAsync_waits_for_the_stand_in_of_a_stuck_target(int stuckFor)
    {
        UseThreadPool();
        StayStuck(stuckFor, statusEvery: 100);
        SetRoundTrip(0.04);
        AddStandIn();

        var sent = Enumerable.Range(0, 10_000)
            .Select(_ => A.Circuits.SendAsync("b", new byte[1000], new MessageTraits { Substitutable = true }).AsTask())
            .ToList();

        Pass(30);
        await Task.WhenAll(sent).WaitAsync(Patience);
    }

    [Fact]
    public void Heartbeats_do_not_let_SendAsync_fill_the_mailbox_of_a_stand_in()
    {
        StartWithSlowTarget();
        AddStandIn();
        A.Circuits.ForceOpen("c");
        Fill();
        var before = Stats.Ledger.Accepted;

        SendJobsBesideHeartbeats("c");

        Assert.InRange(Stats.Ledger.Accepted - before, 1000, 1600);
    }

    [Fact]
    public void A_full_mailbox_does_not_slow_the_votes_that_its_node_relays()
    {
        StartWithSlowTarget();
        AddStandIn();
        B.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        SetRoundTrip(0.2);
        Fill();
        for (var i = 0; i < 1000; i++)
            A.Circuits.Send("b", "state", new() { SupersedeKey = $"{i}" });
        A.Circuits.Send("b", "heartbeat");
        A.Circuits.ForceOpen("c");
        Pass(0.5);

        for (var i = 0; i < 40; i++, Pass(0.01))
            Enumerable.Range(0, 100).ToList().ForEach(vote => A.Circuits.Relay("c", vote, Critical));
        Pass(1);

        Assert.Equal(4000, Network.Nodes["c"].Received.Messages.Count);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_distant_stand_in_gets_the_jobs_for_which_a_near_one_has_no_room_in_its_mailbox()
    {
        StartWithSlowTarget();
        AddStandIn();
        A.Circuits.AddPeer("d", VirtualNode.AddressOf("d"));
        A.Circuits.ForceOpen("d");
        Fill();

        SendJobsBesideHeartbeats("d");
        Pass(2);

        Assert.InRange(Network.Nodes["c"].Received.Messages.Count, 8400, 9000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(15)]
    [Trait("Category", "Long")]
    public void A_stuck_target_keeps_its_queue_whatever_else_its_node_sends(int statusEvery)
    {
        StayStuck(200, statusEvery, messagesPerSecond: 100);

        Assert.InRange(Stats.Queued, 18_000, 20_000);
        Assert.Equal((0, 0), (Stats.Ledger.Overflowed, Stats.Ledger.Expired));
    }

    [Fact]
    public void The_circuit_stays_cut_off_while_the_actor_is_stuck_although_pings_are_answered()
    {
        StartWithSlowTarget();
        Send(0, 2);
        Pass(75);

        Assert.Empty(A.EventsOf<CircuitClosed>());
        Assert.InRange(A.EventsOf<CircuitOpened>().Count, 1, 3);
    }

    [Theory]
    [InlineData("")]
    [InlineData("newest-first")]
    [Trait("Category", "Long")]
    public void A_handler_that_takes_2_seconds_behind_a_full_window_opens_nothing(string mailbox)
    {
        StartWithSlowTarget(mailbox: mailbox);
        for (var i = 0; i < 12; i++)
        {
            Send(i * 1000, 1000);
            Pass(2);
            _handler.Finish(Network);
        }

        Assert.Empty(A.EventsOf<CircuitOpened>());
        Assert.Equal(12_000, Stats.Ledger.Delivered);
    }

    [Fact]
    public void Newer_votes_replace_older_ones_at_the_sender_while_the_mailbox_is_full()
    {
        StartWithSlowTarget();
        Fill();
        for (var version = 1; version <= 50; version++)
        {
            A.Circuits.Send("b", $"vote {version}", new() { SupersedeKey = "vote", Version = version });
            Pass(0.02);
        }
        _handler.Free();
        Network.PassUntil(() => _handler.Taken.Contains("vote 50"), Seconds(2));

        Assert.Equal(["vote 50"], _handler.Taken.OfType<string>());
    }

    [Fact]
    public void Critical_messages_do_not_wait_for_a_full_mailbox()
    {
        StartWithSlowTarget();
        Fill();
        var before = Stats.Ledger.Delivered;
        Send(0, 1, Vote);
        Send(0, 1, Vote with { Class = MessageClass.Critical });
        Pass(0.5);

        Assert.Equal((before + 1, 1), (Stats.Ledger.Delivered, Stats.Queued));
    }

    [Fact]
    public void An_ordinary_message_leaves_for_a_full_mailbox_and_takes_the_earlier_ones_along()
    {
        StartWithSlowTarget();
        Fill();
        A.Circuits.Send("b", "vote", Vote);
        Pass(0.5);
        Assert.Equal(1, Stats.Queued);

        A.Circuits.Send("b", "heartbeat");
        A.Circuits.Send("b", "later vote", new() { SupersedeKey = "later" });
        Pass(0.1);
        Assert.Equal(1, Stats.Ledger.Pending);
        _handler.Free();

        Network.PassUntil(() => _handler.Taken.Contains("later vote"), Seconds(2));
        Assert.Equal(["vote", "heartbeat", "later vote"], _handler.Taken.OfType<string>());
    }

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void A_reply_is_never_held_back_for_a_full_mailbox(MessageClass of)
    {
        StartWithSlowTarget();
        A.Circuits.DeclareTraits<string>(_ => Vote with { Class = of });
        var asker = AskFromAnActor();
        Fill();

        asker.Tell("reply", A.Replica);
        Pass(0.1);

        Assert.Equal(["reply"], B.Received.Messages);
    }

    [Fact]
    public void Messages_that_heartbeats_take_along_count_against_SendAsync_until_the_mailbox_has_room()
    {
        StartWithSlowTarget("creto.circuit-breaker.fallback.max-queue-size = 10");
        Fill();
        var calls = Enumerable.Range(0, 30).Select(_ => A.Circuits.SendAsync("b", "block").AsTask()).ToList();

        Pass(1, () => A.Circuits.Send("b", "heartbeat"));
        Assert.Equal((10, 0), (Stats.Ledger.Accepted - Window - 300, Stats.Queued));
        _handler.Free();

        Network.PassUntil(() => _handler.Taken.Count(message => message is "block") == calls.Count, Seconds(2));
    }

    [Theory]
    [InlineData("off")]
    [InlineData("observe-only")]
    public void Nothing_is_held_back_or_refused_if_the_mode_lets_everything_pass(string mode)
    {
        StartWithSlowTarget($"creto.circuit-breaker {{ mode = {mode}, fallback.max-queue-size = 10 }}");
        Fill();
        Pass(12);

        Send(0, 1, Vote);
        var calls = Enumerable.Range(0, 30).Select(_ => A.Circuits.SendAsync("b", "block").AsTask()).ToList();
        Pass(1);

        Assert.Equal((Window + 201 + calls.Count, 0), (Stats.Ledger.Delivered, Stats.Ledger.Pending));
    }

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void Replies_to_other_actors_pass_while_the_target_is_stuck(MessageClass of)
    {
        StartWithSlowTarget();
        A.Circuits.DeclareTraits<string>(_ => new() { Class = of });
        var asker = AskFromAnActor();
        Send(0, 2);
        Network.PassUntil(() => State == CircuitState.Open, Seconds(15));

        Send(2, 10);
        asker.Tell("first", A.Replica);
        asker.Tell("second", A.Replica);
        Pass(2);

        Assert.Equal(["first", "second"], B.Received.Messages);
        Assert.Equal(10, Stats.Queued);
    }

    [Theory]
    [InlineData("handed-over")]
    [InlineData("processed")]
    public void A_large_reply_is_not_rate_limited_if_the_target_has_opened_the_circuit(string ack)
    {
        StartWithSlowTarget($"creto.session.ack = {ack}");
        var asker = AskFromAnActor();
        asker.Tell(new Processed("b", 1), A.Replica);
        Send(0, 2 * Window);
        Network.PassUntil(() => State == CircuitState.Open, Seconds(15));

        asker.Tell(Block(3_000_000), A.Replica);

        Network.PassUntil(() => B.Received.Messages.Count == 1, Seconds(1));
    }

    [Fact]
    public void A_bulk_reply_that_was_lost_is_sent_again_while_the_target_is_stuck()
    {
        StartWithSlowTarget();
        A.Circuits.DeclareTraits<string>(_ => Bulk);
        var asker = AskFromAnActor();
        Send(0, 2);
        Pass(8);

        Cut();
        asker.Tell("reply", A.Replica);
        Pass(5);
        Cut(false);

        Network.PassUntil(() => B.Received.Messages.Contains("reply"), Seconds(15));
    }

    [Fact]
    public void Replies_to_an_actor_stay_in_order_while_the_target_gets_stuck_and_goes_on()
    {
        StartWithSlowTarget();
        SetRoundTrip(0.16);
        var asker = AskFromAnActor();
        Send(0, 2);
        Pass(9);

        for (var i = 0; i < 60; i++)
        {
            asker.Tell(Block(i % 2 == 0 ? 400_000 + i : i), A.Replica);
            Pass(0.08);
            if (i == 45)
                _handler.Free();
        }
        Drain(90);

        Assert.NotEmpty(A.EventsOf<CircuitOpened>());
        Assert.Equal(Enumerable.Range(0, 60), B.Received.Messages.Cast<byte[]>().Select(block => block.Length % 1000));
    }

    [Fact]
    public void A_circuit_that_is_forced_open_learns_of_room_in_the_mailbox_although_that_notice_was_lost()
    {
        StartWithSlowTarget();
        Fill();
        A.Circuits.Supervisor.Tell(new ForceOpen("b"));
        Pass(0.1);
        Network.Wire("b", "a").IsCut = true;
        _handler.Free();
        Network.PassUntil(() => _handler.Taken.Count == Stats.Ledger.Delivered, Seconds(5));
        Pass(1);
        Network.Wire("b", "a").IsCut = false;
        A.Circuits.Send("b", "vote", new() { SupersedeKey = "vote" });

        Network.PassUntil(() => _handler.Taken.Contains("vote"), Seconds(15));
        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void A_primary_whose_actor_is_stuck_is_suspected_by_the_other_members()
    {
        string[] names = ["a", "b", "c", "d"];
        var keys = names.ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());
        Network.Authenticators = name => new Ed25519PeerAuthenticator(
            keys[name].PrivateKey, keys.ToDictionary(key => (PeerId)key.Key, key => key.Value.PublicKey));
        foreach (var name in names)
            Network.Start(name).System
                .ActorOf(name == "b" ? Props.Create(() => new Slow(_handler)) : Props.Empty, "slow");
        var advice = Network.Nodes.ToDictionary(node => node.Key, node => new RecordingRef(node.Value.System));
        foreach (var node in Network.Nodes.Values)
        {
            node.System.EventStream.Subscribe(advice[node.Name], typeof(QuorumProtocol.PrimarySuspected));
            node.Circuits.SetMembership(1, names.Select(name => (PeerId)name));
            foreach (var other in names.Where(other => other != node.Name))
                node.Circuits.AddPeer(other, AddressOf(other));
            node.Circuits.SetPrimary("b", view: 1);
        }
        Pass(3);
        Send(0, 2);
        Pass(9);
        Assert.Empty(advice["a"].Messages);
        Pass(5);

        Assert.All(
            "acd", name => Assert.Equal([new QuorumProtocol.PrimarySuspected("b", 1)], advice[$"{name}"].Messages));
    }

    [Theory]
    [InlineData(1, 5)]
    [InlineData(null, 0)]
    public void Votes_that_wait_for_a_slow_actor_expire_only_by_their_own_expiry_and_are_then_reported(
        int? expiry, int expired)
    {
        StartWithSlowTarget("creto.circuit-breaker.fallback.max-queue-time = 3s");
        var dropped = new RecordingRef(A.System);
        A.System.EventStream.Subscribe(dropped, typeof(Akka.Event.Dropped));
        Fill();
        for (var i = 0; i < 5; i++)
            Send(i, 1, new() { SupersedeKey = $"vote {i}", Expiry = expiry * Seconds(1) });
        Pass(4);

        Assert.Equal(
            (CircuitState.Closed, expired, expired, 0),
            (State, Stats.Ledger.Expired, dropped.Messages.Count, Stats.Ledger.Pending));
    }

    [Fact]
    public void A_timeout_of_zero_turns_both_rules_off()
    {
        StartWithSlowTarget("creto.session.stuck-timeout = 0s");
        Fill();
        Send(0, 1, Vote);
        Pass(15);

        Assert.Equal((CircuitState.Closed, 0), (State, Stats.Ledger.Pending));
    }

    [Fact]
    public void A_pause_of_the_whole_process_does_not_make_its_actor_stuck()
    {
        StartWithSlowTarget();
        Send(0, 2);
        Pass(2);
        B.IsPaused = true;
        Pass(12);
        B.IsPaused = false;
        Pass(1);

        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public async Task Two_actors_that_wait_for_room_towards_each_other_are_released_by_an_exception()
    {
        UseThreadPool();
        const string Small = "creto.circuit-breaker.fallback.max-queue-size = 10";
        var refusal = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var (name, other) in new[] { ("a", "b"), ("b", "a") })
        {
            var node = Network.Start(name, hocon: Small);
            node.System.ActorOf(Props.Create(() => new Flooder(node.Circuits, other, refusal)), "slow");
            node.Circuits.AddPeer(other, AddressOf(other));
        }
        Pass(1);
        A.Circuits.Send("b", "begin");
        B.Circuits.Send("a", "begin");
        Network.PassUntil(() => refusal.Task.IsCompleted, Seconds(25));

        Assert.Contains(
            "is stuck", Assert.IsType<MessageRefusedException>(await refusal.Task).Message, StringComparison.Ordinal);
    }

    private static string AddressOf(string node) => $"akka.tcp://{node}@{node}:1/user/slow";

    private async Task AssertRefusedWithin(double seconds, int calls = 1)
    {
        var sent = Enumerable.Range(0, calls).Select(i => A.Circuits.SendAsync("b", i).AsTask()).ToList();
        Pass(seconds);
        foreach (var call in sent)
            await Assert.ThrowsAsync<MessageRefusedException>(() => call.WaitAsync(Patience));
    }

    private void SendJobsBesideHeartbeats(string addressee)
    {
        for (var i = 0; i < 10_000; i++)
        {
            _ = A.Circuits.SendAsync(addressee, "job", new MessageTraits { Substitutable = true }).AsTask();
            if (i % 200 == 0)
            {
                A.Circuits.Send("b", "heartbeat");
                Pass(0.1);
            }
        }
    }

    private void AddStandIn()
    {
        Network.Start("c");
        A.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        Network.Wire("a", "c").Latency = Network.Wire("c", "a").Latency = Seconds(0.15);
        Pass(2);
    }

    private void StayStuck(int seconds, int statusEvery, int messagesPerSecond = 0)
    {
        StartWithSlowTarget();
        B.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Send(-2, 2);
        for (var second = 0; second < seconds; second++)
        {
            if (second % statusEvery == 0)
                B.Circuits.Send("a", "status");
            Send(0, messagesPerSecond);
            Pass(1);
        }
    }

    private void StartWithSlowTarget(string hocon = "", string mailbox = "")
    {
        Network.Start("a", hocon: hocon);
        Network.Start(
            "b", hocon: $"newest-first.mailbox-type = \"{typeof(NewestFirst).AssemblyQualifiedName}\"\n{hocon}");
        var props = Props.Create(() => new Slow(_handler));
        B.System.ActorOf(mailbox == "" ? props : props.WithMailbox(mailbox), "slow");
        A.Circuits.AddPeer("b", AddressOf("b"));
        Pass(3);
    }

    // Returns the sender reference that node a sees for an actor of b. The actor records replies in B.Received.
    private IActorRef AskFromAnActor()
    {
        B.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.Circuits.GetActor("a").Tell("question", B.Received);
        Network.PassUntil(() => A.Received.Senders.Count == 1, Seconds(2));
        return A.Received.Senders[0];
    }

    private void Fill()
    {
        Send(0, Window + 200);
        Pass(1.5);
    }

    /// <summary>A mailbox type that Akka instantiates by name.</summary>
    public sealed class NewestFirst(Settings settings, Config config) : UnboundedPriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => message is int number ? -number : 0;
    }

    // Holds each message until the test lets it finish.
    private sealed class Handler
    {
        private volatile TaskCompletionSource _current = new();

        public ConcurrentQueue<object> Taken { get; } = [];

        public Task Handle(object message)
        {
            Taken.Enqueue(message);
            return _current.Task;
        }

        public void Free() => _current.SetResult();

        public void Finish(VirtualNetwork network)
        {
            var (running, taken) = (_current, Taken.Count);
            _current = new();
            running.SetResult();
            network.PassUntil(() => Taken.Count > taken, Seconds(5));
        }
    }

    private sealed class Slow : ReceiveActor
    {
        public Slow(Handler handler) => ReceiveAnyAsync(handler.Handle);
    }

    private sealed class Flooder : ReceiveActor
    {
        public Flooder(PeerCircuits circuits, string peer, TaskCompletionSource<Exception> refusal) =>
            ReceiveAsync<string>(async _ =>
            {
                var block = new byte[20_000];
                try
                {
                    while (true)
                        await circuits.SendAsync(peer, block);
                }
                catch (Exception e) when (e is MessageRefusedException or TimeoutException)
                {
                    refusal.TrySetResult(e);
                }
            });
    }
}
