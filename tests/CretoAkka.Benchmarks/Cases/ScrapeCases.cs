using System.Diagnostics;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Prometheus;
using Prometheus;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures how long a scrape of 1,000 peers takes, and how much it slows calls down.</summary>
internal sealed class ScrapeCases
{
    // Enough calls to last for several scrapes.
    private const int CallsDuringScrapes = 500_000;

    private readonly MeasuredNode _node;
    private readonly CollectorRegistry _ours = global::Prometheus.Metrics.NewCustomRegistry();
    private readonly CollectorRegistry _theirs = global::Prometheus.Metrics.NewCustomRegistry();
    private readonly PrometheusCircuitMetrics _metrics;
    private readonly PeerId _peer = MeasuredNode.Peer(505);
    private readonly CallCount _count;

    public ScrapeCases(MeasuredNode node)
    {
        _node = node;
        _count = new(node.Circuits);
        _metrics = PrometheusCircuitMetrics.Create(
            _ours, node.Circuits.Settings.Metrics with { MaxPeers = int.MaxValue, DetailedPeers = int.MaxValue });
    }

    public IEnumerable<Comparison> All()
    {
        _node.Circuits.ExportTo(_metrics);
        PlainSeries.Copy(_ours, _theirs);
        yield return new Comparison(
            "scrape/duration", "scrape of 1,000 peers", Workload.Async("the circuits", times => Scrape(_ours, times)),
            Workload.Async("as many plain series", times => Scrape(_theirs, times)), 1.07);
        yield return new Comparison(
            "scrape/calls", "calls while it runs",
            Workload.Custom("scraping the circuits", times => CallDuring(_ours, times)),
            Workload.Custom("scraping as many series", times => CallDuring(_theirs, times)), 1.0)
        {
            Times = CallsDuringScrapes,
            Check = () => Task.FromResult(_count.Difference()),
        };
    }

    private static async Task Scrape(CollectorRegistry registry, int times)
    {
        for (var i = 0; i < times; i++)
            await registry.CollectAndExportAsTextAsync(Stream.Null);
    }

    // Scrapes run from before the first call until after the last. Only the calls are timed.
    private async Task<double> CallDuring(CollectorRegistry registry, int times)
    {
        var scraping = true;
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var scraper = Task.Factory.StartNew(
            () =>
            {
                started.SetResult();
                while (Volatile.Read(ref scraping))
                    Scrape(registry, 1).GetAwaiter().GetResult();
            },
            TaskCreationOptions.LongRunning);
        await started.Task;
        var began = Stopwatch.GetTimestamp();
        for (var i = 0; i < times; i++)
            Operations.Result(_node.Circuits.ExecuteAsync(_peer, Operations.Immediate, i));
        var took = Stopwatch.GetElapsedTime(began);
        Volatile.Write(ref scraping, false);
        await scraper;
        _count.Add(_peer, times);
        return took.TotalNanoseconds / times;
    }
}
