using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Peers;

public sealed class DispatcherTests : RemoteNetworkTest
{
    private const string Default = "akka.actor.default-dispatcher";
    private const string OfRemoting = "akka.remote.default-remote-dispatcher";
    private const string Internal = "akka.actor.internal-dispatcher";
    private const string OfChecks = "akka.actor.creto-check-dispatcher";

    [Theory]
    [InlineData("", OfRemoting, OfChecks)]
    [InlineData($"akka.actor.deployment.\"/creto/*\".dispatcher = {Internal}", Internal, OfChecks)]
    [InlineData("akka.actor.provider = local", Default, OfChecks)]
    [InlineData("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"", Default, Default)]
    public void The_actors_run_beside_remoting_unless_they_are_deployed_or_run_health_checks(
        string hocon, string ofCircuits, string ofChecks)
    {
        var circuits = Node("a", more: hocon).Circuits;
        circuits.SetHealthCheck("b", static _ => Task.FromResult(true));

        var actors = LiveActor.Descendants(circuits.Supervisor).Where(child => child.Actor.Path.Name != "checks")
            .ToLookup(child => child.Actor.Path.Name == "check-1", child => child.Dispatcher);

        Assert.Equal([ofChecks], actors[true]);
        Assert.Equal([ofCircuits], actors[false].Distinct());
    }

    [Fact]
    public async Task A_replica_with_its_own_thread_gets_messages_while_the_default_dispatcher_is_blocked()
    {
        var a = Node("a");
        var b = Node("b", more: $$"""
            pinned.type = PinnedDispatcher
            {{Default}} { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
            """);
        var probe = CreateTestProbe();
        await b.System.ActorOf(Props.Create(() => new Relay(probe)).WithDispatcher("pinned"), "replica")
            .Ask<ActorIdentity>(new Identify(1));
        using var barrier = new Barrier(2);
        b.System.ActorOf(Props.Create(() => new Blocker(barrier))).Tell("block");
        barrier.SignalAndWait();
        try
        {
            a.Circuits.AddPeer("b", b.AddressOf("replica"));
            a.Circuits.Send("b", "vote");

            await probe.ExpectMsgAsync("vote", Seconds(30));
        }
        finally
        {
            barrier.SignalAndWait();
        }
    }

    private sealed class Blocker(Barrier barrier) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            barrier.SignalAndWait();
            barrier.SignalAndWait();
        }
    }
}
