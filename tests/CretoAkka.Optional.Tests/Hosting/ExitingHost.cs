using Akka.Actor;
using Akka.Hosting;

namespace CretoAkka.Hosting.Tests;

/// <summary>A child process that starts a host with the given HOCON, and exits without stopping it.</summary>
internal static class ExitingHost
{
    public const string Stopped = "stopped in order";

    public static async Task RunAsync(string hocon)
    {
        await using var node = await Node.StartAsync(
            (akka, _) => akka.WithCircuitBreakers().AddHocon(hocon, HoconAddMode.Prepend));
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "test", () =>
        {
            Console.WriteLine(Stopped);
            return Task.FromResult(Akka.Done.Instance);
        });
        Environment.Exit(0);
    }
}
