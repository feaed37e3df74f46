using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Event;
using Akka.TestKit;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Restarts;

/// <summary>The time that Akka's coordinated shutdown gives each flush. The first flush takes 200 ms.</summary>
[Trait("Rule", "orderly-stop")]
public sealed class CoordinatedFlushTests
{
    private const string PhaseTimeout = $"{AkkaDefaults.Phases}.{AkkaDefaults.FlushPhase}.timeout";

    private const string KeepsSystem =
        "akka.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }";

    [Theory]
    [InlineData("", 5000, "5000, last 4800", 0)]
    [InlineData("", 200, "200", 0)]
    [InlineData("", 0, "", 0)]
    [InlineData(KeepsSystem, 5000, "5000", 0)]
    [InlineData($"{PhaseTimeout} = 5s", 5000, "4500, last 4300", 0)]
    [InlineData($"{PhaseTimeout} = 3s", 5000, "2500, last 2300", 1)]
    [InlineData($"{PhaseTimeout} = 600ms", 5000, "300, last 100", 1)]
    public async Task Both_flushes_share_the_timeout_and_end_before_their_phase(
        string hocon, int milliseconds, string flushes, int warnings)
    {
        Assert.Equal((flushes, warnings), await RunAsync(hocon, Ms(milliseconds), isShutdownCreatedFirst: false));
        Assert.Equal((flushes, warnings), await RunAsync(hocon, Ms(milliseconds), isShutdownCreatedFirst: true));
    }

    [Theory]
    [InlineData("actor-system-terminate.depends-on = [close]", "close flush")]
    [InlineData("actor-system-terminate.depends-on = [close], close.depends-on = [creto-flush]", "flush close")]
    public async Task The_flush_follows_the_phases_of_the_application_unless_one_depends_on_it(
        string phases, string order)
    {
        using var system = ActorSystem.Create("a", CretoConfiguration.Reference.WithText($$"""
            {{VirtualNode.Quiet}}
            {{KeepsSystem}}
            akka.actor.provider = local
            {{AkkaDefaults.Phases}} { close.timeout = 1h, {{phases}} }
            """, "test").ToConfig());
        List<string> ran = [];
        var supervisor = system.ActorOf(actor => actor.Receive<ShutdownFlush.Begin>((_, context) =>
        {
            ran.Add("flush");
            context.Sender.Tell(new ShutdownFlush.Done());
        }));
        ShutdownFlush.Register((ExtendedActorSystem)system, supervisor, Await.Limit, system.Log);
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask("close", "store", () =>
        {
            ran.Add("close");
            return Task.FromResult(Akka.Done.Instance);
        });

        await shutdown.Run(CoordinatedShutdown.UnknownReason.Instance).WaitAsync(Await.Limit);

        Assert.Equal(order, string.Join(' ', ran));
    }

    private static async Task<(string Flushes, int Warnings)> RunAsync(
        string hocon, TimeSpan timeout, bool isShutdownCreatedFirst)
    {
        using var system = ActorSystem.Create("a", CretoConfiguration.Reference.WithText($"""
            {VirtualNode.Quiet}
            akka.actor.provider = local
            akka.scheduler.implementation = "{typeof(SeededScheduler).AssemblyQualifiedName}"
            {hocon}
            """, "test").ToConfig());
        var (clock, log, flushes) = ((TestScheduler)system.Scheduler, new RecordingRef(system), new List<string>());
        system.EventStream.Subscribe(log, typeof(Warning));
        var supervisor = system.ActorOf(actor => actor.Receive<ShutdownFlush.Begin>((begin, context) =>
        {
            flushes.Add($"{(begin.IsLast ? "last " : "")}{begin.Timeout.TotalMilliseconds}");
            clock.Advance(begin.IsLast ? TimeSpan.Zero : Ms(200));
            context.Sender.Tell(new ShutdownFlush.Done());
        }));
        clock.Advance(Seconds(1));
        if (isShutdownCreatedFirst)
            CoordinatedShutdown.Get(system);
        ShutdownFlush.Register((ExtendedActorSystem)system, supervisor, timeout, system.Log);
        var shutdown = CoordinatedShutdown.Get(system);
        Assert.False(ShutdownTasks.Get(system).HasShutdownBegun);

        await shutdown.Run(CoordinatedShutdown.UnknownReason.Instance).WaitAsync(Await.Limit);

        Assert.True(ShutdownTasks.Get(system).HasShutdownBegun);
        return (
            string.Join(", ", flushes),
            log.Messages.Count(line => $"{line}".Contains("flush-timeout", StringComparison.Ordinal)));
    }
}
