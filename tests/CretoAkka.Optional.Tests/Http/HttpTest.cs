using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Http.Tests;

/// <summary>Circuits in virtual time, and a real server. No timeout passes unless the test moves the clock.</summary>
public abstract class HttpTest : IAsyncLifetime
{
    private const string Hocon = """
        akka { loglevel = WARNING, loggers = [] }
        creto.node = "node ü/1"
        creto.session { keep-alive = 250ms, probe-interval = 250ms, min-timeout = 200ms }
        creto.circuit-breaker {
          failure-threshold = 2
          max-peers = 3
          request-timeout = 2s
          adaptive-timeout.base-timeout = 2s
        }
        """;

    private readonly RecordingRef _warnings;

    protected HttpTest(string hocon = "")
    {
        System = ActorSystem.Create("test", VirtualCircuits.Setup(hocon: $"{Hocon}\n{hocon}"));
        _warnings = new(System);
        System.EventStream.Subscribe(_warnings, typeof(Warning));
        Virtual = VirtualCircuits.Of(System);
    }

    protected ActorSystem System { get; }

    protected VirtualCircuits Virtual { get; }

    protected PeerCircuits Circuits => Virtual.Circuits;

    protected CircuitStats Stats => Circuits.GetStats(Server.Peer);

    protected long Outcomes => Stats.Successes + Stats.Failures + Stats.Neutral;

    protected IEnumerable<string> Warnings =>
        _warnings.Messages.OfType<Warning>().Select(warning => $"{warning.Message}");

    private protected Server Server { get; private set; } = null!;

    public async Task InitializeAsync() => Server = await StartServerAsync();

    public async Task DisposeAsync()
    {
        await Server.DisposeAsync();
        await System.Terminate();
    }

    private protected virtual Task<Server> StartServerAsync() => Server.StartAsync();

    protected void Pass(double seconds) => Virtual.Pass(TimeSpan.FromSeconds(seconds));

    // Runs health checks of a closed circuit. The clock stands still during a check, so none times out.
    protected async Task CheckAsync(int times = 1)
    {
        for (var i = 0; i < times; i++)
        {
            var before = Outcomes;
            Pass(0.25);
            await Await.ThatAsync(() => Outcomes > before, "the check ends");
        }
    }

    protected PeerCircuitHandler Handler(PeerCircuitHandlerOptions? options = null) =>
        new(Circuits, options) { InnerHandler = new SocketsHttpHandler { UseProxy = false } };

    protected HttpClient Client(PeerCircuitHandlerOptions? options = null) =>
        new(Handler(options)) { BaseAddress = Server.Address };

    /// <summary>Returns the services of a host whose client "peers" has the handler.</summary>
    protected ServiceProvider Services(
        Action<PeerCircuitHandlerOptions> configure, Action<IServiceCollection>? more = null)
    {
        var services = new ServiceCollection().AddSingleton(System);
        more?.Invoke(services);
        services.AddHttpClient("peers")
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { UseProxy = false })
            .AddPeerCircuitHandler(configure);
        return services.BuildServiceProvider();
    }
}
