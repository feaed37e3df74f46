using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;

namespace CretoAkka.Tests.Metrics;

/// <summary>Which peers get their own tag, and on which metrics.</summary>
[Trait("Rule", "names")]
public sealed class MeteredPeersTests
{
    private const string Trips = "circuit_breaker_trips_total";
    private const string Neutral = "circuit_breaker_neutral_total";

    private static readonly PeerFacts Facts = new() { Circuit = new CircuitStats { Trips = 2, Neutral = 3 } };

    private readonly MeteredPeers _peers = new(
        new() { Enabled = true, MaxPeers = 2, DetailedPeers = 1 }, [.. PeerCatalogue.All]);

    [Fact]
    public void Peers_share_detail_series_beyond_the_detail_limit_and_all_series_beyond_the_peer_limit()
    {
        Assert.Equal(["a", "other", "other"], Add("a", "b", "c"));

        Assert.Equal([("a", 2), ("b", 2), ("other", 2)], Measure(Trips));
        Assert.Equal([("a", 3), ("other", 6)], Measure(Neutral));
    }

    [Fact]
    public void Shared_counters_never_decrease_and_a_peers_own_counters_are_removed_with_it()
    {
        Add("a", "b", "c");

        _peers.Remove("b");
        _peers.Remove("c");

        Assert.Equal([("a", 2), ("other", 2)], Measure(Trips));
        Assert.Equal([("a", 3), ("other", 6)], Measure(Neutral));
    }

    [Fact]
    public void The_tag_other_is_absent_while_no_peer_shares_it()
    {
        Add("a", "b");
        Assert.Equal([("a", 2), ("b", 2)], Measure(Trips));
    }

    [Fact]
    public void A_new_peer_gets_the_detailed_series_that_a_removed_peer_has_freed()
    {
        Add("a", "b");

        _peers.Remove("a");

        Assert.Equal(["c"], Add("c"));
    }

    [Fact]
    public void The_shared_series_stay_the_same_when_further_peers_join_them()
    {
        Add("a", "b", "c");
        var shared = _peers.All()[^2..];

        Add("d");

        Assert.Equal(shared, _peers.All()[^2..]);
    }

    private string[] Add(params string[] names) =>
        [.. names.Select(name => _peers.Add(name, static () => Facts).HasDetails ? name : "other")];

    private IEnumerable<(string Peer, int Value)> Measure(string name)
    {
        var (line, metric) = PeerCatalogue.All.Index().Single(line => line.Item.Name == name);
        return _peers.Read([line]).Where(read => read.Peer.Has(metric))
            .Select(read => (read.Peer.Name, (int)read.Values[line]));
    }
}
