using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Routing;
using CretoAkka.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>Messages whose sender is an <c>Ask</c>.</summary>
[Trait("Rule", "replies")]
public sealed class AskTests : TwoNodes
{
    private static readonly TimeSpan Patience = Seconds(60);

    private IActorRef Peer => A.Circuits.GetActor("b");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_arrives_although_its_Ask_ended_while_it_waited(bool isSubstitutable)
    {
        UseThreadPool();
        Start();
        A.Circuits.DeclareTraits<int>(_ => Critical with { Substitutable = isSubstitutable });
        CutUntilOpen();
        using var cancel = new CancellationTokenSource();
        var ask = Peer.Ask(7, cancel.Token);
        Pass(0.5);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ask);
        Pass(1);
        Cut(false);

        Network.PassUntil(() => Numbers.Contains(7), Patience);
    }

    [Fact]
    public async Task Writes_that_a_leader_forwards_and_answers_itself_all_reach_the_follower()
    {
        UseThreadPool();
        Start();
        var leader = A.System.ActorOf(ForwardAndAnswer(Peer));

        for (var i = 0; i < 3000; i++)
            await leader.Ask<string>(i, Patience);
        Drain();

        Assert.Equal(Enumerable.Range(0, 3000), Numbers);
    }

    [Fact]
    public void A_delivered_message_is_freed_although_its_Ask_still_waits()
    {
        Start();
        var (message, ask) = AskWithText();
        Network.PassUntil(() => Stats.Ledger.Delivered == 1, Patience);
        Pass(1);

        GC.Collect();

        Assert.False(message.IsAlive);
        Assert.False(ask.IsCompleted);
    }

    [Fact]
    public async Task An_open_circuit_refuses_only_the_Asks_that_were_called_on_its_reference()
    {
        UseThreadPool();
        Start();
        CutUntilOpen();
        var forwarder = A.System.ActorOf(Forwarder.To(Peer));
        var router = A.System.ActorOf(new RoundRobinGroup([]).Props());
        await router.Ask<Routees>(GetRoutees.Instance, Patience);
        router.Tell(new AddRoutee(Routee.FromActorRef(Peer)));
        await router.Ask<Routees>(GetRoutees.Instance, Patience);

        await Assert.ThrowsAsync<CircuitOpenException>(() => Peer.Ask(0, Patience));
        await Assert.ThrowsAsync<CircuitOpenException>(() => Peer.Ask<string>(0, Patience));
        Task<string>[] asks =
        [
            forwarder.Ask<string>(1, Patience),
            router.Ask<string>(2, Patience),
            A.Circuits.Supervisor.Ask<string>(new CircuitProtocol.Send("b", 3), Patience),
            A.Circuits.Supervisor.Ask<string>(new CircuitProtocol.Broadcast(4), Patience),
        ];
        Pass(1);
        Cut(false);
        Network.PassUntil(() => Numbers.Count() == asks.Length, Patience);
        foreach (var sender in B.Received.Senders)
            sender.Tell("answer", B.Replica);
        Pass(1);

        Assert.All(await Task.WhenAll(asks), answer => Assert.Equal("answer", answer));
    }

    [Fact]
    public void An_Ask_that_is_forwarded_right_after_a_watch_is_not_refused()
    {
        Start();
        CutUntilOpen();
        var peer = Peer;
        var front = A.System.ActorOf(Act.On((message, context) =>
        {
            _ = peer.WatchAsync();
            peer.Tell(message, context.Sender);
        }));

        _ = front.Ask<string>(7, Patience);

        Network.PassUntil(() => Stats.Ledger.Accepted == 1, Seconds(1));
    }

    [Fact]
    public async Task A_direct_Ask_that_is_larger_than_the_queue_fails_at_once()
    {
        UseThreadPool();
        Start("creto.circuit-breaker.fallback.max-queue-bytes = 1MiB");

        await Assert.ThrowsAsync<MessageRefusedException>(() => Peer.Ask(Block(2_000_000), Patience));
    }

    [Fact]
    public void An_actor_whose_parent_is_named_temp_is_no_Ask()
    {
        Start();
        CutUntilOpen();
        var receipts = new RecordingRef(A.System);
        var child = Act.On((message, _) =>
        {
            if (message is not string)
                receipts.Tell(message, ActorRefs.NoSender);
            else
                A.Circuits.Supervisor.Tell(new CircuitProtocol.Send("b", 7, Receipt: true));
        });

        A.System.ActorOf(Act.On((message, context) => context.ActorOf(child).Tell(message)), "temp").Tell("begin");
        Network.PassUntil(() => receipts.Messages.Count == 1, Patience);
        Cut(false);

        Network.PassUntil(() => receipts.Messages is [CircuitProtocol.Queued, CircuitProtocol.MessageEnded], Patience);
    }

    [Theory]
    [InlineData("open")]
    [InlineData("removed")]
    [InlineData("without an address")]
    [InlineData("refusing the message")]
    [Trait("Category", "Long")]
    public void The_Asks_of_scatter_gather_and_tail_chopping_never_fail_by_a_refusal(string peer)
    {
        Start();
        var routee = new WatchedRoutee(peer == "without an address" ? A.Circuits.GetActor("x") : Peer);
        if (peer == "open")
            CutUntilOpen();
        else if (peer == "removed")
            A.Circuits.RemovePeer("b");
        object message = peer == "refusing the message" ? new UriBuilder() : 7;

        new Router(new ScatterGatherFirstCompletedRoutingLogic(Patience), routee).Route(message, A.Replica);
        new Router(new TailChopping(A.System.Scheduler, Patience, Seconds(1)), routee).Route(message, A.Replica);
        Pass(3);

        Assert.Equal([false, false], routee.Asks.Select(ask => ask.IsCompleted));
    }

    [Theory]
    [InlineData("unsendable", "System.UriBuilder cannot be sent")]
    [InlineData("unknown to the asker", "does not know")]
    [InlineData("too large for the asker", "max-message-size")]
    [InlineData("without traits", "cannot be determined")]
    public async Task An_Ask_fails_at_once_with_the_reason_if_its_reply_is_refused(string kind, string reason)
    {
        UseThreadPool();
        Network.Start("a", hocon: "creto.session.max-message-size = 200KiB");
        Network.Start("b").Circuits.RegisterMessage<Answer>();
        B.Circuits.DeclareTraits<int>(_ => throw new InvalidOperationException());
        Network.Introduce();
        var ask = Peer.Ask("question", Patience);
        Network.PassUntil(() => B.Received.Senders.Count == 1, Patience);

        B.Received.Senders[0].Tell(
            kind switch
            {
                "unsendable" => new UriBuilder(),
                "unknown to the asker" => new Answer(7),
                "too large for the asker" => Block(300_000),
                _ => 7,
            },
            B.Replica);
        Network.PassUntil(() => ask.IsCompleted, Seconds(1));

        var refused = Assert.IsType<ReplyRefusedException>(await Assert.ThrowsAnyAsync<AskTimeoutException>(() => ask));
        Assert.Equal("b", refused.Peer);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_refusal_of_a_reply_returns_by_way_of_the_node_that_forwarded_the_Ask()
    {
        UseThreadPool();
        Network.Start("a");
        Network.Start("b", replica: node => Forwarder.To(node.Circuits.GetActor("c")));
        Network.Start("c", replica: _ => Act.On((_, context) => context.Sender.Tell(new UriBuilder())));
        Network.Introduce();

        var ask = Peer.Ask("question", Patience);
        Network.PassUntil(() => ask.IsCompleted, Patience);

        Assert.Contains(
            "UriBuilder",
            (await Assert.ThrowsAsync<ReplyRefusedException>(() => ask)).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_timeout_or_a_refusal_that_a_peer_pipes_back_is_a_timeout_of_the_Ask(bool isRefusal)
    {
        UseThreadPool();
        Start();
        var ask = Peer.Ask("question", Patience);
        Network.PassUntil(() => B.Received.Senders.Count == 1, Patience);

        Exception cause = isRefusal
            ? new MessageRefusedException("c", "No luck.")
            : new AskTimeoutException("No luck.");
        B.Received.Senders[0].Tell(new Status.Failure(cause), B.Replica);
        Network.PassUntil(() => ask.IsCompleted, Seconds(1));

        Assert.EndsWith(
            "No luck.", (await Assert.ThrowsAsync<AskTimeoutException>(() => ask)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_timeout_that_a_peer_pipes_to_an_actor_arrives_as_a_timeout()
    {
        Start();
        Peer.Tell("from an actor", A.Received);
        Peer.Tell("from the target", A.Replica);
        Pass(0.1);

        foreach (var sender in B.Received.Senders)
            sender.Tell(new Status.Failure(new AskTimeoutException("No luck.")), B.Replica);
        Pass(0.1);

        Assert.Equal(
            [true, true],
            A.Received.Messages.Select(message => message is Status.Failure { Cause: AskTimeoutException }));
    }

    private static Props ForwardAndAnswer(IActorRef follower) => Act.On((message, context) =>
    {
        follower.Forward(message);
        context.Sender.Tell("stored");
    });

    [MethodImpl(MethodImplOptions.NoInlining)]
    private (WeakReference Message, Task Ask) AskWithText()
    {
        var message = new string('w', 100);
        return (new(message), Peer.Ask(message, Patience));
    }

    internal sealed record Answer(int Number);

    // Hides the result of each Ask from the router, so that a failure cannot crash the test process.
    private sealed class WatchedRoutee(IActorRef actor) : ActorRefRoutee(actor)
    {
        public ConcurrentQueue<Task> Asks { get; } = [];

        public override Task<object> Ask(object message, TimeSpan? timeout)
        {
            Asks.Enqueue(base.Ask(message, timeout));
            return Task.FromResult<object>("answer");
        }
    }
}
