using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Event;

namespace CretoAkka.Testing.Tests;

/// <summary>The threads, times and failures of a network with a seed.</summary>
public sealed class SeededNetworkTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly VirtualNetwork _network = new() { Seed = 7 };

    public void Dispose() => _network.Dispose();

    [Fact]
    public void An_actor_that_another_thread_wakes_while_time_passes_is_named()
    {
        var (a, b) = (_network.Start("a"), _network.Start("b"));
        _network.Introduce();
        OnAnotherThread(() => a.Replica.Tell("while time stands still"));
        _network.Pass(TimeSpan.FromSeconds(0.1), () => OnAnotherThread(() => a.Circuits.Send("b", "to a circuit")));
        _network.Pass(TimeSpan.FromSeconds(0.1), b.Kill);
        Assert.Empty(_network.WokenByOtherThreads);

        var failure = Assert.Throws<CircuitAssertionException>(
            () => _network.PassUntil(
                () => false, TimeSpan.FromSeconds(0.1), () => OnAnotherThread(() => a.Replica.Tell("piped"))));

        Assert.Equal(["akka://a/user/replica"], _network.WokenByOtherThreads);
        Assert.EndsWith("(WokenByOtherThreads): akka://a/user/replica", failure.Message, StringComparison.Ordinal);

        static void OnAnotherThread(ThreadStart action)
        {
            var thread = new Thread(action);
            thread.Start();
            thread.Join();
        }
    }

    [Fact]
    public void Nodes_whose_settings_turn_remoting_on_use_the_virtual_network()
    {
        const string Remote =
            "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }";
        var (a, b) = (_network.Start("a", hocon: Remote), _network.Start("b", hocon: Remote));
        _network.Introduce();

        a.Circuits.Send("b", "vote");
        _network.Pass(Ms(100));

        Assert.Equal(["vote"], b.Received.Messages);
    }

    [Fact]
    public void A_heartbeat_keeps_its_exact_times_while_each_keeps_its_steps()
    {
        List<double> beats = [], steps = [];
        var node = _network.Start("a");
        var heart = node.System.ActorOf(On<string>((_, _) => beats.Add(_network.Now.TotalMilliseconds)));
        node.System.Scheduler.ScheduleTellRepeatedly(13, 13, heart, "beat", ActorRefs.NoSender);

        _network.Pass(Ms(39), each: () => steps.Add(_network.Now.TotalMilliseconds));

        Assert.Equal([13, 26, 39], beats);
        Assert.Equal([0, 10, 20, 30], steps);
    }

    [Fact]
    public void All_clocks_of_the_scheduler_show_the_virtual_time()
    {
        var scheduler = _network.Start("a").System.Scheduler;

        _network.Pass(Minute);

        Assert.Equal(
            (VirtualTime.Start + Minute, Minute, Minute),
            (scheduler.Now, scheduler.MonotonicClock, scheduler.HighResMonotonicClock));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.25)]
    [InlineData(17)]
    public void A_message_takes_exactly_the_latency_of_its_wire(double milliseconds)
    {
        TimeSpan? arrived = null;
        var a = _network.Start("a");
        _network.Start("b", replica: _ => On<string>((_, _) => arrived = _network.Now));
        _network.Wire("a", "b").Latency = Ms(milliseconds);
        _network.Introduce();
        _network.Pass(Ms(500));

        a.Circuits.Send("b", "vote");
        _network.Pass(Ms(100));

        Assert.Equal(Ms(500 + milliseconds), arrived);
    }

    [Fact]
    public void Time_waits_for_a_busy_child_of_the_replica()
    {
        TimeSpan? finished = null;
        var child = On<int>((left, context) =>
        {
            if (left > 0)
                context.Self.Tell(left - 1);
            else
                finished = _network.Now;
        });
        _network.Start("a", replica: _ => On<int>((count, context) => context.ActorOf(child).Tell(count)))
            .Replica.Tell(10_000);

        _network.Pass(Ms(100));

        Assert.Equal(TimeSpan.Zero, finished);
    }

    [Fact]
    public void An_actor_runs_on_the_thread_of_the_test_but_not_in_its_context()
    {
        var local = new AsyncLocal<string?> { Value = "of the test" };
        (Thread?, SynchronizationContext?, string?) seen = default;
        _network.Start(
                "a",
                replica: _ => On<int>((_, _) =>
                    seen = (Thread.CurrentThread, SynchronizationContext.Current, local.Value)))
            .Replica.Tell(1);
        var context = SynchronizationContext.Current;

        _network.Settle();

        Assert.Equal((Thread.CurrentThread, null, null), seen);
        Assert.Same(context, SynchronizationContext.Current);
    }

    [Fact]
    public async Task An_actor_on_a_dispatcher_of_its_own_runs_outside_the_calls_of_the_kit()
    {
        var node = _network.Start("a", hocon: "own.type = Dispatcher");
        var echo = node.System.ActorOf(On<int>((number, context) => context.Sender.Tell(number)).WithDispatcher("own"));
        _network.Settle();

        Assert.Equal(1, await echo.Ask<int>(1, Minute));
    }

    [Fact]
    public void A_logger_has_started_when_the_node_has()
    {
        var node = _network.Start("a", hocon: $"akka.loggers = [\"{typeof(ReplicaLogger).AssemblyQualifiedName}\"]");

        node.System.Log.Warning("The disk is full");
        _network.Settle();

        Assert.Equal(["The disk is full"], node.Received.Messages);
    }

    [Fact]
    public void An_actor_that_awaits_SendAsync_goes_on_before_time_moves()
    {
        var a = _network.Start("a");
        _network.Start("b");
        _network.Introduce();
        var sender = a.System.ActorOf(actor => actor.ReceiveAsync<int>(async (number, _) =>
        {
            // Each call asks the circuit for room.
            await a.Circuits.SendAsync("b", number, new MessageTraits { Substitutable = true });
            a.Replica.Tell(number);
        }));

        for (var i = 0; i < 50; i++)
            sender.Tell(i);
        _network.Settle();

        Assert.Equal(50, a.Received.Messages.Count);
    }

    [Fact]
    public void Every_interleaving_of_two_actors_occurs()
    {
        var order = new List<char>();
        var system = _network.Start("a").System;
        var (x, y) =
            (system.ActorOf(On<int>((_, _) => order.Add('x'))), system.ActorOf(On<int>((_, _) => order.Add('y'))));

        for (var round = 0; round < 100; round++)
        {
            Array.ForEach([x, x, y, y], actor => actor.Tell(round));
            _network.Settle();
        }

        Assert.Equal(
            ["xxyy", "xyxy", "xyyx", "yxxy", "yxyx", "yyxx"],
            order.Chunk(4).Select(run => new string(run)).Distinct().Order());
    }

    [Fact]
    public void A_wait_that_gives_up_names_the_seed() => Assert.StartsWith(
        "Seed 7: The condition is still false",
        Assert.Throws<CircuitAssertionException>(() => _network.PassUntil(() => false, Ms(10))).Message,
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public void An_actor_that_never_comes_to_rest_is_named_and_its_node_still_stops()
    {
        var node = _network.Start("a", replica: _ => On<string>((text, context) => context.Self.Tell(text)));
        node.Replica.Tell("again");

        var failure = Assert.Throws<CircuitAssertionException>(() => _network.Pass(Minute));
        node.Dispose();

        Assert.StartsWith("Seed 7: The actors do not come to rest", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith("Still busy: akka://a/user/replica", failure.Message, StringComparison.Ordinal);
        Assert.True(node.System.WhenTerminated.IsCompleted);
    }

    [Fact]
    public void Time_passes_for_an_actor_that_polls_with_a_timer_without_a_delay()
    {
        var polls = 0;
        var poller =
            On<int>((_, context) => context.System.Scheduler.ScheduleTellOnce(0, context.Self, ++polls, context.Self));
        _network.Start("a", replica: _ => poller).Replica.Tell(0);

        _network.Pass(Ms(20));

        Assert.Equal(21, polls);
    }

    private static Props On<T>(Action<T, IActorContext> handle)
    {
        Action<IActorDsl> configure = actor => actor.Receive(handle);
        return Props.Create(() => new Act(configure));
    }

    public sealed class ReplicaLogger : ReceiveActor
    {
        public ReplicaLogger()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<Warning>(warning => Context.ActorSelection("/user/replica").Tell($"{warning.Message}"));
        }
    }
}
