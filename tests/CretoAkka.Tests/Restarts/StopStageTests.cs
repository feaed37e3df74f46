using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Routing;
using CretoAkka.AkkaInternals;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Circuits;

namespace CretoAkka.Tests.Restarts;

/// <summary>Each wait of an orderly stop lasts as long as its work, and has a limit.</summary>
[Trait("Rule", "orderly-stop")]
public sealed class StopStageTests : IDisposable
{
    private readonly VirtualNetwork _network = new()
    {
        Seed = 1,
        Hocon = $$"""
            priority.mailbox-type = "{{typeof(OrderlyStopTests.NumbersLast).AssemblyQualifiedName}}"
            pinned.type = PinnedDispatcher
            """,
    };

    private int _handled;

    public StopStageTests() => _network.Start("a");

    private VirtualNode A => _network.Nodes["a"];

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("", 0)]
    [InlineData("log0-A=0.1", 0.1)]
    [InlineData("log9-A=0.3 log1-B=0.1", 0.3)]
    [InlineData("log1-A=0.1 logger=9 log-=9", 0.1)]
    [InlineData("log1-A=0.1 log2-B=9", 2)]
    public void The_stop_waits_for_the_slowest_logger_for_at_most_two_seconds(string children, double seconds)
    {
        var guardian = A.System.ActorOf(actor => actor.OnPreStart = context =>
        {
            foreach (var child in children.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                context.ActorOf(Worker(double.Parse(child.Split('=')[1], null)), child.Split('=')[0]).Tell(0);
        });
        _network.Settle();
        var (began, ends) = (_network.Now, new List<TimeSpan>());

        LoggerFlush.Begin(guardian, A.System.Scheduler, () => ends.Add(_network.Now - began));
        _network.Pass(Seconds(10));

        Assert.InRange(Assert.Single(ends), Seconds(seconds - 0.01), Seconds(seconds + 0.01));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Idle_actors_do_not_delay_the_stop(bool followsWork)
    {
        var done = AwaitMailbox(A.System.ActorOf(Props.Empty), followsWork);

        Assert.Single(done.Messages);
    }

    [Fact]
    public void A_group_router_that_stops_instead_of_answering_does_not_delay_the_stop()
    {
        var router = A.System.ActorOf(Props.Empty.WithRouter(new RoundRobinGroup("/user/replica")));
        _network.Settle();
        ((IInternalActorRef)router).Suspend();
        var done = AwaitMailbox(router, followsWork: true);
        Assert.Empty(done.Messages);

        A.System.Stop(router);
        _network.Pass(Seconds(0.1));

        Assert.Single(done.Messages);
    }

    [Fact]
    public void The_stop_waits_for_the_backlog_of_a_priority_mailbox_and_not_for_later_messages()
    {
        var worker = A.System.ActorOf(Worker(0.01).WithMailbox("priority"));
        for (var i = 0; i < 100; i++)
            worker.Tell(i);
        _network.Pass(Seconds(0.5));

        var done = AwaitMailbox(worker, followsWork: false);
        _network.PassUntil(() => done.Messages.Count > 0, Seconds(2), () => worker.Tell(0));

        Assert.InRange(_handled, 100, 104);
    }

    [Fact]
    public void An_actor_that_hangs_in_its_stop_leaves_half_of_the_time_to_the_last_messages()
    {
        using var release = new ManualResetEventSlim();
        A.System.ActorOf(Props.Create(() => new HangsInStop(release)).WithDispatcher("pinned"));
        var (began, done) = (_network.Now, new RecordingRef(A.System));
        try
        {
            A.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(Seconds(4), IsLast: true), done);
            _network.PassUntil(() => done.Messages.Count > 0, Seconds(5));
        }
        finally
        {
            release.Set();
        }

        Assert.InRange(_network.Now - began, Seconds(2), Seconds(2.1));
    }

    [Fact]
    public void A_flush_answers_once()
    {
        var done = new RecordingRef(A.System);

        A.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(Seconds(4)), done);
        _network.Pass(Seconds(10));

        Assert.Single(done.Messages);
    }

    [Fact]
    public void The_first_message_after_the_circuits_were_stopped_gets_the_only_warning()
    {
        A.System.Stop(A.Circuits.Supervisor);
        _network.Pass(Seconds(1));

        foreach (var count in (int[])[1, 3])
        {
            for (var i = 0; i < count; i++)
                A.Circuits.Supervisor.Tell(new CircuitProtocol.Send("b", i));
            _network.Pass(Seconds(1));
            Assert.Single(A.Warnings, line => line.Contains("and all other peers", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(1.3)] // A round trip then takes longer than two keep-alive intervals.
    public void The_stop_waits_for_a_distant_peer(double latency)
    {
        Join(latency);
        A.Circuits.Send("b", "last");

        Flush(Seconds(20), isLast: false);

        var ledger = A.Circuits.GetMessages("b").Ledger;
        Assert.Equal((0, 0), (ledger.Pending, ledger.ShutDown));
    }

    [Fact]
    public void The_stop_waits_while_a_backlog_leaves_for_a_peer_without_a_session()
    {
        _network.Start("a", hocon: "creto.circuit-breaker { peers.b.session = off, fallback.drain-rate = 100 }");
        _network.Start("b");
        _network.Introduce();
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 400; i++)
            A.Circuits.Send("b", i);
        _network.Settle();
        A.Circuits.Reset("b");

        Assert.InRange(Flush(Seconds(20), isLast: false), Seconds(3), Seconds(5));

        Assert.Equal(400, A.Circuits.GetMessages("b").Ledger.Delivered);
    }

    [Fact]
    public void The_stop_waits_for_one_large_message_while_its_parts_are_acknowledged()
    {
        Join(latency: 0.4);
        A.Circuits.Send("b", new byte[6 * 1024 * 1024]);

        Assert.InRange(Flush(Seconds(60), isLast: false), Seconds(2.5), Seconds(30));

        Assert.Single(_network.Nodes["b"].Received.Messages.OfType<byte[]>());
    }

    [Fact]
    public void A_peer_that_is_silent_gets_two_seconds_for_all_stages_together()
    {
        Join(latency: 0.01);
        A.Circuits.ForceClose("b");
        _network.Freeze("b");
        A.Circuits.Send("b", "first");

        Assert.InRange(Flush(Seconds(3), isLast: false), Seconds(2), Seconds(2.1));
    }

    [Fact]
    public void The_last_flush_does_not_wait_again_for_a_peer_that_has_stayed_silent()
    {
        Join(latency: 0.01);
        A.Circuits.ForceClose("b");
        _network.Freeze("b");
        A.Circuits.Send("b", "first");
        Assert.InRange(Flush(Seconds(10), isLast: false), Seconds(2), Seconds(2.1));

        A.Circuits.Send("b", "last");

        Assert.InRange(Flush(Seconds(10), isLast: true), TimeSpan.Zero, Seconds(0.1));
    }

    [Fact]
    public void The_last_flush_waits_for_a_peer_that_has_come_back()
    {
        Join(latency: 0.1);
        A.Circuits.ForceClose("b");
        _network.Freeze("b");
        A.Circuits.Send("b", "first");
        Flush(Seconds(10), isLast: false);
        _network.Freeze("b", frozen: false);
        _network.Pass(Seconds(3));

        A.Circuits.Send("b", "last");

        Assert.InRange(Flush(Seconds(10), isLast: true), Seconds(0.2), Seconds(0.6));
        Assert.Contains("last", _network.Nodes["b"].Received.Messages);
    }

    [Fact]
    public void The_last_flush_gives_a_peer_that_falls_silent_one_wait_and_not_one_for_each_stage()
    {
        Join(latency: 0.01);
        A.Circuits.ForceClose("b");
        _network.Freeze("b");
        A.Circuits.Send("b", "last");

        Assert.InRange(Flush(Seconds(10), isLast: true), Seconds(2), Seconds(2.1));
    }

    [Fact]
    public void The_time_that_the_actors_need_to_stop_is_not_held_against_a_peer()
    {
        Join(latency: 0.01);
        A.Circuits.ForceClose("b");
        _network.Freeze("b");
        A.Circuits.Send("b", "first");
        Flush(Seconds(1), isLast: false);
        _network.Pass(Seconds(0.7));

        Assert.InRange(Flush(Seconds(10), isLast: true), Seconds(2), Seconds(2.1));
    }

    [Theory]
    [InlineData(0.01)]
    [InlineData(0.5)] // The first flush then ends while the circuit still waits.
    public void A_node_that_goes_on_after_its_flushes_is_as_idle_as_before(double latency)
    {
        Join(latency);
        var before = MessagesInFiveSeconds();
        A.Circuits.Send("b", "last");

        Flush(Seconds(0.4), isLast: false);
        Flush(Seconds(5), isLast: false);

        Assert.InRange(MessagesInFiveSeconds(), 0, before + 20);

        long MessagesInFiveSeconds()
        {
            var actors = LiveActor.ChildrenOf(A.Circuits.Supervisor).Select(LiveActor.Of).ToList();
            var taken = actors.Sum(actor => (long)actor!.ReadMailbox().Taken);
            _network.Pass(Seconds(5));
            return actors.Sum(actor => (long)actor!.ReadMailbox().Taken) - taken;
        }
    }

    private void Join(double latency)
    {
        _network.Start("b");
        _network.Wire("a", "b").Latency = _network.Wire("b", "a").Latency = Seconds(latency);
        _network.Introduce();
        for (var second = 0; second < 30; second++, _network.Pass(Seconds(1)))
            A.Circuits.Send("b", second);
        _network.Pass(Seconds(3));
    }

    private TimeSpan Flush(TimeSpan timeout, bool isLast)
    {
        var (began, done) = (_network.Now, new RecordingRef(A.System));
        A.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(timeout, isLast), done);
        _network.PassUntil(() => done.Messages.Count > 0, timeout + Seconds(0.1));
        return _network.Now - began;
    }

    private RecordingRef AwaitMailbox(IActorRef actor, bool followsWork)
    {
        _network.Settle();
        var done = new RecordingRef(A.System);
        A.System.ActorOf(parent =>
        {
            parent.OnPreStart = context => context.ActorOf(MailboxFlush.Props([actor], followsWork));
            parent.ReceiveAny((message, _) => done.Tell(message));
        });
        _network.Settle();
        return done;
    }

    private Props Worker(double seconds) => Props.Create(() => new SlowActor(this, seconds));

    private sealed class SlowActor : ReceiveActor
    {
        public SlowActor(StopStageTests test, double seconds) => ReceiveAsync<int>(async _ =>
        {
            var done = new TaskCompletionSource();
            test.A.Time.CreateTimer(_ => done.SetResult(), null, Seconds(seconds), Timeout.InfiniteTimeSpan);
            await done.Task;
            test._handled++;
        });
    }

    private sealed class HangsInStop(ManualResetEventSlim release) : ReceiveActor
    {
        protected override void PostStop() => release.Wait();
    }
}
