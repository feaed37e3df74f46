using Akka.Actor;
using Akka.Pattern;
using CretoAkka.Configuration;
using CretoAkka.Http;
using Polly;
using Polly.CircuitBreaker;
using Polly.RateLimiting;

namespace CretoAkka.Benchmarks.Cascades;

/// <summary>Calls an HTTP server through a breaker. All breakers get our default timeout and open period.</summary>
internal static class Dependency
{
    private const int Limit = 16;

    private static readonly PeerSettings Defaults = CretoSettings.Reference.Default;

    public static TimeSpan Timeout => Defaults.AdaptiveTimeout!.BaseTimeout;

    public static TimeSpan OpenPeriod => Defaults.Circuit.OpenTimeout;

    public static bool IsRefusal(Exception error) => error
        is OpenCircuitException or BrokenCircuitException or RateLimiterRejectedException
        or { InnerException: CircuitOpenException };

    public static Func<Task> Connect(Uri address, Breaker breaker, ActorSystem system) => breaker switch
    {
        Breaker.Akka => ThroughAkka(address, system, OpenPeriod),
        Breaker.AkkaWithShortReset => ThroughAkka(address, system, TimeSpan.FromSeconds(1)),
        Breaker.Polly => ThroughPolly(address, new()),
        Breaker.PollyWithLimit => ThroughPolly(address, new ResiliencePipelineBuilder().AddConcurrencyLimiter(Limit)),
        Breaker.CretoAkka => ThroughCircuit(address, system, Defaults),
        Breaker.CretoAkkaWithoutEarlyProbes => ThroughCircuit(address, system, Defaults with { EarlyProbes = false }),
        Breaker.CretoAkkaWithLimit => ThroughCircuit(address, system, Defaults with { MaxConcurrentCalls = Limit }),
        _ => Get(address, new(Sockets()) { Timeout = Timeout }),
    };

    private static Func<Task> ThroughAkka(Uri address, ActorSystem system, TimeSpan reset)
    {
        var http = new HttpClient(Sockets());
        var akka = new CircuitBreaker(system.Scheduler, Defaults.Circuit.FailureThreshold, Timeout, reset);
        return () => akka.WithCircuitBreaker(token => http.GetStringAsync(address, token));
    }

    private static Func<Task> ThroughPolly(Uri address, ResiliencePipelineBuilder outer)
    {
        var http = new HttpClient(Sockets());
        var polly = outer.AddCircuitBreaker(new() { BreakDuration = OpenPeriod }).AddTimeout(Timeout).Build();
        return () => polly.ExecuteAsync(async token => await http.GetStringAsync(address, token)).AsTask();
    }

    private static Func<Task> ThroughCircuit(Uri address, ActorSystem system, PeerSettings settings)
    {
        var circuits = PeerCircuits.Get(system);
        circuits.UpdateSettings(settings);
        return Get(address, new(new PeerCircuitHandler(circuits) { InnerHandler = Sockets() }));
    }

    private static Func<Task> Get(Uri address, HttpClient http) => () => http.GetStringAsync(address);

    private static SocketsHttpHandler Sockets() => new() { UseProxy = false };
}
