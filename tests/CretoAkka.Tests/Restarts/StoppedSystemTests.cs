using Akka.Actor;

namespace CretoAkka.Tests.Restarts;

[Trait("Rule", "failure-detection")]
public sealed class StoppedSystemTests
{
    [Fact]
    public async Task A_coordinated_shutdown_does_not_wait_for_the_flush_of_a_system_that_has_stopped()
    {
        var system = ActorSystem.Create("node", """
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
            akka.coordinated-shutdown.phases.creto-flush.timeout = 1h
            """);
        PeerCircuits.Get(system);
        var shutdown = CoordinatedShutdown.Get(system);
        await system.Terminate();

        var done = await shutdown.Run(CoordinatedShutdown.UnknownReason.Instance).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(Akka.Done.Instance, done);
    }
}
