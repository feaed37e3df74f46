using Akka.Actor;
using CretoAkka.Core.Circuits;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Http.Tests;

/// <summary>Peer hints, and clients from <c>IHttpClientFactory</c>.</summary>
public sealed class HostTests : HttpTest
{
    [Fact]
    public async Task A_client_from_the_factory_passes_the_circuits_of_the_hosts_actor_system()
    {
        await using var services = Services(_ => { });

        await services.GetRequiredService<IHttpClientFactory>()
            .CreateClient("peers")
            .GetAsync(Server.At("/status/503"));

        Assert.Equal(1, Stats.Failures);
    }

    [Fact]
    public async Task With_the_handler_in_the_defaults_too_a_request_counts_once_and_the_clients_options_win()
    {
        await using var services = Services(
            options => options.IsFailure = _ => true,
            more => more.ConfigureHttpClientDefaults(all => all.AddPeerCircuitHandler()));

        await services.GetRequiredService<IHttpClientFactory>().CreateClient("peers").GetAsync(Server.At("/health"));

        Assert.Equal((1, 0), (Stats.Failures, Stats.Successes));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_dead_host_that_a_later_handler_calls_counts_only_if_it_stands_for_the_peer(
        bool isPeer, int failures)
    {
        using var dead = new DeadPort();
        var services = new ServiceCollection()
            .AddSingleton(System)
            .ConfigureHttpClientDefaults(all => all.AddPeerCircuitHandler());
        services.AddHttpClient("peers")
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { UseProxy = false })
            .AddHttpMessageHandler(() => new CallsElsewhere(dead.Address, isPeer));
        await using var provider = services.BuildServiceProvider();
        var client = provider.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.Address));

        Assert.Equal((failures, 1 - failures), (Stats.Failures, Stats.Neutral));
    }

    [Fact]
    public async Task Requests_pass_while_the_actor_system_stops_and_afterwards()
    {
        var answer = new TaskCompletionSource<string>();
        await using var slow = await Server.StartAsync(app => app.MapGet("/", () => answer.Task));
        await using var services = Services(_ => { });
        using var client = Client();
        var running = client.GetStringAsync(slow.Address);
        await slow.ReceivesAsync("/");

        await System.Terminate();
        await Await.ThatAsync(() => HasTerminated, "the circuits have ended");
        answer.SetResult("answer");

        Assert.Equal("answer", await running);
        Assert.Equal("answer", await client.GetStringAsync(slow.Address));
        Assert.Equal(
            "answer",
            await services.GetRequiredService<IHttpClientFactory>()
                .CreateClient("peers")
                .GetStringAsync(slow.Address));
    }

    [Fact]
    public async Task The_first_request_to_a_peer_passes_while_the_last_actors_stop()
    {
        using var release = new ManualResetEventSlim();
        System.ActorOf(Props.Create(() => new SlowToStop(release)));
        var supervisorEnded = Circuits.Supervisor.WatchAsync();
        Virtual.Settle();
        var terminated = System.Terminate();
        try
        {
            await supervisorEnded;
            using var client = Client(new() { HealthCheckPath = "/health", Peers = { Server.Address } });

            Assert.True((await client.GetAsync("/status/200")).IsSuccessStatusCode);
        }
        finally
        {
            release.Set();
            await terminated;
        }
    }

    [Fact]
    public async Task The_first_request_of_a_host_passes_after_its_actor_system_has_stopped()
    {
        var stopped = ActorSystem.Create("stopped", "akka.loglevel = OFF");
        await stopped.Terminate();
        await using var services = Services(_ => { }, more => more.AddSingleton(stopped));

        await services.GetRequiredService<IHttpClientFactory>().CreateClient("peers").GetAsync(Server.At("/health"));

        Assert.Equal(1, Server.Count("/health"));
    }

    [Fact]
    public async Task A_request_from_a_peer_makes_its_open_circuit_half_open_and_is_no_success()
    {
        await using var receiver = await Server.StartAsync(app => app.UsePeerHints(), s => s.AddSingleton(Circuits));
        Virtual.Bring(Circuits.Self, CircuitState.Open); // Sender and receiver share these circuits.
        Pass(1);
        Circuits.AddPeer(receiver.Peer);
        using var client = Client();

        await client.GetAsync(receiver.At("/health"));

        var stats = Circuits.GetStats(Circuits.Self);
        Assert.Equal((CircuitState.HalfOpen, 0), (stats.State, stats.Successes));
    }

    [Theory]
    [InlineData("stranger", 1)]
    [InlineData("%", 1)]
    [InlineData("", 1)]
    [InlineData("x", 300)]
    public async Task A_request_under_an_unknown_or_invalid_name_is_answered_and_adds_no_peer(string name, int times)
    {
        await using var receiver = await Server.StartAsync(app => app.UsePeerHints(), s => s.AddSingleton(Circuits));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        client.DefaultRequestHeaders.TryAddWithoutValidation(
            "Creto-Peer", string.Concat(Enumerable.Repeat(name, times)));

        Assert.True((await client.GetAsync(receiver.At("/health"))).IsSuccessStatusCode);

        Assert.Empty(Circuits.GetPeers());
    }

    [Fact]
    public async Task A_function_can_name_the_peer_of_an_incoming_request()
    {
        await using var receiver = await Server.StartAsync(
            app => app.UsePeerHints(context => context.Request.Query["from"]), s => s.AddSingleton(Circuits));
        Virtual.Bring("b", CircuitState.Open);
        Pass(1);
        using var client = Client();

        await client.GetAsync(receiver.At("/health?from=b"));

        Assert.Equal(CircuitState.HalfOpen, Circuits.GetState("b"));
    }

    [Fact]
    public async Task A_host_without_circuits_says_what_to_register()
    {
        await using var services = new ServiceCollection().BuildServiceProvider();

        var error = Assert.Throws<InvalidOperationException>(() => new ApplicationBuilder(services).UsePeerHints());

        Assert.Contains("Register an ActorSystem", error.Message, StringComparison.Ordinal);
    }

    private bool HasTerminated =>
        Circuits.ExecuteAsync("b", _ => ValueTask.FromResult(0)).AsTask().IsCompletedSuccessfully is false;

    private sealed class SlowToStop(ManualResetEventSlim release) : ReceiveActor
    {
        protected override void PostStop() => release.Wait();
    }

    // Asks a token server, or resolves the peer's address as Microsoft's service discovery does.
    private sealed class CallsElsewhere(Uri address, bool isPeer) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            using var own = new HttpRequestMessage();
            var (sent, original) = (isPeer ? request : own, request.RequestUri);
            sent.RequestUri = address;
            try
            {
                return await base.SendAsync(sent, cancellationToken);
            }
            finally
            {
                request.RequestUri = original;
            }
        }
    }
}
