using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

public class CircuitClosedTests
{
    [Fact]
    public void A_new_circuit_is_closed_and_admits()
    {
        var play = new Played();

        Assert.Equal((CircuitState.Closed, CircuitMode.Automatic, TransitionCause.None),
            (play.Circuit.State, play.Circuit.Mode, play.Circuit.Cause));
        Assert.True(play.Circuit.AdmitsFreely);
        Assert.Equal(CircuitReply.Admitted, play.Admit());
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void The_fifth_consecutive_failure_opens_the_circuit_and_the_fourth_does_not()
    {
        var play = new Played().Fails(4);
        Assert.Equal(CircuitState.Closed, play.Circuit.State);

        play.Fail(FailureCause.Timeout);

        Assert.Equal((CircuitState.Open, TransitionCause.ConsecutiveFailures, FailureCause.Timeout),
            (play.Circuit.State, play.Circuit.TripCause, play.Circuit.LastFailure));
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void A_success_resets_the_count_of_consecutive_failures()
    {
        var play = new Played().Fails(4);

        play.Succeed();
        play.Fails(4);

        Assert.Equal((CircuitState.Closed, 4), (play.Circuit.State, play.Circuit.FailureRuns.Calls));
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void Sessions_and_calls_count_their_consecutive_failures_separately()
    {
        var play = new Played().Fails(4);

        for (var i = 0; i < 4; i++)
            play.Do(CircuitInput.Fail(0, FailureCause.Loss, OutcomeSource.Session));
        play.Do(CircuitInput.Succeed(0, OutcomeSource.Session));

        Assert.Equal(new FailureRuns(4, 0), play.Circuit.FailureRuns);
        play.Fail();
        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Fact]
    [Trait("Rule", "queues")]
    public void Failed_bulk_messages_are_counted_but_do_not_open_the_circuit()
    {
        var play = new Played().Fails(4);
        for (var i = 0; i < 50; i++)
            play.Do(CircuitInput.Fail(0, FailureCause.Loss, OutcomeSource.Bulk));
        Assert.Equal(new FailureRuns(4, 0, 50), play.Circuit.FailureRuns);
        Assert.Equal((CircuitState.Closed, 4), (play.Circuit.State, play.Circuit.FailureRuns.Longest));
        play.Do(CircuitInput.Succeed(0, OutcomeSource.Bulk));
        Assert.Equal(new FailureRuns(4, 0), play.Circuit.FailureRuns);
        play.Do(CircuitInput.Fail(0, FailureCause.Loss, OutcomeSource.Bulk).WithRateExceeded());
        Assert.Equal(CircuitState.Closed, play.Circuit.State);
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void A_high_failure_rate_opens_the_circuit_even_with_few_consecutive_failures()
    {
        var play = new Played();

        play.Do(CircuitInput.Fail(0).WithRateExceeded());

        Assert.Equal((CircuitState.Open, TransitionCause.FailureRate), (play.Circuit.State, play.Circuit.TripCause));
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void A_peer_that_succeeds_just_before_each_threshold_trips_by_the_failure_rate()
    {
        var play = new Played();
        var window = new OutcomeWindow(new FailureRateRule(0.5, 20, 100, Span: null));
        var outcomes = 0;

        while (play.Circuit.State == CircuitState.Closed && outcomes < 1_000)
        {
            outcomes++;
            if (outcomes % play.Policy.FailureThreshold == 0)
            {
                window.Succeed(1, play.Now);
                play.Succeed();
            }
            else
                play.Do(CircuitInput.Fail(play.Circuit.Generation).WithRateExceeded(window.Fail(play.Now)));
        }

        Assert.Equal((21, TransitionCause.FailureRate), (outcomes, play.Circuit.TripCause));
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void Neither_a_success_nor_elapsed_time_opens_the_circuit()
    {
        var play = new Played().Fails(4);

        play.Wait(TimeSpan.FromDays(1));
        play.Succeed();

        Assert.Equal(CircuitState.Closed, play.Circuit.State);
        Assert.Null(play.Circuit.Deadline);
    }

    [Fact]
    [Trait("Rule", "outcomes")]
    public void A_neutral_outcome_does_not_change_the_count_of_consecutive_failures()
    {
        var play = new Played().Fails(4);
        var before = play.Circuit;

        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.Ignore(0)).Reply);

        Assert.Same(before, play.Circuit);
    }

    [Fact]
    [Trait("Rule", "permits")]
    public void A_renewal_makes_earlier_outcomes_stale_but_keeps_the_failure_count()
    {
        var play = new Played().Fails(4);

        play.Do(CircuitInput.Renew());

        Assert.Equal(1, play.Circuit.Generation);
        Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.Fail(0)).Reply);
        Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.Succeed(0)).Reply);
        Assert.Equal((CircuitState.Closed, 4), (play.Circuit.State, play.Circuit.FailureRuns.Calls));
        play.Fail();
        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Fact]
    public void The_count_of_consecutive_failures_saturates_instead_of_overflowing() =>
        Assert.Equal(new FailureRuns(int.MaxValue, int.MaxValue), new FailureRuns(int.MaxValue, int.MaxValue)
            .Extend(OutcomeSource.Calls).Extend(OutcomeSource.Session));

    [Fact]
    [Trait("Rule", "trips")]
    public void A_failure_that_exceeds_the_failure_rate_opens_the_circuit()
    {
        var play = new Played();

        play.Do(CircuitInput.Fail(0).WithRateExceeded());

        Assert.Equal((CircuitState.Open, TransitionCause.FailureRate), (play.Circuit.State, play.Circuit.Cause));
    }

    [Fact]
    public void Trusting_a_peer_that_is_not_suspected_changes_nothing()
    {
        var play = new Played();
        var before = play.Circuit;

        play.Do(CircuitInput.Trust());

        Assert.Same(before, play.Circuit);
    }
}
