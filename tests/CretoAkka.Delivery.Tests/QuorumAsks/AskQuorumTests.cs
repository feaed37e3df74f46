using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

[Trait("Rule", "isolation-budget")]
public sealed class AskQuorumTests : QuorumGroup
{
    private static readonly AskQuorumOptions<int> All = new() { Needed = rule => rule.Total, Timeout = Seconds(1) };

    [Theory]
    [InlineData("")]
    [InlineData("creto.session.enabled = off")]
    public void All_members_are_asked_and_the_first_quorum_is_returned(string hocon)
    {
        StartGroup(hocon);

        Assert.Equal("abc", Quorum());
        Assert.Equal(["a", "b", "c", "d", "e"], Asked);
    }

    [Fact]
    public void A_member_counts_with_its_weight_and_only_with_its_first_reply()
    {
        StartGroup();
        A.Circuits.SetMembership(1, new Dictionary<PeerId, long> { ["a"] = 1, ["b"] = 1, ["c"] = 1, ["e"] = 3 });
        (Behaviours["b"], Behaviours["c"]) = (Answer(1, 1, 1), Answer(0, 1));

        Assert.Equal("abe", Quorum(new() { Counts = vote => vote == 1 }));
    }

    [Fact]
    public void Only_replies_that_agree_are_returned_and_a_split_fails_at_once()
    {
        StartGroup();
        var agreeing = new AskQuorumOptions<int> { AgreeOn = vote => new[] { vote } };
        Behaviours["a"] = Behaviours["c"] = Answer(2);
        Assert.Equal("bde", Quorum(agreeing));

        Behaviours["e"] = Answer(3);
        Assert.Equal("its reply differs from that of a", Failure(agreeing).Reasons["b"]);
    }

    [Fact]
    public void An_impossible_quorum_fails_at_once_with_each_reason_the_replies_and_the_fault_model()
    {
        StartGroup();
        Behaviours["b"] = Answer(0);
        Behaviours["c"] = Answer(new Status.Failure(new IOException("The disk is full.")));
        Behaviours["d"] = Answer("what?");

        var failure = Failure(new() { Counts = vote => vote == 1 });

        Assert.Equal(
            "The replies to a string have the weight 1 of the needed 3, and they cannot reach it any more. With "
            + "fault-model = crash, the quorum is 3 of 5. a: its reply counts. b: its reply does not count. c: it "
            + "failed: IOException: The disk is full. d: it replied with a String. e: it has not answered.",
            failure.Message);
        Assert.Equal(new Dictionary<PeerId, object> { ["a"] = 1, ["b"] = 0 }, failure.Replies);
        Assert.Equal(FaultModel.Crash, failure.FaultModel);
    }

    [Fact]
    public void A_call_waits_for_the_request_timeout_and_no_longer()
    {
        StartGroup("creto.circuit-breaker.request-timeout = 3s");
        Behaviours["b"] = Behaviours["c"] = Behaviours["d"] = Answer();

        var call = Begin();
        Pass(2.99);
        Assert.False(call.IsCompleted);

        Assert.Matches("time is up", Assert.Throws<NoQuorumException>(() => End(call)).Message);
    }

    [Fact]
    public void A_function_that_throws_costs_only_that_reply()
    {
        StartGroup();
        Behaviours["b"] = Answer(0);

        Assert.Equal("acd", Quorum(new() { AgreeOn = vote => 1 / vote }));
        Assert.Matches("threw a DivideByZero", Failure(All with { AgreeOn = vote => 1 / vote }).Reasons["b"]);
        Assert.Matches("threw a NotSupported", Failure(All with { AgreeOn = _ => new Incomparable() }).Reasons["b"]);
    }

    [Fact]
    public void A_call_keeps_the_members_of_its_start()
    {
        StartGroup();
        Behaviours["b"] = Behaviours["c"] = AnswerAfter(100);
        A.Circuits.SetMembership(1, ["a", "b", "c"]);
        var old = Begin();

        A.Circuits.SetMembership(2, ["a", "d", "e"]);

        Assert.Equal("ad", Quorum());
        Assert.Equal("ab", Names(End(old, 0.2)));
    }

    [Fact]
    public void An_open_circuit_queues_the_request_and_no_stand_in_gets_it()
    {
        StartGroup();
        A.Circuits.DeclareTraits<string>(_ => new() { Substitutable = true });
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(30));

        var call = Begin(All with { Timeout = Seconds(20) });
        Pass(1);
        B.IsPaused = false;

        Assert.Equal("abcde", Names(End(call, 10)));
        Assert.Equal(["a", "c", "d", "e", "b"], Asked);
    }

    [Fact]
    public void A_quarantined_member_is_not_asked_and_one_that_is_no_peer_is_a_reason()
    {
        StartGroup();
        A.Circuits.SetMembership(1, ["a", "b", "c", "d", "f"]);
        A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation);

        Assert.Equal("acd", Quorum());
        var reasons = Failure(All).Reasons;

        Assert.DoesNotContain("b", Asked);
        Assert.Equal(("it is quarantined", "it was not asked"), (reasons["b"], reasons["c"]));
        Assert.StartsWith("it is no peer", reasons["f"], StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_is_removed_before_it_has_the_request_fails_at_once()
    {
        StartGroup();
        B.Kill();
        var call = Begin(All);
        Pass(0.1);

        A.Circuits.RemovePeer("b");

        Assert.Matches("b was removed", Assert.Throws<NoQuorumException>(() => End(call)).Message);
    }

    [Fact]
    public void With_keys_a_reply_outside_a_session_does_not_count()
    {
        UseKeys();
        StartGroup("creto.circuit-breaker.peers.b.session = off");

        Assert.Equal("acd", Quorum());
        Assert.Matches("^its reply did not come through a session", Failure(All).Reasons["b"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("creto.session.enabled = off")]
    public void A_reply_to_an_earlier_process_counts_for_nothing(string hocon)
    {
        StartGroup(hocon);
        foreach (var name in "bcde")
            Behaviours[$"{name}"] = AnswerAfter(2000);
        _ = Begin();
        Pass(0.1);
        A.Kill();
        StartMember("a", hocon);
        A.Circuits.AddPeer("a", A.Replica);
        foreach (var name in "bcde")
            Behaviours[$"{name}"] = Answer();

        Assert.Equal(["a"], Failure(new() { Timeout = Seconds(5) }, 5.1).Replies.Keys);
    }

    [Fact]
    public void Late_and_repeated_replies_are_quiet_and_nothing_of_a_call_stays_in_memory()
    {
        StartGroup();
        (Behaviours["b"], Behaviours["d"], Behaviours["e"]) = (Answer(1, 1), AnswerAfter(500), Answer());
        using var lasting = new CancellationTokenSource();

        var traces = Enumerable.Range(0, 50).SelectMany(_ => Trace(lasting.Token)).ToList();
        Pass(5);
        GC.Collect();

        Assert.DoesNotContain(traces, trace => trace.IsAlive);
        Assert.Empty(A.DeadLetters.Messages);
        Assert.Empty(A.Events.Messages.OfType<Akka.Event.Dropped>());
        Assert.Empty(A.Warnings);
    }

    [Fact]
    public void A_cancelled_call_ends_at_once()
    {
        StartGroup();
        Behaviours["b"] = Answer();
        using var source = new CancellationTokenSource();
        var call = A.Circuits.AskQuorum("request", All, source.Token);
        Pass(0.1);

        source.Cancel();

        Assert.Equal(source.Token, Assert.Throws<TaskCanceledException>(() => End(call)).CancellationToken);
    }

    [Fact]
    public void A_cancelled_call_stops_listening_after_the_request_timeout()
    {
        StartGroup(addsSelf: false);
        Behaviours["a"] = context => context.Watch(context.Sender);
        using var source = new CancellationTokenSource();
        _ = A.Circuits.AskQuorum("request", All with { Timeout = TimeSpan.FromHours(1) }, source.Token);
        Pass(1);
        Behaviours["a"] = Answer();
        Asked.Clear();

        source.Cancel();

        Pass(9.9);
        Assert.Empty(Asked);
        Pass(0.2);
        Assert.Equal(["a"], Asked); // It has got Terminated.
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_call_ends_with_its_virtual_node_and_a_later_call_fails_at_once(bool kills)
    {
        StartGroup();
        Behaviours["b"] = Answer();
        var call = Begin(All);
        Pass(0.1);

        (kills ? A.Kill : (Action)A.Dispose)();

        var reasons = Assert.Throws<NoQuorumException>(() => End(call)).Reasons;
        Assert.Equal(("this node has stopped", "its reply counts"), (reasons["b"], reasons["c"]));
        Assert.Equal("this node has stopped", Failure().Reasons["c"]);
    }

    [Fact]
    public void The_caller_does_not_continue_inside_an_actor()
    {
        StartGroup();
        var inside = Begin().ContinueWith(
            _ => ActorCell.GetCurrentSelfOrNoSender(), default, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);

        Assert.Null(End(inside));
    }

    [Fact]
    public void The_list_of_peers_can_name_the_replica_of_this_node_which_then_knows_who_asks()
    {
        StartGroup("creto.circuit-breaker.peers.a.address = \"akka.tcp://a@a:1/user/own\"", addsSelf: false);
        Behaviours["a"] = Answer();
        A.System.ActorOf(
            Support.Act.On((_, context) => context.Sender.Tell(PeerCircuits.PeerOf(context.Sender) == "a" ? 1 : 0)),
            "own");

        Assert.Equal("abc", Quorum(new() { Counts = vote => vote == 1 }));
        Assert.Null(A.Circuits.FindPeer("a"));
    }

    [Fact]
    public void Introduced_nodes_know_their_own_replica_without_being_their_own_peer()
    {
        StartGroup(addsSelf: false);

        Assert.Equal("abc", Quorum());
        Assert.Null(A.Circuits.FindPeer("a"));
    }

    [Fact]
    public void A_call_right_after_a_virtual_hang_gets_its_whole_timeout()
    {
        StartGroup();
        Behaviours["b"] = AnswerAfter(900);
        A.IsPaused = true;
        Pass(6);

        A.IsPaused = false;

        Assert.Equal("abcde", Quorum(All, seconds: 1));
    }

    [Fact]
    public void A_mistake_in_the_call_throws_at_once_and_says_what_to_do()
    {
        Network.Start("a", hocon: Members);
        Assert.Matches("AddPeer", Assert.Throws<InvalidOperationException>(Call(new())).Message);
        A.Circuits.AddPeer("a", A.Replica);

        Assert.Throws<ArgumentException>(Call(new() { Needed = _ => 0 }));
        Assert.Throws<ArgumentException>(Call(new() { Needed = _ => 6 }));
        Assert.Throws<ArgumentException>(Call(new() { Timeout = TimeSpan.Zero }));
        Assert.Throws<ArgumentException>(Call(new() { Timeout = TimeSpan.MaxValue }));
        Assert.Throws<ArgumentException>(Call(new(), PoisonPill.Instance));

        Action Call(AskQuorumOptions<int> options, object? request = null) =>
            () => _ = A.Circuits.AskQuorum(request ?? "request", options);
    }

    [Fact]
    public void More_calls_than_a_queue_holds_all_succeed_beside_a_dead_member()
    {
        StartGroup();
        B.Kill();
        Pass(5);

        var calls = Task.WhenAll(Enumerable.Range(0, 3000).Select(_ => Begin()));

        Assert.All(End(calls, 2), replies => Assert.Equal("acd", Names(replies)));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference[] Trace(CancellationToken token)
    {
        var (request, options) = (new string('x', 3), new AskQuorumOptions<int> { Timeout = Ms(200) });
        return [new(request), new(options), new(A.Circuits.AskQuorum(request, options, token))];
    }

    private sealed record Incomparable
    {
        [SuppressMessage("Design", "CA1065", Justification = "It stands for a faulty key.")]
        public bool Equals(Incomparable? other) => throw new NotSupportedException();

        public override int GetHashCode() => 0;
    }
}
