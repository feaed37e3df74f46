using Akka.Actor;
using Akka.Hosting;
using CretoAkka.Grpc;
using CretoAkka.Grpc.Tests;
using CretoAkka.Hosting;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace CretoAkka.Http.Tests;

/// <summary>Clients that a host needs before it has an actor system. Every request gets status 503.</summary>
public sealed class EarlyClientTests
{
    private static readonly Uri Address = new("http://127.0.0.1:1/");

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(new());

    public EarlyClientTests() => _builder.Services
        .ConfigureHttpClientDefaults(all => all.RemoveAllLoggers().ConfigurePrimaryHttpMessageHandler(
            () => new FuncHandler((_, _) => Task.FromResult(
                new HttpResponseMessage(System.Net.HttpStatusCode.ServiceUnavailable) { Version = new(2, 0) }))))
        .AddHttpClient("early").AddPeerCircuitHandler(options => options.PeerOf = _ => "service");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_that_the_actor_system_needs_passes_and_its_client_is_protected_later(bool isGrpc)
    {
        Func<Task> send = null!;
        _builder.Services.AddGrpcClient<Echo.EchoClient>(client => client.Address = Address)
            .AddPeerCircuitInterceptor("service");
        _builder.Services.AddAkka("node", (akka, services) =>
        {
            send = isGrpc ? GrpcOf(services) : HttpOf(services);
            Task.Run(send).Wait();
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers()).WithCircuitBreakers();
        });
        using var host = _builder.Build();

        await Task.Run(() => host.StartAsync()).WaitAsync(Await.Limit);
        await send();

        Assert.Equal(1, Failures(host));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task The_first_request_of_a_hosted_service_is_protected_once_Akka_has_started(
        bool isGrpc, bool hasService)
    {
        _builder.Services.AddGrpcClient<Echo.EchoClient>(client => client.Address = Address)
            .AddPeerCircuitInterceptor("service");
        _builder.Services.AddAkka(
            "node", akka => akka.ConfigureLoggers(all => all.ClearLoggers()).WithCircuitBreakers());
        if (hasService)
            _builder.Services.AddPeerCircuits();
        _builder.Services.AddHostedService(services => new AtStart(isGrpc ? GrpcOf(services) : HttpOf(services)));
        using var host = _builder.Build();

        await host.StartAsync();

        Assert.Equal(1, Failures(host));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData("clients")]
    public async Task A_host_that_never_starts_uses_its_circuits_once_they_exist(string instance)
    {
        _builder.Services.AddAkka("node", akka => akka.ConfigureLoggers(all => all.ClearLoggers())
            .WithCircuitBreakers("clients"));
        if (instance != "")
            _builder.Services.AddSingleton(all => PeerCircuits.Get(all.GetRequiredService<ActorSystem>(), instance));
        using var host = _builder.Build();
        var unnamed = CircuitsOf(host);
        var circuits = host.Services.GetService<PeerCircuits>() ?? unnamed;

        await Await.ThatAsync(
            async () =>
            {
                await HttpOf(host.Services)();
                return circuits.FindPeer("service") is not null;
            },
            "a request is protected",
            Await.Limit);

        Assert.Equal(instance == "", unnamed.FindPeer("service") is not null);
    }

    [Fact]
    public async Task A_logger_may_create_a_client_whose_listed_peers_are_added_when_the_host_starts()
    {
        _builder.Services.AddHttpClient("logs").AddPeerCircuitHandler(options =>
        {
            options.HealthCheckPath = "/health";
            options.Peers.Add(Address);
        });
        _builder.Services.AddSingleton<ILoggerProvider, HttpLogger>();
        _builder.Services.AddAkka(
            "node", akka => akka.ConfigureLoggers(all => all.ClearLoggers().AddLoggerFactory()).WithCircuitBreakers());
        using var host = _builder.Build();

        await host.StartAsync();

        Assert.NotNull(CircuitsOf(host).FindPeer(Address.Authority));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_actor_system_that_nothing_else_needs_is_found_whether_the_host_starts_or_not(bool starts)
    {
        _builder.Services.AddSingleton(services =>
        {
            Task.Run(HttpOf(services)).Wait();
            return ActorSystem.Create("node", "akka.loglevel = OFF");
        });
        using var host = _builder.Build();
        if (starts)
            await host.StartAsync();
        else
            await HttpOf(host.Services)();

        await Await.ThatAsync(() => IsProtectedAsync(host), "a request is protected", Await.Limit);
    }

    [Fact]
    public async Task A_hosted_service_may_create_an_actor_system_that_needs_a_request()
    {
        _builder.Services.AddSingleton(services =>
        {
            HttpOf(services)().Wait();
            return ActorSystem.Create("node", "akka.loglevel = OFF");
        });
        _builder.Services.AddHostedService(all => new AtStart(() => Task.Run(all.GetRequiredService<ActorSystem>)));
        using var host = _builder.Build();

        await host.StartAsync().WaitAsync(Await.Limit);

        Assert.True(await IsProtectedAsync(host));
    }

    [Fact]
    public async Task Every_request_after_the_start_is_protected_although_an_earlier_one_began_the_creation()
    {
        var creating = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _builder.Services.AddSingleton(_ =>
        {
            creating.SetResult();
            return ActorSystem.Create("node", "akka.loglevel = OFF");
        });
        _builder.Services.AddHostedService(all => new AtStart(() => Task.WhenAll(HttpOf(all)(), creating.Task)));
        using var host = _builder.Build();

        await host.StartAsync();

        Assert.True(await IsProtectedAsync(host));
    }

    [Fact]
    public async Task An_early_client_whose_options_throw_does_not_break_other_clients()
    {
        _builder.Services.AddSingleton(_ => ActorSystem.Create("node", "akka.loglevel = OFF"));
        _builder.Services.AddHttpClient("faulty").AddPeerCircuitHandler(options =>
        {
            (options.HealthCheckPath, options.PeerOf) = ("/health", _ => throw new KeyNotFoundException());
            options.Peers.Add(Address);
        });
        using var host = _builder.Build();
        using var faulty = host.Services.GetRequiredService<IHttpClientFactory>().CreateClient("faulty");

        await host.StartAsync();

        Assert.True(await IsProtectedAsync(host));
    }

    [Fact]
    public async Task A_request_does_not_create_the_actor_system_before_the_host_does()
    {
        var name = "early";
        _builder.Services.AddHostedService(services => new AtStart(async () =>
        {
            await HttpOf(services)();
            name = "late";
        }));
        _builder.Services.AddAkka("node", akka => akka.ConfigureLoggers(all => all.ClearLoggers()));
        var factory = _builder.Services.Last(service => service.ServiceType == typeof(ActorSystem));
        var createdWhen = "";
        _builder.Services.AddSingleton(services =>
        {
            createdWhen = name;
            return (ActorSystem)factory.ImplementationFactory!(services);
        });
        using var host = _builder.Build();

        await HttpOf(host.Services)();
        await host.StartAsync();

        Assert.Equal(("late", true), (createdWhen, await IsProtectedAsync(host)));
        await host.StopAsync();
    }

    private static async Task<bool> IsProtectedAsync(IHost host)
    {
        await HttpOf(host.Services)();
        return Failures(host) > 0;
    }

    private static PeerCircuits CircuitsOf(IHost host) =>
        PeerCircuits.Get(host.Services.GetRequiredService<ActorSystem>());

    private static long Failures(IHost host) => CircuitsOf(host).GetStats("service").Failures;

    private static Func<Task> HttpOf(IServiceProvider services)
    {
        var http = services.GetRequiredService<IHttpClientFactory>().CreateClient("early");
        return () => http.GetAsync(Address);
    }

    private static Func<Task> GrpcOf(IServiceProvider services)
    {
        var echo = services.GetRequiredService<Echo.EchoClient>();
        return () => Assert.ThrowsAsync<RpcException>(() => echo.OnceAsync(new()).ResponseAsync);
    }

    private sealed class AtStart(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class HttpLogger(IHttpClientFactory clients) : ILoggerProvider
    {
        private readonly HttpClient _http = clients.CreateClient("logs");

        public ILogger CreateLogger(string categoryName) => NullLogger.Instance;

        public void Dispose() => _http.Dispose();
    }
}
