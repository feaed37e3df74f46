using Akka.Actor;
using Akka.Hosting;
using CretoAkka.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "orderly-stop")]
public sealed class HostShutdownTests
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    [Theory]
    [InlineData("akka {}", false)]
    [InlineData(Hook + " = on", true)]
    public async Task Akka_handles_signals_only_if_the_user_says_so(string hocon, bool handles)
    {
        await using var node = await Node.StartAsync(
            (akka, _) => akka.AddHocon(hocon, HoconAddMode.Append).WithCircuitBreakers());

        Assert.Equal(handles, node.System.Settings.Config.GetBoolean(Hook));
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("akka {}", true)]
    [InlineData(Hook + " = off", false)]
    public async Task A_process_that_exits_without_stopping_its_host_stops_Akka_in_order(string hocon, bool stops)
    {
        await using var program = new ChildProcess("dotnet", [typeof(ExitingHost).Assembly.Location, hocon]);

        Assert.Equal(0, await program.ExitAsync());
        Assert.Equal(stops, program.Output.Contains(ExitingHost.Stopped));
    }

    [Theory]
    [InlineData(8_000, 8)]
    [InlineData(Timeout.Infinite, 30)]
    [InlineData(3e9, 30)]
    public async Task Calls_work_while_a_host_stops_by_itself_until_its_timeout_has_passed(double timeout, int seconds)
    {
        await using var node = await Node.StartAsync(
            (akka, _) => akka.WithCircuitBreakers().WithVirtualTime(),
            services: all => all.Configure<HostOptions>(host => host.ShutdownTimeout = Ms(timeout)));
        var (time, shutdown) = (VirtualCircuits.Of(node.System), CoordinatedShutdown.Get(node.System));
        var mayEnd = new TaskCompletionSource<Akka.Done>();
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "test", () => mayEnd.Task);

        node.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        time.Pass(Seconds(seconds - 0.1));
        Assert.Null(shutdown.ShutdownReason);
        await node.Circuits.ExecuteAsync("store", _ => Task.CompletedTask);
        time.Pass(Seconds(0.2));
        mayEnd.SetResult(Akka.Done.Instance);

        await node.System.WhenTerminated.WaitAsync(Await.Limit);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task A_program_that_sets_the_hook_itself_gets_no_deadline(string value)
    {
        await using var node = await Node.StartAsync((akka, _) =>
            akka.AddHocon($"{Hook} = {value}", HoconAddMode.Append).WithCircuitBreakers().WithVirtualTime());

        node.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        VirtualCircuits.Of(node.System).Pass(Seconds(40));

        Assert.Null(CoordinatedShutdown.Get(node.System).ShutdownReason);
    }

    [UnixFact]
    [Trait("Category", "Long")]
    public async Task A_signal_stops_Akka_after_half_of_the_timeout_even_while_an_earlier_callback_waits()
    {
        await using var program = new ChildProcess("dotnet", [typeof(StartingHost).Assembly.Location, "starting"]);
        await program.SaysAsync(StartingHost.Waits);

        program.Terminate();

        await program.SaysAsync("stopping for 00:00:01, half of its ShutdownTimeout");
        await program.SaysAsync(StartingHost.Stopped);
    }

    [UnixFact]
    [Trait("Category", "Long")]
    public async Task A_host_that_goes_on_serving_after_a_signal_keeps_its_actor_system_until_it_stops()
    {
        await using var program = new ChildProcess("dotnet", [typeof(DrainingHost).Assembly.Location, "draining"]);
        await program.SaysAsync(DrainingHost.Serves);

        program.Terminate();

        Assert.Equal(0, await program.ExitAsync());
        Assert.Equal([DrainingHost.Serves, "draining: running", "stopping: stopped"], program.Output.Take(3));
    }
}
