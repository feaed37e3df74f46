using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>How long the first ping after a trip waits, even though the peer sends something at once.</summary>
[Trait("Rule", "open-period")]
public sealed class PenaltyTests : LinkWorld
{
    [Fact]
    public void A_peer_that_is_rarely_silent_gets_no_penalty_however_often_it_trips() =>
        Assert.All(Enumerable.Range(0, 20), _ => Assert.InRange(Cycle(closed: 40, open: 0), 0, 0.2));

    [Fact]
    public void The_penalty_of_a_peer_that_is_mostly_silent_grows_to_the_open_timeout()
    {
        var penalties = Enumerable.Range(0, 20).Select(_ => Cycle(closed: 2.5, open: 2)).ToList();

        Assert.Equal([0, 4, 7], penalties.Take(3).Select(seconds => Math.Round(seconds)));
        Assert.Equal(30, penalties[^1]);
    }

    [Fact]
    public void One_long_outage_is_forgotten_as_fast_as_a_short_one()
    {
        Cycle(closed: 2, open: 25);
        Assert.InRange(Cycle(closed: 12, open: 0), 0, 0.3);
    }

    [Fact]
    public void The_penalty_of_a_flapping_peer_is_gone_after_two_open_timeouts()
    {
        for (var i = 0; i < 100; i++)
            Cycle(closed: 2, open: 2);
        Assert.InRange(Cycle(closed: 60, open: 0), 0, 1);
    }

    [Fact]
    public void A_circuit_that_an_operator_opens_earns_no_penalty()
    {
        for (var i = 0; i < 5; i++)
        {
            Command(CircuitInput.ForceOpen());
            StandStill(2 * T);
            Command(CircuitInput.Reset());
        }
        Assert.Equal(0, Cycle(closed: 1, open: 0));
    }

    [Fact]
    public void A_long_healthy_past_does_not_hide_that_a_peer_has_begun_to_flap()
    {
        Cycle(closed: 600, open: 2);
        Assert.InRange(Cycle(closed: 4, open: 2), 1.5, 2);
    }

    [Fact]
    public void A_short_loss_of_the_connection_counts_only_for_as_long_as_it_lasts()
    {
        StandStill(600 * T);
        while (Circuit.State == CircuitState.Closed)
            Command(CircuitInput.Fail(Circuit.Generation, FailureCause.Disconnected));
        StandStill(T / 10);
        Assert.InRange(Cycle(closed: 0, open: 0), 0.1, 0.2);
    }

    [Fact]
    public void A_peer_that_is_forced_open_is_pinged_for_a_session_whatever_its_penalty()
    {
        for (var i = 0; i < 5; i++)
            Cycle(closed: 2.5, open: 2);
        Command(CircuitInput.Answer(Circuit.Generation, TimeSpan.Zero));
        var pings = Hellos.Count;
        Command(CircuitInput.ForceOpen());
        Pass(2 * T);
        Assert.Equal(pings + 1, Hellos.Count);
    }

    // Returns the seconds from the trip to the next ping.
    private double Cycle(double closed, double open)
    {
        Command(CircuitInput.Reset());
        StandStill(T * closed);
        while (Circuit.State == CircuitState.Closed)
            Command(CircuitInput.ReportFailure());
        var (trippedAt, pings) = (Now, Hellos.Count);
        Link.OnPeerActivity(Now);
        Advance();
        var penalty = Hellos.Count > pings ? TimeSpan.Zero : Link.NextDue(Now)!.Value - trippedAt;
        StandStill(T * open);
        return penalty.TotalSeconds;
    }
}
