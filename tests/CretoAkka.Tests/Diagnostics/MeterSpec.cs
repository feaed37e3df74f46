using System.Diagnostics.Metrics;
using System.Text;
using CretoAkka.Diagnostics;
using CretoAkka.Metrics;
using CretoAkka.Prometheus;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Diagnostics;

/// <summary>The measurements that a meter listener receives.</summary>
[Trait("Rule", "names")]
public sealed class MeterSpec : CircuitTestKit
{
    private const string Node = "metered";

    private readonly MeterListener _listener;
    private readonly List<(Instrument Instrument, double Value, string Tags)> _heard = [];

    public MeterSpec()
        : base(TestSettings.Of(TestSettings.Peer) with
        {
            Node = Node,
            Metrics = new() { Enabled = true, MaxPeers = 2 },
        })
    {
        _listener = new MeterListener
        {
            InstrumentPublished = (instrument, to) =>
            {
                if (instrument.Meter.Name == CircuitTelemetry.Name
                    && (instrument.Meter.Tags ?? []).Any(tag => Equals(tag.Value, Node)))
                    to.EnableMeasurementEvents(instrument);
            },
        };
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) =>
            _heard.Add((instrument, value, string.Join(',', tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}")))));
        _listener.Start();
    }

    [Fact]
    public async Task A_call_of_AskQuorum_is_timed_and_counted_by_its_outcome()
    {
        Circuits.SetMembership(1, ["a"]);

        await Assert.ThrowsAsync<NoQuorumException>(() => Circuits.AskQuorum<int>("request"));

        Assert.Equal("outcome=impossible", _heard.Single(one => one.Instrument.Unit == "s").Tags);
        Read();
        Assert.Equal(1, Heard("circuit_breaker.quorum_asks", "outcome=impossible"));
        Assert.Equal(0, Heard("circuit_breaker.quorum_asks", "outcome=reached"));
    }

    [Fact]
    public async Task A_listener_that_throws_is_logged_once_and_does_not_change_the_result_of_AskQuorum()
    {
        var warnings = new RecordingRef(Sys);
        Circuits.SetMembership(1, ["a"]);
        Sys.EventStream.Subscribe(warnings, typeof(Akka.Event.Warning));
        _listener.SetMeasurementEventCallback<double>((_, _, _, _) => throw new IOException("The listener is broken."));

        for (var call = 0; call < 3; call++)
            await Assert.ThrowsAsync<NoQuorumException>(() => Circuits.AskQuorum<int>("request"));

        Assert.Single(warnings.Messages, line => $"{line}".Contains("listener of the meter", StringComparison.Ordinal));
    }

    [Fact]
    public async Task One_export_runs_beside_the_meter_and_gets_the_times_of_AskQuorum()
    {
        var registry = global::Prometheus.Metrics.NewCustomRegistry();
        using var metrics = PrometheusCircuitMetrics.Create(registry, Circuits.Settings.Metrics);
        Circuits.ExportTo(metrics);
        Circuits.SetMembership(1, ["a"]);

        await Assert.ThrowsAsync<NoQuorumException>(() => Circuits.AskQuorum<int>("request"));

        using var scrape = new MemoryStream();
        await registry.CollectAndExportAsTextAsync(scrape);
        Assert.Contains(
            "circuit_breaker_quorum_ask_duration_seconds_count{outcome=\"impossible\"} 1",
            Encoding.UTF8.GetString(scrape.ToArray()), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => Circuits.ExportTo(metrics));
    }

    [Fact]
    public void The_meter_has_every_series_of_the_catalogues_with_the_values_of_the_peer()
    {
        Circuits.AddPeer("a");
        Circuits.SetMembership(1, [Node, "a", "b", "c"]);
        Circuits.SetGroup("shard", [Node, "a"]);
        Circuits.ReportEvidence("a", EvidenceKind.Equivocation);
        Circuits.RecordFailure("b");
        Read();

        Assert.Equal(1, Heard("circuit_breaker.groups", "state=lost"));
        Assert.Equal(PeerCatalogue.All.Count * 2 + NodeCatalogue.All.Count, _heard.Count);
        Assert.Equal(1, Heard("circuit_breaker.trips", "peer_id=a"));
        Assert.Equal(0, Heard("circuit_breaker.trips", "peer_id=b"));
        Assert.Equal(1, Heard("circuit_breaker.failure", "peer_id=b"));
        Assert.Equal(1, Heard("circuit_breaker.evidence", "peer_id=a,kind=equivocation"));
        Assert.Equal(5, Heard("circuit_breaker.mode", "peer_id=a"));
        Assert.Equal(0, Heard("circuit_breaker.quorum_margin", ""));
        Assert.Equal(1, Heard("circuit_breaker.quorum_weight", "part=charged"));
        Assert.Equal(
            TestSettings.RequestTimeout.TotalSeconds, Heard("circuit_breaker.adaptive_timeout", "peer_id=b"));
    }

    [Fact]
    public void Peers_beyond_the_limit_share_one_series_whose_counters_never_decrease()
    {
        foreach (var peer in (string[])["a", "b", "c", "d"])
            Circuits.RecordFailure(peer);
        Read();
        Assert.Equal(2, Heard("circuit_breaker.failure", "peer_id=other"));

        Circuits.RemovePeer("c");
        Circuits.RemovePeer("a");
        Read();

        Assert.Equal(2, Heard("circuit_breaker.failure", "peer_id=other"));
        Assert.Equal(1, Heard("circuit_breaker.consecutive_failures", "peer_id=other"));
        Assert.DoesNotContain(_heard, one => one.Tags.Contains("peer_id=a", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_latency_is_recorded_with_its_peer_and_status()
    {
        await Circuits.ExecuteAsync("a", static _ => new ValueTask<int>(1));

        var (instrument, _, tags) = Assert.Single(_heard);
        Assert.Equal(("circuit_breaker.latency", "s"), (instrument.Name, instrument.Unit));
        Assert.Equal("peer_id=a,status=success", tags);
    }

    [Fact]
    public void Every_instrument_has_a_unit_and_says_what_it_means()
    {
        Circuits.AddPeer("a");
        Circuits.SetMembership(1, [Node, "a", "b", "c"]);
        Read();
        Assert.All(_heard, one => Assert.EndsWith(".", one.Instrument.Description, StringComparison.Ordinal));
        Assert.All(_heard, one => Assert.False(string.IsNullOrEmpty(one.Instrument.Unit)));
    }

    [Fact]
    public async Task The_meter_ends_with_the_actor_system()
    {
        Circuits.AddPeer("a");
        await Sys.Terminate();
        Read();
        Assert.Empty(_heard);
    }

    protected override void AfterAll()
    {
        _listener.Dispose();
        base.AfterAll();
    }

    private void Read()
    {
        _heard.Clear();
        _listener.RecordObservableInstruments();
    }

    private double Heard(string name, string tags) =>
        _heard.Single(one => one.Instrument.Name == name && one.Tags == tags).Value;
}
