using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "modes")]
public class CircuitModeTests
{
    private static Played In(CircuitMode mode) => new(new CircuitPolicy { FailureThreshold = 3, Mode = mode });

    [Fact]
    public void ObserveOnly_admits_all_calls_and_announces_the_trip_that_it_suppresses()
    {
        var play = In(CircuitMode.ObserveOnly).Fails(2);
        Assert.Equal(2, play.Circuit.FailureRuns.Calls);

        var third = play.Do(CircuitInput.Fail(play.Circuit.Generation));

        Assert.Equal(TransitionCause.ConsecutiveFailures, third.Observed);
        Assert.Equal((CircuitState.Closed, CircuitMode.ObserveOnly, 0, TransitionCause.None),
            (third.Next.State, third.Next.Mode, third.Next.FailureRuns.Calls, third.Next.TripCause));
        Assert.Equal(CircuitReply.Admitted, play.Admit());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void ObserveOnly_announces_as_many_trips_as_an_enforcing_circuit_makes(int factor)
    {
        var policy = new CircuitPolicy { Backoff = new(factor, TimeSpan.FromMinutes(5), Jitter: 0.2) };
        var (observing, enforcing) = (new Played(policy with { Mode = CircuitMode.ObserveOnly }), new Played(policy));
        var (announced, trips) = (0, 0);

        for (var second = 0; second < 3_600; second++)
        {
            observing.Wait(TimeSpan.FromSeconds(1));
            enforcing.Wait(TimeSpan.FromSeconds(1));
            if (observing.Do(CircuitInput.Fail(observing.Circuit.Generation)).Observed != TransitionCause.None)
                announced++;
            if (enforcing.Admit() == CircuitReply.Admitted)
                enforcing.Fail();
            if (enforcing.Circuit is { State: CircuitState.Open } open && open.EnteredAt == enforcing.Now)
                trips++;
        }

        Assert.InRange(trips, 10, 150);
        Assert.InRange(announced, trips * 0.8, trips * 1.2);
    }

    [Fact]
    public void ObserveOnly_also_announces_trips_by_the_failure_rate()
    {
        var step = In(CircuitMode.ObserveOnly).Do(CircuitInput.Fail(0).WithRateExceeded());

        Assert.Equal((TransitionCause.FailureRate, CircuitState.Closed), (step.Observed, step.Next.State));
    }

    [Fact]
    public void Only_ObserveOnly_announces_observed_trips()
    {
        var automatic = In(CircuitMode.Automatic).Fails(2).Do(CircuitInput.Fail(0));
        var off = In(CircuitMode.Off).Fails(2).Do(CircuitInput.Fail(0));

        Assert.Equal((CircuitState.Open, TransitionCause.None), (automatic.Next.State, automatic.Observed));
        Assert.Equal(TransitionCause.None, off.Observed);
    }

    [Fact]
    public void Off_admits_all_calls_and_counts_nothing()
    {
        var play = In(CircuitMode.Off);
        var before = play.Circuit;

        Assert.Equal(CircuitReply.Recorded, play.Fails(10).Fail());
        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportFailure()).Reply);
        Assert.Equal(CircuitReply.Recorded, play.Succeed());
        Assert.Equal(CircuitReply.Admitted, play.Admit());

        Assert.Same(before, play.Circuit);
    }

    [Theory]
    [InlineData(CircuitMode.ObserveOnly)]
    [InlineData(CircuitMode.Off)]
    public void Switching_to_ObserveOnly_or_Off_closes_an_open_circuit(CircuitMode mode)
    {
        var play = new Played().Opened();
        play.Policy = play.Policy with { Mode = mode };

        play.Do(CircuitInput.SetMode(mode));

        Assert.Equal((CircuitState.Closed, mode, TransitionCause.ModeChanged),
            (play.Circuit.State, play.Circuit.Mode, play.Circuit.Cause));
        Assert.Null(play.Circuit.Deadline);
    }

    [Fact]
    [Trait("Rule", "permits")]
    public void Only_an_actual_change_of_mode_begins_a_new_generation()
    {
        var play = new Played();
        var before = play.Circuit;
        play.Do(CircuitInput.SetMode(CircuitMode.Automatic));
        Assert.Same(before, play.Circuit);

        play.Do(CircuitInput.SetMode(CircuitMode.ObserveOnly));

        Assert.Equal(1, play.Circuit.Generation);
        Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.Fail(0)).Reply);
    }

    [Fact]
    public void Switching_back_to_Automatic_starts_closed_with_no_failures()
    {
        var play = In(CircuitMode.ObserveOnly).Fails(2);
        play.Policy = play.Policy with { Mode = CircuitMode.Automatic };

        play.Do(CircuitInput.SetMode(CircuitMode.Automatic));
        play.Fails(2);

        Assert.Equal(CircuitState.Closed, play.Circuit.State);
        play.Fail();
        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Theory]
    [InlineData(CircuitMode.Automatic, CircuitState.HalfOpen)]
    [InlineData(CircuitMode.ObserveOnly, CircuitState.Closed)]
    [InlineData(CircuitMode.Off, CircuitState.Closed)]
    public void A_configured_mode_waits_until_a_forced_open_ends(CircuitMode mode, CircuitState state)
    {
        var play = new Played();
        play.Do(CircuitInput.ForceOpen(TimeSpan.FromSeconds(1)));

        play.Policy = play.Policy with { Mode = mode };
        play.Do(CircuitInput.SetMode(mode));
        Assert.Equal(CircuitMode.ForcedOpen, play.Circuit.Mode);
        play.Wait(TimeSpan.FromSeconds(1));

        Assert.Equal((state, mode), (play.Circuit.State, play.Circuit.Mode));
    }

    [Theory]
    [InlineData(CircuitMode.ObserveOnly)]
    [InlineData(CircuitMode.Off)]
    public void A_circuit_released_from_quarantine_closes_at_once_in_ObserveOnly_and_Off(CircuitMode mode)
    {
        var play = In(mode);
        play.Do(CircuitInput.Quarantine());
        Assert.Equal(CircuitState.Open, play.Circuit.State);

        play.Do(CircuitInput.ReleaseQuarantine());

        Assert.Equal((CircuitState.Closed, mode), (play.Circuit.State, play.Circuit.Mode));
    }

    [Theory]
    [InlineData(CircuitMode.ForcedOpen)]
    [InlineData(CircuitMode.ForcedClosed)]
    [InlineData(CircuitMode.Quarantined)]
    public void A_mode_that_needs_an_operator_command_cannot_be_configured(CircuitMode mode) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => CircuitInput.SetMode(mode));
}
