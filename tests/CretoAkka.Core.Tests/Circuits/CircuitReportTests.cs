using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "reports")]
public class CircuitReportTests
{
    [Fact]
    public void Reported_failures_open_a_closed_circuit_regardless_of_their_start_time()
    {
        var play = new Played();
        play.Wait(TimeSpan.FromHours(1));

        for (var i = 0; i < play.Policy.FailureThreshold; i++)
            Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportFailure(TimeSpan.Zero)).Reply);

        Assert.Equal((CircuitState.Open, FailureCause.Reported), (play.Circuit.State, play.Circuit.LastFailure));
    }

    [Fact]
    public void A_reported_failure_carries_its_cause()
    {
        var play = new Played();

        play.Do(CircuitInput.ReportFailure(cause: FailureCause.Timeout));

        Assert.Equal(FailureCause.Timeout, play.Circuit.LastFailure);
    }

    [Fact]
    public void Reported_failures_and_failed_calls_share_one_count()
    {
        var play = new Played().Fails(3);

        play.Do(CircuitInput.ReportFailure());
        play.Do(CircuitInput.ReportFailure());

        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Fact]
    public void A_reported_success_resets_the_failure_count_of_a_closed_circuit()
    {
        var play = new Played().Fails(4);

        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportSuccess(play.Now)).Reply);

        Assert.Equal(0, play.Circuit.FailureRuns.Calls);
    }

    [Fact]
    public void Reported_outcomes_do_not_change_an_open_circuit()
    {
        var play = new Played().Opened();
        var before = play.Circuit;

        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportFailure(play.Now)).Reply);
        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportSuccess(play.Now)).Reply);

        Assert.Same(before, play.Circuit);
    }

    [Fact]
    public void A_half_open_circuit_treats_a_failure_of_older_work_as_stale()
    {
        var play = new Played().HalfOpened();
        var before = play.Circuit;

        Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.ReportFailure(play.Now - Played.Instant)).Reply);

        Assert.Same(before, play.Circuit);
    }

    [Fact]
    public void A_failure_of_work_started_in_this_generation_reopens_a_half_open_circuit()
    {
        var play = new Played().HalfOpened();
        var began = play.Now;
        play.Wait(TimeSpan.FromSeconds(1));

        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportFailure(began)).Reply);

        Assert.Equal((CircuitState.Open, TransitionCause.ProbeFailed), (play.Circuit.State, play.Circuit.Cause));
        Assert.Equal(play.Timeout, play.Circuit.RetryAfter(play.Now));
    }

    [Fact]
    public void A_failure_without_a_start_time_reopens_a_half_open_circuit()
    {
        var play = new Played().HalfOpened();

        play.Do(CircuitInput.ReportFailure());

        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Fact]
    public void Work_started_before_a_renewal_belongs_to_an_earlier_generation()
    {
        var play = new Played().HalfOpened();
        play.Wait(TimeSpan.FromSeconds(1));
        var started = play.Now;
        play.Wait(TimeSpan.FromSeconds(1));
        play.Do(CircuitInput.Renew());

        Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.ReportFailure(started)).Reply);
        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportFailure(play.Now)).Reply);
        Assert.Equal(CircuitState.Open, play.Circuit.State);
    }

    [Fact]
    public void Reported_successes_count_toward_closing_a_half_open_circuit()
    {
        var play = new Played().HalfOpened();
        var began = play.Now;

        play.Do(CircuitInput.ReportSuccess(began));
        Assert.Equal((CircuitState.HalfOpen, 1), (play.Circuit.State, play.Circuit.ProbesSucceeded));
        play.Wait(TimeSpan.FromSeconds(1)).Do(CircuitInput.ReportSuccess(play.Now));

        Assert.Equal((CircuitState.Closed, TransitionCause.ProbesSucceeded), (play.Circuit.State, play.Circuit.Cause));
    }

    [Fact]
    public void Reported_successes_and_successful_probes_add_up()
    {
        var play = new Played().HalfOpened().Proves();

        play.Do(CircuitInput.ReportSuccess(play.Now));

        Assert.Equal(CircuitState.Closed, play.Circuit.State);
    }

    [Fact]
    public void A_thousand_late_successes_do_not_close_a_half_open_circuit()
    {
        var play = new Played(new CircuitPolicy { SuccessThreshold = 1 }).HalfOpened();
        var before = play.Circuit;

        for (var i = 0; i < 1000; i++)
            Assert.Equal(CircuitReply.Stale, play.Do(CircuitInput.ReportSuccess(play.Now - Played.Instant)).Reply);

        Assert.Same(before, play.Circuit);
    }

    [Fact]
    public void A_circuit_that_session_failures_opened_is_closed_only_by_session_successes()
    {
        var play = new Played(new CircuitPolicy { SuccessThreshold = 1 });
        for (var i = 0; i < play.Policy.FailureThreshold; i++)
            play.Do(CircuitInput.Fail(play.Circuit.Generation, FailureCause.Timeout, OutcomeSource.Session));
        play.Wait(play.Timeout);

        Assert.Equal(CircuitReply.Recorded, play.Do(CircuitInput.ReportSuccess(play.Now)).Reply);
        Assert.Equal((CircuitState.HalfOpen, 0), (play.Circuit.State, play.Circuit.ProbesSucceeded));

        play.Admit();
        play.Do(CircuitInput.Succeed(play.Circuit.Generation, OutcomeSource.Session));
        Assert.Equal(CircuitState.Closed, play.Circuit.State);
    }
}
