using Akka.Actor;
using Akka.Pattern;
using CretoAkka.Configuration;
using CretoAkka.Http;
using Polly;
using Polly.CircuitBreaker;

namespace CretoAkka.Benchmarks.Cascades;

/// <summary>Calls an HTTP server through a breaker. All breakers get our default timeout and open period.</summary>
internal static class Dependency
{
    private static readonly PeerSettings Defaults = CretoSettings.Reference.Default;

    public static TimeSpan Timeout => Defaults.AdaptiveTimeout!.BaseTimeout;

    public static TimeSpan OpenPeriod => Defaults.Circuit.OpenTimeout;

    public static bool IsRefusal(Exception error) =>
        error is OpenCircuitException or BrokenCircuitException or { InnerException: CircuitOpenException };

    public static Func<Task> Connect(Uri address, Breaker breaker, ActorSystem system)
    {
        var sockets = new SocketsHttpHandler { UseProxy = false };
        var http = new HttpClient(breaker == Breaker.CretoAkka
            ? new PeerCircuitHandler(PeerCircuits.Get(system)) { InnerHandler = sockets }
            : sockets);
        switch (breaker)
        {
            case Breaker.Akka:
                var akka = new CircuitBreaker(system.Scheduler, Defaults.Circuit.FailureThreshold, Timeout, OpenPeriod);
                return () => akka.WithCircuitBreaker(token => http.GetStringAsync(address, token));
            case Breaker.Polly:
                var polly = new ResiliencePipelineBuilder()
                    .AddCircuitBreaker(new() { BreakDuration = OpenPeriod }).AddTimeout(Timeout).Build();
                return () => polly.ExecuteAsync(async token => await http.GetStringAsync(address, token)).AsTask();
            case Breaker.None:
                http.Timeout = Timeout;
                break;
        }
        return () => http.GetStringAsync(address);
    }
}
