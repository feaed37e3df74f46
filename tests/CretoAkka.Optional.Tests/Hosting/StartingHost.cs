using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Hosting.Tests;

/// <summary>A child process whose host never finishes its start, because a callback waits for Akka.</summary>
internal static class StartingHost
{
    public const string Waits = "the callback waits";
    public const string Stopped = "the actor system has stopped";

    public static async Task RunAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Seconds(2));
        builder.Services.AddAkka("node", akka => akka
            .WithActors(async (system, _) =>
            {
                Console.WriteLine(Waits);
                await system.WhenTerminated;
                Console.WriteLine(Stopped);
                Environment.Exit(0);
            })
            .WithCircuitBreakers());
        await builder.Build().RunAsync();
    }
}
