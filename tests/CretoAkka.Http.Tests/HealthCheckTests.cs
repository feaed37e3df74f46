using CretoAkka.Core.Circuits;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Http.Tests;

public sealed class HealthCheckTests : HttpTest
{
    [Fact]
    public async Task A_listed_peer_that_hangs_is_cut_off_without_a_request_and_closed_when_it_answers_a_check()
    {
        await using var services = Services(options =>
        {
            options.HealthCheckPath = "/health";
            options.Peers.Add(Server.Address);
        });
        Server.Hangs = true;
        services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        Pass(0.75);
        Assert.Equal((CircuitState.Open, 2, 0), (Stats.State, Stats.Timeouts, Stats.Rejected));

        Server.Hangs = false;
        await Await.ThatAsync(() => PassAndSee(CircuitState.Closed), "checks close the circuit");
    }

    [Fact]
    public async Task A_peer_is_checked_from_its_first_request_until_the_handler_is_disposed()
    {
        using (var client = Client(new() { HealthCheckPath = "/health" }))
        {
            await client.GetAsync("/status/200");
            Pass(0.25);
            await Await.ThatAsync(() => Stats.Successes == 2, "the check succeeds");
        }

        Pass(2);

        Assert.Equal((1, 2, 0), (Server.Count("/health"), Stats.Successes, Stats.Failures));
    }

    [Fact]
    public async Task A_newer_handler_takes_over_the_checks_of_the_listed_peers()
    {
        var options = new PeerCircuitHandlerOptions { HealthCheckPath = "/health", Peers = { Server.Address } };
        var older = Handler(options);
        using var newer = Handler(options);

        older.Dispose();
        Pass(0.25);

        await Await.ThatAsync(() => Stats.Successes == 1, "the check succeeds");
    }

    [Fact]
    public async Task A_check_of_the_application_is_not_replaced()
    {
        var checks = 0;
        Circuits.SetHealthCheck(Server.Peer, _ => Task.FromResult(Interlocked.Increment(ref checks) > 0));
        using var client = Client(new() { HealthCheckPath = "/health", Peers = { Server.Address } });

        await client.GetAsync("/status/200");
        Pass(0.25);

        Assert.Equal((1, 0), (checks, Server.Count("/health")));
    }

    private bool PassAndSee(CircuitState state)
    {
        Pass(0.05);
        return Stats.State == state;
    }
}
