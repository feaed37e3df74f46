using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Configuration;
using Akka.Dispatch;
using CretoAkka.Channels.Shutdown;

namespace CretoAkka.Tests.Restarts;

/// <summary>The node b stops with default settings, while its actor needs 10 ms for each number from a.</summary>
[Trait("Rule", "orderly-stop")]
public sealed class OrderlyStopTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly List<int> _handled = [];
    private IActorRef? _worker;
    private int _sent;

    private VirtualNode A => _network.Nodes["a"];

    private VirtualNode B => _network.Nodes["b"];

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("target")]
    [InlineData("path")]
    [InlineData("pool")]
    [InlineData("group")]
    [InlineData("wildcard")]
    [InlineData("child")]
    [InlineData("backoff")]
    [InlineData("nested")]
    [InlineData("priority")]
    [InlineData("asks")]
    public void Two_processes_together_handle_and_answer_each_message_once(string kind)
    {
        Start(kind);
        var worker = kind == "path" ? A.Circuits.GetActor("b", "/user/worker") : A.Circuits.GetActor("b");
        Send(50, worker);

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(4.5), () => worker.Tell(_sent++, A.Replica));
        Assert.Empty(A.Warnings.Concat(B.Warnings));
        B.Kill();
        StartReceiver(kind);
        _network.PassUntil(() => A.Received.Messages.Count >= _sent, Seconds(30));

        Assert.Equal(Enumerable.Range(0, _sent), _handled.Order());
        Assert.Equal(_handled, A.Received.Messages.Cast<int>());
    }

    [Fact]
    public void An_actor_that_gets_an_endless_stream_of_replies_handles_all_that_were_acknowledged()
    {
        Start("path");
        IActorRef? subscriber = null;
        A.System.ActorOf(actor => actor.ReceiveAny((_, context) => subscriber = context.Sender), "publisher");
        B.Circuits.GetActor("a", "/user/publisher").Tell("subscribe", _worker);
        _network.Pass(Seconds(0.1));
        Send(50, subscriber!);

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(3), () => subscriber!.Tell(_sent++, A.Replica));

        Assert.InRange(_handled.Count, 51, _sent);
        Assert.Equal(_handled.Count, A.Circuits.GetMessages("b").Ledger.Delivered);
    }

    [Fact]
    public void A_mailbox_that_outlasts_the_flush_is_named_and_the_sender_misses_no_actor()
    {
        Start("target");
        Send(900, A.Circuits.GetActor("b"));

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(5.1), () => A.Circuits.Send("b", 0));

        Assert.Matches("/user/worker.*backlog, raise .*flush-timeout.*polling loop", Assert.Single(B.Warnings));
        Assert.Empty(A.Warnings);
    }

    [Theory]
    [InlineData("pipeline", 0)]
    [InlineData("hung child", 1)]
    public void Descendants_finish_their_work_and_leave_time_to_send_the_answers(string kind, int warnings)
    {
        Start(kind);
        Send(10, A.Circuits.GetActor("b"));

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(4.2));

        Assert.Equal((10, warnings), (A.Received.Messages.Count, B.Warnings.Count));
        Assert.All(B.Warnings, line => Assert.Contains(": /user/worker/hung.", line, StringComparison.Ordinal));
    }

    [Fact]
    public void The_flush_ends_as_soon_as_the_actor_that_it_waits_for_has_stopped()
    {
        Start("quits");
        Send(1, A.Circuits.GetActor("b"));
        var flush = Stop(B);
        _network.Pass(Seconds(0.9));
        Assert.Empty(flush.Messages);

        _network.Pass(Seconds(0.2));

        Assert.Single(flush.Messages);
        Assert.Empty(B.Warnings);
    }

    [Fact]
    public void A_peer_that_has_never_answered_leaves_time_for_the_mailboxes()
    {
        Start("target");
        B.Circuits.AddPeer("absent", VirtualNode.AddressOf("absent"));
        B.Circuits.Send("absent", 1);
        Send(50, A.Circuits.GetActor("b"));

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(5.1), () => A.Circuits.Send("b", 0));

        Assert.Equal(_handled.Count, A.Circuits.GetMessages("b").Ledger.Delivered);
    }

    [Fact]
    public void Two_nodes_that_stop_together_get_each_others_backlog()
    {
        VirtualNode[] nodes = [_network.Start("a"), _network.Start("b")];
        _network.Wire("a", "b").Latency = _network.Wire("b", "a").Latency = Seconds(0.15);
        _network.Introduce();
        _network.Pass(Seconds(3));
        for (var i = 0; i < 1500; i++)
            Array.ForEach(nodes, node => node.Circuits.Broadcast(new byte[1000]));

        var flushes = Array.ConvertAll(nodes, Stop);
        _network.PassUntil(() => flushes.All(flush => flush.Messages.Count > 0), Seconds(4));

        Assert.All(nodes, node => Assert.Equal(1500, node.Received.Messages.Count));
    }

    [Fact]
    public void Two_nodes_that_stop_together_do_not_wait_for_each_other_to_accept_new_messages()
    {
        VirtualNode[] nodes = [_network.Start("a"), _network.Start("b")];
        _network.Introduce();
        _network.Pass(Seconds(3), Broadcast);

        var flushes = Array.ConvertAll(nodes, Stop);
        _network.Pass(Seconds(1), Broadcast);

        Assert.All(flushes, flush => Assert.Single(flush.Messages));

        void Broadcast() => Array.ForEach(nodes, node => node.Circuits.Broadcast(0));
    }

    [Fact]
    public void The_backlog_waits_for_a_peer_whose_target_starts_in_the_second_half_of_the_flush()
    {
        _network.Start("a").Circuits.AddPeer("b", "akka.tcp://b@b:1/user/echo");
        Send(500, A.Circuits.GetActor("b"));
        var flush = Stop(A);
        _network.Pass(Seconds(1.5));
        _network.Start("b");
        _network.Pass(Seconds(1.5));

        B.System.ActorOf(Props.Create(() => new Echo()), "echo");
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(3));

        Assert.Equal(500, A.Circuits.GetMessages("b").Ledger.Delivered);
    }

    [Fact]
    public async Task Large_replies_reach_the_Asks_of_a_peer_that_defers_other_messages()
    {
        Start("target");
        A.System.Stop(A.Replica);
        B.System.ActorOf(Props.Create(() => new Store(B)), "store");
        var store = A.Circuits.GetActor("b", "/user/store");
        var asks = Enumerable.Range(0, 20).Select(i => store.Ask<byte[]>(i, Seconds(30))).ToList();
        _network.Pass(Seconds(0.05));

        var flush = Stop(B);
        _network.PassUntil(() => flush.Messages.Count > 0, Seconds(5));

        Assert.Equal(20, B.Circuits.GetMessages("a").Ledger.Delivered);
        Assert.All(await Task.WhenAll(asks), reply => Assert.Equal(Store.Bytes, reply.Length));
    }

    private static RecordingRef Stop(VirtualNode node)
    {
        var answer = new RecordingRef(node.System);
        node.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(node.Circuits.Settings.Session.FlushTimeout), answer);
        return answer;
    }

    private static Task WorkInVirtualTime(VirtualNode node, double seconds)
    {
        var done = new TaskCompletionSource();
        node.Time.CreateTimer(_ => done.SetResult(), null, Seconds(seconds), Timeout.InfiniteTimeSpan);
        return done.Task;
    }

    private void Start(string kind)
    {
        _network.Start("a").System.ActorOf(Props.Create(() => new Echo()), "echo");
        StartReceiver(kind);
        A.Circuits.AddPeer("b", kind == "path" ? VirtualNode.AddressOf("b") : "akka.tcp://b@b:1/user/worker");
        _network.Pass(Seconds(3));
    }

    private void StartReceiver(string kind)
    {
        var node = _network.Start(
            "b", hocon: $"priority.mailbox-type = \"{typeof(NumbersLast).AssemblyQualifiedName}\"");
        node.Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        var worker = Props.Create(() => new Worker(node, _handled, kind == "asks"));
        _worker = node.System.ActorOf(
            kind switch
            {
                "pipeline" => Props.Create(() => new Stage(node, worker, 4)),
                "hung child" => Props.Create(() => new HungChild(worker)),
                "quits" => Props.Create(() => new Quitter(node)),
                "priority" => worker.WithMailbox("priority"),
                _ => TargetShapes.Of(kind, worker, node.System),
            },
            "worker");
    }

    private void Send(int count, IActorRef to)
    {
        for (var i = 0; i < count; i++)
            to.Tell(_sent++, A.Replica);
        _network.Pass(Seconds(0.05));
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker(VirtualNode node, List<int> handled, bool asks) => ReceiveAsync<int>(async number =>
        {
            if (asks)
                await node.Circuits.GetActor("a", "/user/echo").Ask<int>(number, Timeout.InfiniteTimeSpan);
            else
                await WorkInVirtualTime(node, seconds: 0.01);
            handled.Add(number);
            Sender.Tell(number);
        });
    }

    private sealed class Stage : ReceiveActor
    {
        public Stage(VirtualNode node, Props last, int more)
        {
            var next = Context.ActorOf(more == 0 ? last : Props.Create(() => new Stage(node, last, more - 1)));
            ReceiveAsync<int>(async number =>
            {
                await WorkInVirtualTime(node, seconds: 0.1);
                next.Forward(number);
            });
        }
    }

    private sealed class HungChild : ReceiveActor
    {
        public HungChild(Props worker)
        {
            Context.ActorOf(child => child.ReceiveAnyAsync((_, _) => new TaskCompletionSource().Task), "hung").Tell(0);
            ReceiveAny(Context.ActorOf(worker).Forward);
        }
    }

    private sealed class Quitter : ReceiveActor
    {
        public Quitter(VirtualNode node) => ReceiveAsync<int>(async _ =>
        {
            await WorkInVirtualTime(node, seconds: 1);
            Context.Stop(Self);
        });
    }

    private sealed class Store : ReceiveActor
    {
        public const int Bytes = 100_000;

        public Store(VirtualNode node) => ReceiveAsync<int>(async number =>
        {
            if (number == 0)
                await WorkInVirtualTime(node, seconds: 0.3);
            node.Circuits.Send("a", "served");
            Sender.Tell(new byte[Bytes]);
        });
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    public sealed class NumbersLast(Settings settings, Config config) : UnboundedStablePriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => message is int ? 1 : 0;
    }
}
