using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Hosting;
using CretoAkka.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Hosting.Tests;

/// <summary>A child process that serves for a virtual minute after SIGTERM, and only then begins to stop.</summary>
internal sealed class DrainingHost : IHostLifetime
{
    public const string Serves = "the host serves";

    public static async Task RunAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton<IHostLifetime, DrainingHost>();
        builder.Services.AddAkka("node", akka => akka
            .AddHocon("akka { loglevel = off, stdout-loglevel = off }", HoconAddMode.Prepend)
            .WithCircuitBreakers()
            .WithVirtualTime());
        // Handlers run in the reverse order of their registration, so the library has seen the signal before this one.
        var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var handler = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            signal.SetResult();
        });
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var (time, shutdown) = (VirtualCircuits.Of(system), CoordinatedShutdown.Get(system));
        var mayEnd = new TaskCompletionSource<Akka.Done>();
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "test", () => mayEnd.Task);
        Console.WriteLine(Serves);

        await signal.Task;
        Pass("draining", 60);
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        Pass("stopping", 15.1);
        mayEnd.SetResult(Akka.Done.Instance);
        await system.WhenTerminated;

        void Pass(string phase, double seconds)
        {
            time.Pass(Seconds(seconds));
            Console.WriteLine($"{phase}: {(shutdown.ShutdownReason is null ? "running" : "stopped")}");
        }
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
