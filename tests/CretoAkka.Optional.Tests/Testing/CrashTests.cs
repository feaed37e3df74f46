using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Akka.Routing;

namespace CretoAkka.Testing.Tests;

/// <summary>The effect of <see cref="VirtualNode.Kill"/> on the actors of the killed node.</summary>
public sealed class CrashTests : IDisposable
{
    private const string OwnDispatcher = "own { type = PinnedDispatcher }";

    private readonly VirtualNetwork _network = new() { Seed = 7, Hocon = OwnDispatcher };
    private readonly ConcurrentQueue<string> _trace = [];

    public void Dispose() => _network.Dispose();

    [Fact]
    public void No_actor_of_a_killed_node_handles_a_message_starts_or_stops()
    {
        var node = _network.Start("a", replica: _ => Traced());
        var pool = node.System.ActorOf(Traced().WithRouter(new RoundRobinPool(2)));
        node.Replica.Tell(Traced());
        _network.Settle();
        Assert.Equal(4, _trace.Count(entry => entry == "PreStart"));
        _trace.Clear();
        node.Replica.Tell("waiting");
        pool.Tell("waiting");
        node.System.ActorOf(Traced());

        node.Kill();
        node.Replica.Tell("late");
        _network.Pass(Seconds(1));

        Assert.Empty(_trace);
        Assert.True(node.System.WhenTerminated.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_node_that_is_killed_before_it_has_run_never_starts_its_replica()
    {
        _network.Start("a", replica: _ => Traced()).Kill();
        _network.Settle();

        Assert.Empty(_trace);
    }

    [Fact]
    public void An_async_handler_does_not_continue_after_a_kill()
    {
        var node = _network.Start("a", replica: _ => Traced());
        var disk = new TaskCompletionSource();
        node.Replica.Tell(disk.Task);
        _network.Settle();

        node.Kill();
        disk.SetResult();
        _network.Settle();

        Assert.Equal(["PreStart"], _trace);
    }

    [Fact]
    public void A_kill_skips_the_shutdown_tasks_but_runs_the_termination_callbacks()
    {
        var node = _network.Start("a");
        AddShutdownTask(node);
        node.System.RegisterOnTermination(() => _trace.Enqueue("callback"));

        node.Kill();

        Assert.Equal(["callback"], _trace);
    }

    [Fact]
    public async Task Actors_on_another_dispatcher_stop_normally_and_their_relatives_do_not_run()
    {
        var node = _network.Start("a", replica: _ => Traced());
        var parent = node.System.ActorOf(Traced("parent ").WithDispatcher("own"));
        parent.Tell(Traced());
        node.Replica.Tell(Traced("child ").WithDispatcher("own"));
        await Await.ThatAsync(
            () =>
            {
                _network.Settle();
                return _trace.Count == 4;
            },
            "all actors have started");
        _trace.Clear();

        node.Kill();

        Assert.Equal(["child PostStop", "parent PostStop"], _trace.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_termination_callbacks_wait_for_a_busy_child_on_another_dispatcher()
    {
        var node = _network.Start("a");
        node.System.RegisterOnTermination(() => _trace.Enqueue("callback"));
        var guardian = (ActorRefWithCell)((ExtendedActorSystem)node.System).Guardian;

        await KillWhileAChildIsBusyAsync(
            node, child => _trace.Enqueue(guardian.Children.Contains(child.Parent) ? "written" : "not awaited"));

        Assert.Equal(["written", "callback"], _trace);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_node_with_twenty_thousand_actors_can_be_killed()
    {
        var node = _network.Start("a");
        for (var i = 0; i < 20_000; i++)
            node.System.ActorOf(Props.Empty);
        _network.Settle();

        node.Kill();

        Assert.True(node.System.WhenTerminated.IsCompletedSuccessfully);
    }

    [Fact]
    public void The_other_nodes_and_the_successor_of_a_killed_node_run_as_usual()
    {
        var a = _network.Start("a", replica: _ => Traced("a "));
        var b = _network.Start("b", replica: _ => Traced("old "));
        _network.Introduce();
        _network.Pass(Seconds(1));
        _trace.Clear();
        a.Replica.Tell("local");

        b.Kill();
        a.Circuits.Send("b", "vote");
        _network.Start("b", replica: _ => Traced("new "));
        _network.Pass(Seconds(5));

        Assert.Equal(["a local", "new PreStart", "new vote"], _trace);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(null, false)]
    [InlineData(null, true)]
    public void Dispose_stops_a_node_gracefully_and_so_does_a_kill_without_a_seed(int? seed, bool kills)
    {
        using var network = new VirtualNetwork { Seed = seed };
        var node = network.Start("a", replica: _ => Traced());
        AddShutdownTask(node);
        network.Settle();

        if (kills)
            node.Kill();
        else
            node.Dispose();

        Assert.Equal(["PreStart", "shutdown task", "PostStop"], _trace);
    }

    private Props Traced(string prefix = "") => Props.Create(() => new TracedActor(_trace, prefix));

    private void AddShutdownTask(VirtualNode node) =>
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "save", () =>
        {
            _trace.Enqueue("shutdown task");
            return Task.FromResult(Done.Instance);
        });

    // The child runs on its own dispatcher, and finishes its work only when the kill has stopped the library's actors.
    private async Task KillWhileAChildIsBusyAsync(VirtualNode node, Action<IActorContext> finish)
    {
        var isBusy = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var libraryStopped = node.Circuits.Supervisor.WatchAsync();
        Action<IActorContext> work = context =>
        {
            isBusy.SetResult();
            libraryStopped.Wait(Await.Limit);
            finish(context);
        };
        var child = Props.Create(() => new RunsAtStart(work)).WithDispatcher("own");
        Action<IActorContext> createChild = context => context.ActorOf(child);
        node.System.ActorOf(Props.Create(() => new RunsAtStart(createChild)));
        _network.Settle();
        await isBusy.Task.WaitAsync(Await.Limit);
        node.Kill();
    }

    private sealed class RunsAtStart(Action<IActorContext> action) : ReceiveActor
    {
        protected override void PreStart() => action(Context);
    }

    private sealed class TracedActor : ReceiveActor
    {
        private readonly Action<string> _record;

        public TracedActor(ConcurrentQueue<string> trace, string prefix)
        {
            _record = entry => trace.Enqueue(prefix + entry);
            Receive(_record);
            Receive<Props>(child => Context.ActorOf(child));
            ReceiveAsync<Task>(async task =>
            {
                await task;
                _record("continued");
            });
        }

        protected override void PreStart() => _record("PreStart");

        protected override void PostStop() => _record("PostStop");
    }
}
