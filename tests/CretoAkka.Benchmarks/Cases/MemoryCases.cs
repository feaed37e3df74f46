using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Configuration;
using CretoAkka.Gates;
using CretoAkka.Latency;
using CretoAkka.Metrics;
using CretoAkka.Prometheus;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Measures the memory of a peer with a closed circuit, including its actor, after 100 calls or 100 messages in each
/// direction.
/// </summary>
internal static class MemoryCases
{
    private const int Peers = 5_000;
    private const int FewerPeers = 1_000;
    private const int Samples = 100;
    private const int MaxPolls = 1_000;
    private const int SlowRounds = 9;

    // Sizes do not depend on the processor, so a row fails if it exceeds its recorded size by this factor.
    private const double Tolerance = 1.25;

    private static readonly Workload Target = Workload.Constant("3.2 KB, without an actor", 3.2 * 1_024);

    // The sixth core metric is the latency, which is always exported.
    private static readonly HashSet<string> CoreMetrics =
    [
        "circuit_breaker_state", "circuit_breaker_trips_total", "circuit_breaker_success_total",
        "circuit_breaker_failure_total", "circuit_breaker_rejected_total",
    ];

    private static readonly HashSet<string> None = [];
    private static readonly WeakReference PreviousSystem = new(null);
    private static readonly HashSet<string> EveryMetric = [.. PeerCatalogue.All.Select(metric => metric.Name)];

    public static IEnumerable<Comparison> All() =>
    [
        Row("memory/breaker", "a breaker without its actor", Peers, peers => Task.FromResult(PerBreaker(peers)), 0.9),
        Row("memory/peer", "a peer that only gets calls", Peers, peers => PerPeer(peers, None), 1.9),
        Row("memory/six-metrics", "with the six core metrics", Peers, peers => PerPeer(peers, CoreMetrics), 3.4),
        Row("memory/all-metrics", "with all metrics", Peers, peers => PerPeer(peers, EveryMetric), 9.8),
        Row("memory/session", "a peer with a session, without metrics", FewerPeers, PerSession, 6.6),
    ];

    /// <summary>Measures 1,000 peers with the default export, in which only some peers have all metrics.</summary>
    public static IEnumerable<Comparison> ByDefault() =>
    [
        Row("scrape/memory", "with the default export", FewerPeers, peers => PerPeer(peers, selected: null), 3.7),
    ];

    private static Comparison Row(
        string name, string what, int peers, Func<int, Task<double>> measure, double recorded) =>
        new(name, what, Workload.Custom("a peer", measure), Target, recorded)
        {
            Bound = recorded * Tolerance,
            Times = peers,
            Unit = "B",
            MaxRounds = SlowRounds,
        };

    // If no metrics are given, the settings select them.
    private static async Task<double> PerPeer(int peers, HashSet<string>? selected)
    {
        await CollectPreviousSystem();
        await using var node = new MeasuredNode(peers: 0, maxPeers: peers);
        PreviousSystem.Target = node.System;
        var registry = global::Prometheus.Metrics.NewCustomRegistry();
        var settings = node.Circuits.Settings.Metrics with { MaxPeers = peers };
        using var metrics = selected is null
            ? PrometheusCircuitMetrics.Create(registry, settings)
            : PrometheusCircuitMetrics.Create(registry, settings, selected);
        if (selected is not { Count: 0 })
            node.Circuits.ExportTo(metrics);

        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < peers; i++)
            Use(node.Circuits, MeasuredNode.Peer(i));
        await node.AwaitLatencyStats();
        await registry.CollectAndExportAsTextAsync(Stream.Null);
        var after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(node);
        return (double)(after - before) / peers;
    }

    private static double PerBreaker(int peers)
    {
        var (clock, timeouts) = (new NodeClock(TimeProvider.System), new PeerTimeouts());
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < peers; i++)
        {
            var gate = new CircuitGate(MeasuredNode.Peer(i), CretoSettings.Reference.Default, clock, notify: null);
            timeouts.Track(gate);
            for (var sample = 0; sample < Samples; sample++)
                gate.Outcomes.ReportSuccess(TimeSpan.FromMilliseconds(1));
        }
        timeouts.Recompute();
        var after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(timeouts);
        return (double)(after - before) / peers;
    }

    private static async Task<double> PerSession(int peers)
    {
        await CollectPreviousSystem();
        await using var nodes = new NodePair();
        PreviousSystem.Target = nodes.System;

        var before = GC.GetTotalMemory(forceFullCollection: true);
        await nodes.Connect(peers);
        for (var i = 0; i < Samples; i++)
            await nodes.SendToAll(peers);
        var after = GC.GetTotalMemory(forceFullCollection: true);
        return (double)(after - before) / (2 * peers);
    }

    // The previous actor system stays reachable for a while, from the code that terminated it and from a thread's last
    // call slot. If it were collected during the next round, that round would measure too little memory.
    private static async Task CollectPreviousSystem()
    {
        for (var poll = 0; poll < MaxPolls && PreviousSystem.IsAlive; poll++)
        {
            await Task.Factory.StartNew(
                static () => GC.Collect(), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
        }
    }

    private static void Use(PeerCircuits circuits, PeerId peer)
    {
        circuits.AddPeer(peer);
        for (var i = 0; i < Samples; i++)
            Operations.Result(circuits.ExecuteAsync(peer, Operations.Immediate, i));
    }
}
