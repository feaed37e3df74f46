using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cascades;

/// <summary>
/// A service that handles its requests on the thread pool, and calls one of two dependencies for each. The main
/// thread reads the requests from standard input, so they keep coming while the pool is starved.
/// </summary>
internal sealed class CascadeService(CascadePlan plan, ActorSystem system)
{
    public const string Command = "cascade-service";

    // With fewer threads, a short delay is enough for blocking callers to starve the pool, even without an outage.
    private const int MinThreads = 32;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    // How long the service runs under its full load before the outage.
    private static readonly TimeSpan FullLoad = TimeSpan.FromSeconds(20);

    private readonly List<Request> _healthy = [];
    private readonly List<Request> _failing = [];
    private int _maxThreads;

    /// <summary>Runs the service in this process, and prints its result.</summary>
    public static int Serve(string plan)
    {
        ThreadPool.SetMinThreads(MinThreads, MinThreads);
        var config = CretoConfiguration.Reference.WithText("akka { loglevel = OFF, stdout-loglevel = OFF }", Command);
        var system = ActorSystem.Create("service", config.ToConfig());
        var service = new CascadeService(JsonSerializer.Deserialize<CascadePlan>(plan)!, system);
        service.Run();
        Console.WriteLine(JsonSerializer.Serialize(service.Summarize()));
        return 0;
    }

    private void Run()
    {
        var healthy = Dependency.Connect(plan.Healthy, plan.Breaker, system);
        var failing = Dependency.Connect(plan.Failing, plan.Breaker, system);
        while (Console.ReadLine() is { } line)
        {
            var arrival = TimeSpan.Parse(line, CultureInfo.InvariantCulture);
            if (arrival >= plan.Outage.Start - FullLoad)
            {
                _healthy.Add(Accept(healthy, arrival));
                _failing.Add(Accept(failing, arrival));
            }
            else if (Outage.Now - arrival < Deadline / 10) // After a slow start, skip what has piled up.
                Task.WaitAll(healthy(), failing()); // Warm up synchronously, so JIT delays cause no backlog.
            if (arrival >= plan.Outage.Start)
                _maxThreads = Math.Max(_maxThreads, ThreadPool.ThreadCount);
        }
        _failing.RemoveAll(request => Outage.Now - request.Arrival < Deadline); // These may still be served.
        if (_healthy.Exists(request => request.Arrival < plan.Outage.Start - Deadline && !request.IsServed))
            throw new InvalidOperationException("Requests failed before the outage. Use a machine that is not busy.");
    }

    private Request Accept(Func<Task> call, TimeSpan arrival) => new(arrival, Task.Run(async () =>
    {
        try
        {
            if (plan.Callers == Callers.Blocking)
                Block(call());
            else
                await call();
            return new Response(Outage.Now, IsSuccess: true, IsRefusal: false);
        }
        catch (Exception e)
        {
            return new Response(Outage.Now, IsSuccess: false, Dependency.IsRefusal(e));
        }
    }));

    private static void Block(Task call) => call.GetAwaiter().GetResult();

    private CascadeResult Summarize() => new(
        plan.Outage.Fault,
        plan.Callers,
        plan.Breaker,
        _failing.Select(r => r.Response).Where(r => r is { IsRefusal: true }).Min(r => r?.At) - plan.Outage.Start,
        _maxThreads,
        _healthy.Where(r => plan.Outage.Contains(r.Arrival)).Average(r => r.IsServed ? 1 : 0),
        _healthy.Where(r => plan.Outage.Contains(r.Arrival)).Average(r => r.Response is { IsRefusal: true } ? 1 : 0),
        _failing[^1].IsServed ? (_failing.Last(r => !r.IsServed).Arrival - plan.Outage.End).Duration() : null);

    private sealed record Response(TimeSpan At, bool IsSuccess, bool IsRefusal);

    private sealed record Request(TimeSpan Arrival, Task<Response> Handling)
    {
        public Response? Response => Handling.IsCompleted ? Handling.Result : null;

        public bool IsServed => Response is { IsSuccess: true } response && response.At - Arrival <= Deadline;
    }
}

/// <summary>The results of one service in one run.</summary>
/// <param name="FirstRefusal">From the start of the outage to the first refused call.</param>
/// <param name="HealthyShare">The share of the healthy dependency's requests that were served in the outage.</param>
/// <param name="RefusedShare">The share of those requests that their own breaker refused.</param>
/// <param name="Recovery">From the end of the outage until the failed dependency's requests are all served.</param>
internal sealed record CascadeResult(
    Fault Fault, Callers Callers, Breaker Breaker, TimeSpan? FirstRefusal, int MaxThreads, double HealthyShare,
    double RefusedShare, TimeSpan? Recovery);
