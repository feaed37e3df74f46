using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

public class CircuitStatsTests
{
    [Fact]
    public void Without_outcomes_the_success_rate_is_one_and_the_failure_rate_zero() =>
        Assert.Equal((1.0, 0.0), (default(CircuitStats).SuccessRate, default(CircuitStats).FailureRate));

    [Fact]
    public void Rates_count_only_successes_and_failures()
    {
        var stats = new CircuitStats { Successes = 3, Failures = 1, Neutral = 10, Rejected = 10, Stale = 10 };

        Assert.Equal((0.75, 0.25), (stats.SuccessRate, stats.FailureRate));
    }

    [Fact]
    public void States_have_the_numbers_that_the_metric_shows() => Assert.Equal(
        [(CircuitState.Closed, 0), (CircuitState.Open, 1), (CircuitState.HalfOpen, 2)],
        Enum.GetValues<CircuitState>().Select(state => (state, (int)state)));

    [Fact]
    public void Equal_successes_and_failures_give_rates_of_one_half()
    {
        var stats = new CircuitStats { Successes = 2, Failures = 2 };

        Assert.Equal((0.5, 0.5), (stats.SuccessRate, stats.FailureRate));
    }
}
