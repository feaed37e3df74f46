using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard.Feeds;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Dashboard.Tests.Feeds;

/// <summary>Which circuits the page calls flapping.</summary>
public sealed class FlappingTests : IDisposable
{
    private readonly CretoAkka.Testing.VirtualNetwork _network = new();
    private readonly ManualTime _time = new();
    private readonly PeerCircuits _circuits;
    private readonly Timeline _timeline;

    public FlappingTests() => (_circuits, _timeline) = (_network.Start("node-1").Circuits, new Timeline(_time));

    private DateTimeOffset? Since => _timeline.Flapping.Since(_circuits.FindPeer("node-2")!);

    public void Dispose() => _network.Dispose();

    [Fact]
    public void A_circuit_flaps_from_its_fourth_outage_until_a_quarter_of_an_hour_after_the_first()
    {
        Fail(times: 1);
        _time.Advance(TimeSpan.FromHours(1));
        var first = _time.GetUtcNow();
        Fail(times: 3);
        Assert.Null(Since);

        Fail(times: 1);
        _time.Advance(TimeSpan.FromMinutes(11));
        Assert.Equal(first, Since);

        _time.Advance(Seconds(1));
        Assert.Null(Since);
    }

    [Fact]
    public void A_closed_circuit_that_flaps_is_trouble_until_it_is_reset()
    {
        Fail(times: 4);
        _timeline.Sample(_circuits.GetPeers());
        Assert.Equal("CircuitFlapping", Alert());

        _circuits.Reset("node-2");
        Assert.Null(Alert());

        string? Alert() => Troubles.Of(_circuits.FindPeer("node-2")!, null, false, null, _timeline, "")?.Alert;
    }

    [Fact]
    public void A_reset_ends_the_flapping_even_if_nobody_reads_the_page()
    {
        Fail(times: 4);

        _circuits.Reset("node-2");
        _timeline.Sample(_circuits.GetPeers());
        Fail(times: 1);

        Assert.Null(Since);
    }

    [Fact]
    public void A_peer_that_was_removed_begins_anew()
    {
        Fail(times: 4);

        _timeline.Sample([]);

        Assert.Null(Since);
    }

    [Fact]
    public void Forces_do_not_count()
    {
        for (var i = 0; i < 4; i++)
        {
            _circuits.ForceOpen("node-2");
            RecordOpening();
            _circuits.ForceClose("node-2");
        }

        Assert.Null(Since);
    }

    // Each outage lasts a minute, and has a failed probe.
    private void Fail(int times)
    {
        for (var i = 0; i < times; i++)
        {
            while (_circuits.GetState("node-2") == CircuitState.Closed)
                _circuits.RecordFailure("node-2");
            RecordOpening();
            RecordOpening();
            _circuits.ForceClose("node-2", Seconds(1));
            _network.Pass(Seconds(2));
            _time.Advance(TimeSpan.FromMinutes(1));
        }
    }

    private void RecordOpening()
    {
        var stats = _circuits.GetStats("node-2");
        _timeline.Record(new CircuitOpened("node-2", stats.Cause, FailureCause.Reported, stats));
    }
}
