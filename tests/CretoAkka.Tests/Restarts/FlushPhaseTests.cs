using Akka.Actor;
using Akka.Hosting;
using CretoAkka.Configuration;
using CretoAkka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Tests.Restarts;

[Trait("Rule", "orderly-stop")]
public sealed class FlushPhaseTests
{
    private const string Longest = """
        akka { loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off }
        creto.session.flush-timeout = 1d
        """;

    public static TheoryData<string> Ways => ["bare", "reference", "host", "shutdown first"];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task The_longest_flush_timeout_fits_into_its_phase(string way) =>
        Assert.True(await PhaseTimeoutAsync(way, Longest) > TimeSpan.FromDays(1));

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_timeout_that_is_written_for_the_phase_wins(string way) => Assert.Equal(
        Seconds(10),
        await PhaseTimeoutAsync(way, $"{Longest}\n{AkkaDefaults.Phases}.{AkkaDefaults.FlushPhase}.timeout = 10s"));

    private static async Task<TimeSpan> PhaseTimeoutAsync(string way, string hocon)
    {
        using var host = new HostBuilder().ConfigureServices(services =>
            services.AddAkka("a", akka => akka.AddHocon(hocon, HoconAddMode.Prepend).WithCircuitBreakers())).Build();
        var system = way switch
        {
            "host" => host.Services.GetRequiredService<ActorSystem>(),
            "reference" => ActorSystem.Create("a", CretoConfiguration.Reference.WithText(hocon, "test").ToConfig()),
            _ => ActorSystem.Create("a", hocon),
        };
        if (way == "shutdown first") // Akka.Cluster does this.
            CoordinatedShutdown.Get(system);
        PeerCircuits.Get(system);
        var timeout = CoordinatedShutdown.Get(system).Timeout(AkkaDefaults.FlushPhase);
        await system.Terminate();
        return timeout;
    }
}
