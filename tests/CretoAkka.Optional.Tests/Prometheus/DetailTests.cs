using System.Text;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;

namespace CretoAkka.Prometheus.Tests;

/// <summary>The first peers export all their series. The others export only the series that alerts need.</summary>
[Trait("Rule", "names")]
public sealed class DetailTests
{
    private const string Neutral = "circuit_breaker_neutral_total";
    private const string Waiting = "circuit_breaker_queue_depth";
    private const int SeriesOfAHistogram = 19; // 16 buckets, infinity, sum and count.

    [Fact]
    public async Task A_peer_beyond_those_with_details_has_what_alerts_need_and_shares_the_rest()
    {
        using var world = new World(detailedPeers: 1);
        foreach (var peer in (string[])["a", "b", "c"])
            world.Add(peer).Facts = Made.Facts with { Circuit = new CircuitStats { Trips = 2, Neutral = 3 } };

        foreach (var peer in (string[])["a", "b", "c"])
            Assert.Equal("2", await world.Value($"circuit_breaker_trips_total{{peer_id=\"{peer}\"}}"));
        Assert.Null(await world.Value("circuit_breaker_trips_total{peer_id=\"other\"}"));
        Assert.Equal("3", await world.Value(Neutral + "{peer_id=\"a\"}"));
        Assert.Null(await world.Value(Neutral + "{peer_id=\"b\"}"));
        Assert.Equal("6", await world.Value(Neutral + "{peer_id=\"other\"}"));
        Assert.Equal("4", await world.Value(Waiting + "{peer_id=\"other\",class=\"critical\"}"));
    }

    [Fact]
    public async Task Latencies_without_a_series_of_their_own_are_counted_with_the_others()
    {
        using var world = new World(detailedPeers: 1);
        foreach (var peer in (string[])["a", "b", "c"])
            world.Add(peer).Series.Observe(TimeSpan.FromSeconds(1), LatencyStatus.Success);

        Assert.Equal("1", await world.Value("circuit_breaker_latency_count{peer_id=\"a\",status=\"success\"}"));
        Assert.Null(await world.Value("circuit_breaker_latency_count{peer_id=\"b\",status=\"success\"}"));
        Assert.Equal("2", await world.Value("circuit_breaker_latency_count{peer_id=\"other\",status=\"success\"}"));
    }

    [Fact]
    public async Task Shared_details_go_on_rising_when_a_peer_leaves_and_its_other_series_go_with_it()
    {
        using var world = new World(maxPeers: 2, detailedPeers: 0);
        var peers = ((string[])["a", "b", "beyond"]).Select(name => world.Add(name)).ToList();
        peers.ForEach(peer => peer.Stats = new CircuitStats { Trips = 2, Neutral = 3 });
        Assert.Equal("9", await world.Value(Neutral + "{peer_id=\"other\"}"));

        world.Metrics.Remove("a");
        peers[1].Stats = new CircuitStats { Trips = 2, Neutral = 4 };

        Assert.Equal("10", await world.Value(Neutral + "{peer_id=\"other\"}"));
        Assert.Equal("2", await world.Value("circuit_breaker_trips_total{peer_id=\"other\"}"));
        Assert.Null(await world.Value("circuit_breaker_trips_total{peer_id=\"a\"}"));
        Assert.Equal("2", await world.Value("circuit_breaker_trips_total{peer_id=\"b\"}"));
    }

    [Fact]
    public async Task The_slot_of_a_peer_with_details_goes_to_the_next_peer_added()
    {
        using var world = new World(detailedPeers: 1);
        world.Add("a");
        world.Metrics.Remove("a");

        world.Add("b");

        Assert.Equal("0", await world.Value(Neutral + "{peer_id=\"b\"}"));
    }

    [Fact]
    public async Task Metrics_that_are_named_are_there_for_every_peer()
    {
        using var world = new World(
            global::Prometheus.Metrics.NewCustomRegistry(), ofPeers: new HashSet<string> { Neutral }, detailedPeers: 0);
        world.Add("a").Series.Observe(TimeSpan.FromSeconds(1), LatencyStatus.Success);

        Assert.Equal("0", await world.Value(Neutral + "{peer_id=\"a\"}"));
        Assert.Equal("1", await world.Value("circuit_breaker_latency_count{peer_id=\"a\",status=\"success\"}"));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Ten_thousand_peers_take_less_than_ten_megabytes_of_a_scrape()
    {
        const int Peers = 10_000;
        var settings = CretoSettings.Reference.Metrics;
        using var world = new World(maxPeers: Peers, detailedPeers: settings.DetailedPeers);
        for (var i = 0; i < Peers; i++)
            world.Add($"node-{i}");

        var scrape = await world.Scrape();

        var basics = PeerCatalogue.All.Count(metric => !metric.IsDetail);
        var details = PeerCatalogue.All.Count - basics + 3 * SeriesOfAHistogram;
        Assert.Equal((12, 103), (basics, details)); // The numbers in the setting's documentation.
        Assert.Equal(
            Peers * basics + (settings.DetailedPeers + 1) * details,
            scrape.Split('\n').Count(line => line.Length > 0 && line[0] != '#'));
        Assert.InRange(Encoding.UTF8.GetByteCount(scrape), 1, 10_000_000);
    }
}
