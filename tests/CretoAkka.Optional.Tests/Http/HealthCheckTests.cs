using System.Collections.Concurrent;
using System.Net;
using CretoAkka.Core.Circuits;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Http.Tests;

public sealed class HealthCheckTests : HttpTest
{
    private readonly ConcurrentDictionary<string, string> _headers = [];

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

    [Theory]
    [InlineData("/status/503", "status 503")]
    [InlineData("/abort", "HttpRequestException")]
    public async Task The_warning_about_a_circuit_that_checks_have_opened_says_why_the_last_one_failed(
        string path, string why)
    {
        using var client = Client(new() { HealthCheckPath = path, Peers = { Server.Address } });

        await CheckAsync(times: 2);

        Assert.Contains(why, await WarningAsync("-> Open"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_warning_names_the_setting_if_the_last_check_took_too_long()
    {
        Server.Hangs = true;
        using var client = Client(new() { HealthCheckPath = "/health", Peers = { Server.Address } });

        Pass(0.75);

        Assert.Contains("min-timeout", await WarningAsync("-> Open"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_warning_also_shows_the_exception_of_a_check_of_the_application()
    {
        Circuits.SetHealthCheck(Server.Peer, _ => throw new InvalidOperationException("no database"));

        await CheckAsync(times: 2);

        Assert.Contains("no database", await WarningAsync("-> Open"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_fails_if_the_peer_has_no_stream_for_it()
    {
        var peer = new FuncHandler((_, _) =>
            throw new HttpRequestException(
                HttpRequestError.HttpProtocolError, "calm", new HttpProtocolException(0xb, "calm", null)));
        using var handler =
            new PeerCircuitHandler(Circuits, new() { HealthCheckPath = "/health", Peers = { Server.Address } })
            {
                InnerHandler = peer
            };

        await CheckAsync(times: 2);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_check_that_gets_a_4xx_passes_with_one_warning()
    {
        using var client = Client(new() { HealthCheckPath = "/missing", Peers = { Server.Address } });

        await CheckAsync(times: 3);

        Assert.Equal(3, Stats.Successes);
        Assert.Contains("404", await WarningAsync(Server.Peer.Value), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("outer handler")]
    [InlineData("inner handler")]
    [InlineData("cancelling handler")]
    [InlineData("connect callback")]
    [InlineData("IsFailure")]
    public async Task A_check_that_cannot_work_counts_for_nothing_and_causes_one_warning(string thrower)
    {
        var services = new ServiceCollection().AddSingleton(System);
        var sockets = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = thrower == "connect callback" ? (_, _) => throw Broken() : null
        };
        services.AddHttpClient("peers").ConfigurePrimaryHttpMessageHandler(() => sockets)
            .AddHttpMessageHandler(
                () => new FuncHandler((_, send) => thrower == "outer handler" ? throw Broken() : send()))
            .AddPeerCircuitHandler(options =>
            {
                ListServer(options);
                options.IsFailure = _ => throw Broken();
            })
            .AddHttpMessageHandler(
                () => new FuncHandler((_, send) => thrower == "inner handler" ? throw Broken() : send()))
            .AddHttpMessageHandler(() => new FuncHandler((_, send) =>
                thrower == "cancelling handler" ? throw new OperationCanceledException(Broken().Message) : send()));
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await CheckAsync(times: 3);

        Assert.Equal((CircuitState.Closed, 3), (Stats.State, Stats.Neutral));
        Assert.Contains("cannot work", await WarningAsync(Server.Peer.Value), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public async Task Calls_close_a_circuit_that_checks_have_opened_once_the_checks_say_nothing_any_more(int timeout)
    {
        var isBroken = false;
        var inner = new FuncHandler((request, send) =>
            Volatile.Read(ref isBroken) && request.RequestUri!.AbsolutePath != "/health" ? throw Broken() : send())
        {
            InnerHandler = new SocketsHttpHandler { UseProxy = false },
        };
        var options = new PeerCircuitHandlerOptions
        {
            HealthCheckPath = "/status/503",
            Peers = { Server.Address },
            TimeoutOf = _ => TimeSpan.FromSeconds(timeout)
        };
        using var client = new HttpClient(new PeerCircuitHandler(Circuits, options) { InnerHandler = inner });
        await CheckAsync(times: 2);

        Volatile.Write(ref isBroken, true);
        Pass(31);

        Assert.Equal(CircuitState.HalfOpen, Stats.State);
        for (var i = 0; i < 3; i++)
            await client.GetAsync(Server.At("/health"));
        Assert.Equal((CircuitState.Closed, 1), (Stats.State, Stats.Trips));
    }

    [Fact]
    public async Task Outer_handlers_see_status_200_while_the_circuit_gets_the_real_result()
    {
        var seen = new ConcurrentQueue<HttpStatusCode>();
        var outer = new FuncHandler(async (_, send) =>
        {
            var response = await send();
            seen.Enqueue(response.StatusCode);
            return response;
        });
        await using var services = Services(
            options => ListServer(options, "/abort"),
            more => more.AddHttpClient("peers").AddHttpMessageHandler(() => outer));
        services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await CheckAsync(times: 2);

        Assert.Equal(CircuitState.Open, Stats.State);
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], seen);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_check_has_the_Host_of_the_last_request_and_its_address_before_a_redirect(bool isSynchronous)
    {
        await using var leader = await Server.StartAsync();
        using var client = Client(new() { HealthCheckPath = "/health" });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/redirect?to={leader.At("/status/200")}")
        {
            Headers = { Host = "node-2.test" }
        };
        using var response = isSynchronous ? client.Send(request) : await client.SendAsync(request);

        await CheckAsync();

        Assert.Equal((1, 0, "node-2.test"), (Server.Count("/health"), leader.Count("/health"), _headers["Host"]));
    }

    [Fact]
    public async Task With_the_handler_in_the_defaults_a_check_uses_the_client_that_called_the_peer()
    {
        var services = new ServiceCollection().AddSingleton(System);
        services.ConfigureHttpClientDefaults(
            all => all.AddPeerCircuitHandler(options => options.HealthCheckPath = "/health"));
        services.AddHttpClient("peers", client => client.DefaultRequestHeaders.Add("Key", "secret"))
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { UseProxy = false });
        await using var provider = services.BuildServiceProvider();
        await provider.GetRequiredService<IHttpClientFactory>()
            .CreateClient("peers")
            .GetAsync(Server.At("/status/200"));
        _headers.Clear();

        await CheckAsync();

        Assert.Equal("secret", _headers["Key"]);
    }

    [Fact]
    public async Task A_check_goes_to_its_own_peer_although_an_outer_handler_chooses_the_address()
    {
        await using var other = await Server.StartAsync();
        var addresses = new Queue<Uri>([Server.Address, other.Address]);
        var balancer = new FuncHandler((request, send) =>
        {
            request.RequestUri = new(addresses.Dequeue(), request.RequestUri!.PathAndQuery);
            return send();
        });
        await using var services = Services(
            options => options.HealthCheckPath = "/health",
            more => more.AddHttpClient("peers").AddHttpMessageHandler(() => balancer));
        await services.GetRequiredService<IHttpClientFactory>()
            .CreateClient("peers")
            .GetAsync(Server.At("/status/200"));

        await CheckAsync();

        Assert.Equal((1, 0), (Server.Count("/health"), other.Count("/health")));
    }

    [Fact]
    public async Task An_outer_handler_sees_a_401_and_the_check_that_it_repeats_counts()
    {
        var renew = new FuncHandler(async (request, send) =>
        {
            var response = await send();
            request.RequestUri = Server.At("/health"); // Stands for the new token.
            return response.StatusCode == HttpStatusCode.Unauthorized ? await send() : response;
        });
        await using var services = Services(
            options =>
            {
                ListServer(options, "/status/401");
                options.IsFailure = response => !response.IsSuccessStatusCode;
            },
            more => more.AddHttpClient("peers").AddHttpMessageHandler(() => renew));
        services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await CheckAsync();

        Assert.Equal((1, 0), (Stats.Successes, Stats.Failures));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_check_that_times_out_after_a_401_fails_only_if_it_waits_for_the_peer(
        bool isRepeated, int failures)
    {
        var (challenged, renewed) = (new TaskCompletionSource(), new TaskCompletionSource());
        var renew = new FuncHandler(async (_, send) =>
        {
            await send();
            Server.Hangs = true;
            challenged.TrySetResult();
            await (isRepeated ? Task.CompletedTask : renewed.Task);
            return await send();
        });
        await using var services = Services(
            options => ListServer(options, "/status/401"),
            more => more.AddHttpClient("peers").AddHttpMessageHandler(() => renew));
        services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");
        Pass(0.25);
        await challenged.Task;
        await Server.ReceivesAsync("/status/401", isRepeated ? 2 : 1);

        Pass(0.22);

        await Await.ThatAsync(() => Outcomes > 0, "the check ends");
        Assert.Equal((0, failures), (Stats.Successes, Stats.Failures));
    }

    [Fact]
    public async Task The_timeout_of_the_client_does_not_limit_a_check()
    {
        await using var services = Services(
            options => ListServer(options),
            more => more.AddHttpClient("peers", client => client.Timeout = TimeSpan.FromTicks(1)));
        services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await CheckAsync();

        Assert.Equal(1, Stats.Successes);
    }

    [Fact]
    public async Task A_check_that_is_redirected_to_a_dead_host_counts_for_nothing()
    {
        using var dead = new DeadPort();
        using var client =
            Client(new() { HealthCheckPath = $"/redirect?to={dead.Address}", Peers = { Server.Address } });

        await CheckAsync();

        Assert.Equal(1, Stats.Neutral);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Without_a_quorum_any_response_passes_a_check(bool isOtherCutOff, int failures)
    {
        // Of four members, this node needs two others.
        Circuits.SetMembership(1, [Circuits.Self, Server.Peer, "b", "c"]);
        if (isOtherCutOff)
            Array.ForEach(["b", "c"], peer => Circuits.ForceOpen(peer, overrideBudget: true));
        using var client = Client(new() { HealthCheckPath = "/status/503", Peers = { Server.Address } });

        await CheckAsync();

        Assert.Equal((failures, 1 - failures), (Stats.Failures, Stats.Successes));
    }

    [Fact]
    public async Task Any_response_passes_a_check_while_more_members_are_cut_off_than_the_protocol_tolerates()
    {
        // Three members tolerate no Byzantine peer, but two of them are a quorum.
        Circuits.SetMembership(1, [Circuits.Self, Server.Peer, "b"]);
        Circuits.ForceOpen("b", overrideBudget: true);
        using var client = Client(new() { HealthCheckPath = "/status/503", Peers = { Server.Address } });

        await CheckAsync();

        Assert.Equal((0, 1), (Stats.Failures, Stats.Successes));
    }

    [Theory]
    [InlineData("/abort", CircuitState.Closed)]
    [InlineData("/status/503", CircuitState.Open)]
    [InlineData("/refused", CircuitState.Open)]
    public async Task A_first_request_silences_checks_without_an_answer_but_not_a_503_or_a_refused_connection(
        string path, CircuitState state)
    {
        await using var peer = await StartServerAsync();
        using var client = Client(new() { HealthCheckPath = path, PeerOf = _ => Server.Peer });
        using var response =
            client.Send(new(HttpMethod.Get, peer.At("/health")) { Headers = { ConnectionClose = true } });
        if (path == "/refused")
            await peer.DisposeAsync();

        await CheckAsync(times: 2);

        Assert.Equal(state, Stats.State);
    }

    [Theory]
    [InlineData("/abort", 1)]
    [InlineData("/status/503", 1)]
    [InlineData("/status/500", 0)]
    public async Task Without_checks_only_requests_that_found_no_server_earn_an_early_probe(string path, int probes)
    {
        using var client = Client();
        for (var i = 0; i < 2; i++)
            await Task.WhenAny(client.GetAsync(path));

        Pass(0.25);
        await Task.WhenAny(client.GetAsync("/health"));

        Assert.Equal((1, probes), (Stats.Trips, Server.Count("/health")));
    }

    [Fact]
    public async Task The_factory_logs_requests_but_no_checks()
    {
        using var log = new Lines();
        await using var services =
            Services(options => ListServer(options), more => more.AddLogging(all => all.AddProvider(log)));
        var client = services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");

        await CheckAsync();
        Assert.Equal((1, 0), (Server.Count("/health"), log.All.Count));

        await client.GetAsync(Server.At("/status/200"));
        Assert.Equal(4, log.All.Count);
    }

    [Fact]
    public async Task A_listed_peer_that_was_removed_stays_removed_when_the_factory_builds_another_handler()
    {
        var services = new ServiceCollection()
            .AddSingleton(System)
            .ConfigureHttpClientDefaults(all => all.AddPeerCircuitHandler(o => ListServer(o)));
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IHttpClientFactory>().CreateClient("first");
        Assert.True(Circuits.RemovePeer(Server.Peer));

        provider.GetRequiredService<IHttpClientFactory>().CreateClient("second");

        Assert.Null(Circuits.FindPeer(Server.Peer));
    }

    private protected override Task<Server> StartServerAsync() => Server.StartAsync(app =>
    {
        app.Use((context, next) =>
        {
            foreach (var (name, value) in context.Request.Headers)
                _headers[name] = value.ToString();
            return next(context);
        });
        app.MapGet("/abort", (HttpContext context) => context.Abort());
        app.MapGet("/redirect", (string to) => Results.Redirect(to));
    });

    private static InvalidOperationException Broken() => new("This cannot work.");

    private void ListServer(PeerCircuitHandlerOptions options, string path = "/health")
    {
        options.HealthCheckPath = path;
        options.Peers.Add(Server.Address);
    }

    private async Task<string> WarningAsync(string words)
    {
        await Await.ThatAsync(() => Warnings.Any(Matches), $"a warning contains '{words}'");
        return Assert.Single(Warnings, Matches);

        bool Matches(string warning) => warning.Contains(words, StringComparison.Ordinal);
    }

    private bool PassAndSee(CircuitState state)
    {
        Pass(0.05);
        return Stats.State == state;
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            All.Enqueue(formatter(state, exception));

        public void Dispose() => All.Clear();
    }
}
