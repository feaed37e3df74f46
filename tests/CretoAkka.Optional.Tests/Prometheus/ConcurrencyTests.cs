using System.Globalization;
using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;

namespace CretoAkka.Prometheus.Tests;

public sealed class ConcurrencyTests
{
    [Theory]
    [InlineData("circuit_breaker_trips_total{peer_id=\"other\"}")]
    [InlineData("circuit_breaker_neutral_total{peer_id=\"other\"}")] // A detail metric, shared with other peers too.
    [Trait("Category", "Long")]
    public async Task Peers_come_go_and_observe_while_scrapes_run_and_no_counter_goes_down(string shared)
    {
        using var world = new World(maxPeers: 4, detailedPeers: 2);
        var steady = world.Add("steady");
        var stop = false;
        var churn = Enumerable.Range(0, 3).Select(worker => Task.Run(() =>
        {
            for (var round = 0; round < 3_000; round++)
            {
                PeerId peer = $"peer-{worker}-{round % 5}";
                var trips = 0L;
                PeerFacts Facts() => Tripped(Interlocked.Increment(ref trips));
                var series = world.Metrics.Add(peer, Facts)!;
                series.Observe(TimeSpan.FromMilliseconds(1), LatencyStatus.Success);
                steady.Series.Observe(TimeSpan.FromMilliseconds(1), LatencyStatus.Success);
                if (round % 2 == 0)
                    world.Metrics.Remove(peer);
            }
        })).ToArray();

        var scrapes = Task.Run(async () =>
        {
            var last = 0.0;
            while (!Volatile.Read(ref stop))
            {
                var text = await world.Value(shared) ?? "0";
                var now = double.Parse(text, CultureInfo.InvariantCulture);
                Assert.True(now >= last, $"{now} after {last}");
                last = now;
            }
        });

        await Task.WhenAll(churn);
        Volatile.Write(ref stop, true);
        await scrapes;

        Assert.Equal("9000", await world.Value("circuit_breaker_latency_count{peer_id=\"steady\",status=\"success\"}"));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_peer_that_is_added_again_during_a_scrape_keeps_its_series()
    {
        using var world = new World(detailedPeers: 0);
        var peers = Enumerable.Range(0, 50).Select(number => (PeerId)$"p{number}").ToList();
        for (var round = 0; round < 300; round++)
        {
            peers.ForEach(peer => world.Add(peer));
            var scrape = Task.Run(world.Scrape);
            Thread.SpinWait(round * 50); // The rounds meet the scrape at different points.
            world.Add("returns");
            await scrape;

            var states = (await world.Samples())
                .Count(l => l.StartsWith("circuit_breaker_state{", StringComparison.Ordinal));
            Assert.Equal(peers.Count + 1, states);
        }
    }

    [Fact]
    public async Task Scrapes_at_once_do_not_count_twice()
    {
        using var world = new World(maxPeers: 1);
        var trips = 0L;
        world.Metrics.Add("own", () => Tripped(Interlocked.Increment(ref trips)));
        var shared = 0L;
        world.Metrics.Add("shared", () => Tripped(Interlocked.Increment(ref shared)));

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            for (var i = 0; i < 200; i++)
                await world.Scrape();
        })));

        Assert.Equal("801", await world.Value("circuit_breaker_trips_total{peer_id=\"own\"}"));
        Assert.Equal("802", await world.Value("circuit_breaker_trips_total{peer_id=\"other\"}"));
    }

    [Fact]
    public void An_observation_allocates_nothing_even_inside_an_activity()
    {
        using var world = new World();
        var series = world.Add("a").Series;
        using var activity = new System.Diagnostics.Activity("call").Start();
        // Take the minimum of several runs: the runtime also allocates on this thread when it recompiles hot code.
        Assert.Equal(0, Enumerable.Range(0, 20).Min(_ => Allocated(series)));
    }

    [Fact]
    public async Task A_scrape_allocates_no_array_of_values_for_each_peer()
    {
        using var world = new World();
        world.Add("a");
        var one = await AllocatedByScrape(world);
        for (var i = 0; i < 100; i++)
            world.Add($"peer-{i}");

        Assert.InRange((await AllocatedByScrape(world) - one) / 100, 0, 100); // The shared series allocate a little.
    }

    // Stream.Null completes synchronously, so all of it happens on this thread.
    private static async Task<long> AllocatedByScrape(World world)
    {
        var least = long.MaxValue;
        for (var run = 0; run < 5; run++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var scrape = world.Registry.CollectAndExportAsTextAsync(Stream.Null);
            Assert.True(scrape.IsCompleted);
            await scrape;
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }
        return least;
    }

    private static long Allocated(IPeerMetrics series)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        Observe(series, 1_000);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static PeerFacts Tripped(long times) => new()
    {
        Circuit = new CircuitStats { Trips = times, Neutral = times },
    };

    private static void Observe(IPeerMetrics series, int times)
    {
        for (var i = 0; i < times; i++)
        {
            series.Observe(TimeSpan.FromMilliseconds(i), LatencyStatus.Success);
            series.Observe(TimeSpan.FromMilliseconds(i), LatencyStatus.Failure);
            series.Observe(TimeSpan.FromMilliseconds(i), LatencyStatus.Timeout);
        }
    }
}
