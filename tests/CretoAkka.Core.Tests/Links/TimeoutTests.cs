using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>How the link corrects the adaptive timeout for a peer that flaps or stalls. Times are in seconds.</summary>
[Trait("Rule", "failure-detection")]
public sealed class TimeoutTests : LinkWorld
{
    public TimeoutTests()
    {
        ApplySettings(Policy with { MinTimeout = T / 10, MaxTimeout = 30 * T });
        Open();
    }

    [Fact]
    public void A_flapping_peer_gets_four_times_its_shortest_latency_since_the_last_trip()
    {
        Flap(trips: 2);
        AdaptiveTimeout = 10 * T;

        Assert.Equal(
            [2, 1, 1], new[] { TimeoutAfter(latency: 0.5), TimeoutAfter(latency: 0.25), TimeoutAfter(latency: 0.5) });
    }

    [Fact]
    public void A_single_trip_does_not_limit_the_timeout()
    {
        Flap(trips: 1);

        Assert.Equal(1, TimeoutAfter(latency: 0.05));
    }

    [Fact]
    public void The_limit_of_a_flapping_peer_ends_when_its_circuit_has_been_closed_for_an_open_timeout()
    {
        Flap(trips: 2);
        StandStill(29.8 * T);

        Assert.Equal([0.4, 1], new[] { TimeoutAfter(latency: 0.1), TimeoutAfter(latency: 0.1) });
    }

    [Fact]
    public void The_limit_of_a_flapping_peer_does_not_apply_to_probes_and_outlasts_a_long_outage()
    {
        Flap(trips: 2);
        Fail();
        AdaptiveTimeout = 10 * T;
        StandStill(31 * T);
        Advance();
        StandStill(T / 10);
        Answer();
        Assert.Equal((CircuitState.HalfOpen, 10 * T), (Circuit.State, Timeout));
        Command(CircuitInput.Reset());

        Assert.Equal(0.8, TimeoutAfter(latency: 0.2));
    }

    [Fact]
    public void An_operator_who_resets_the_circuit_ends_the_limit_and_the_penalty()
    {
        Flap(trips: 3);
        Assert.Equal(0.2, TimeoutAfter(latency: 0.05));
        Link.ForgetTrips();
        Assert.Equal(1, TimeoutAfter(latency: 0.05));

        Fail();
        var pings = Hellos.Count;
        Link.OnPeerActivity(Now);
        Advance();
        Assert.Equal(pings + 1, Hellos.Count);
    }

    [Fact]
    public void A_link_that_stalls_repeatedly_keeps_twice_its_timeout_until_an_operator_resets_the_circuit()
    {
        StandStill(40 * T);
        Assert.Equal(1, TimeoutAfter(latency: 2));
        StandStill(20 * T);
        Assert.Equal(2, TimeoutAfter(latency: 2));

        Link.ForgetTrips();
        Assert.Equal(1, TimeoutAfter(latency: 0.1));
    }

    private void Fail()
    {
        while (Circuit.State == CircuitState.Closed)
            Command(CircuitInput.ReportFailure());
    }

    private void Flap(int trips)
    {
        for (var i = 0; i < trips; i++)
        {
            StandStill(T);
            Fail();
            StandStill(2 * T);
            Command(CircuitInput.Reset());
        }
    }

    // Lets the peer answer a marker with the given latency.
    private void Measure(double latency)
    {
        Link.Reconnected(Now);
        Advance();
        StandStill(latency * T);
        Acknowledge();
    }

    private double TimeoutAfter(double latency)
    {
        Measure(latency);
        Link.Reconnected(Now);
        Advance();
        return Timeout.TotalSeconds;
    }
}
