using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Calls;

[Trait("Rule", "health-checks")]
public sealed class CheckIsolationTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("node", CretoConfiguration.Reference.WithText("""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = local }
        creto.session { keep-alive = 20ms, probe-interval = 20ms }
        akka.actor.default-dispatcher.type = TaskDispatcher
        circuit-dispatcher { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 2 }
        akka.actor.deployment."/creto/*".dispatcher = circuit-dispatcher
        """, "node.conf").ToConfig());

    private PeerCircuits Circuits => PeerCircuits.Get(_system);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    public async Task A_check_that_blocks_does_not_stop_the_check_of_another_peer()
    {
        TaskCompletionSource blocks = new(TaskCreationOptions.RunContinuationsAsynchronously), released = new();
        Circuits.SetHealthCheck("store", _ => Task.FromResult(!blocks.Task.IsCompleted));
        Circuits.SetHealthCheck("database", _ => Task.FromResult(Block(blocks, released.Task)));
        try
        {
            await Await.ThatAsync(() => Circuits.GetState("store") != CircuitState.Closed, "the store is cut off");
        }
        finally
        {
            released.SetResult();
        }
    }

    [Fact]
    public async Task Checks_that_block_take_at_most_32_threads_and_none_of_the_pool_or_of_the_circuits()
    {
        var (threads, released) = (new ConcurrentDictionary<Thread, bool>(), new TaskCompletionSource());
        var runs = 0;
        for (var shard = 0; shard < 40; shard++)
            Circuits.SetHealthCheck($"shard-{shard}", _ =>
            {
                var thread = Thread.CurrentThread;
                threads[thread] = thread is { IsThreadPoolThread: false, IsBackground: true };
                Interlocked.Increment(ref runs);
                return Task.FromResult(Block(new(), released.Task));
            });
        try
        {
            await Await.ThatAsync(() => threads.Count >= 32, "32 checks block");
        }
        finally
        {
            released.SetResult();
        }

        await Await.ThatAsync(() => Volatile.Read(ref runs) > 200, "all checks run");
        Assert.Equal(Enumerable.Repeat(true, 32), threads.Values);
    }

    [Fact]
    public async Task A_check_that_ends_or_loses_its_peer_leaves_no_actor_behind()
    {
        foreach (var peer in (string[])["ended", "removed", "renewed", "renewed"])
            Circuits.SetHealthCheck(peer, static _ => Task.FromResult(true));

        Circuits.SetHealthCheck("ended", check: null);
        Circuits.RemovePeer("removed");
        Circuits.SetHealthCheck("renewed", check: null);
        Circuits.SetHealthCheck("renewed", static _ => Task.FromResult(true));

        await Await.ThatAsync(
            () => LiveActor.Descendants(Circuits.Supervisor).Select(child => child.Actor.Path.Name)
                .Where(name => name.StartsWith("check-", StringComparison.Ordinal)).SequenceEqual(["check-4"]),
            "only the latest check has an actor");
    }

    [Fact]
    public async Task A_check_that_is_set_after_the_end_of_the_node_is_ignored()
    {
        var circuits = Circuits;
        circuits.AddPeer("store");
        await _system.Terminate();

        Assert.Null(Record.Exception(() => circuits.SetHealthCheck("store", static _ => Task.FromResult(true))));
    }

    private static bool Block(TaskCompletionSource blocks, Task released)
    {
        blocks.TrySetResult();
        released.Wait();
        return true;
    }
}
