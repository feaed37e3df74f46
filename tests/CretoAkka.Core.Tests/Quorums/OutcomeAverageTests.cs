using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

[Trait("Rule", "isolation-budget")]
public class OutcomeAverageTests
{
    [Fact]
    public void Each_outcome_weighs_a_fifth()
    {
        var failed = default(OutcomeAverage).Fail().Fail();
        Assert.Equal((0.36, 2), (Math.Round(failed.Value, 10), failed.Count));

        var recovered = failed.Succeed(2);
        Assert.Equal((0.2304, 4), (Math.Round(recovered.Value, 10), recovered.Count));
    }

    [Fact]
    public void No_more_than_twenty_outcomes_are_remembered()
    {
        var average = default(OutcomeAverage).Succeed(long.MaxValue - 1);
        Assert.Equal(20, average.Count);
        Assert.Equal(20, average.Fail().Count);
        Assert.Equal((0, 20), (average.Succeed(1).Value, average.Succeed(1).Count));
    }

    [Fact]
    public void The_count_grows_to_twenty_even_if_all_outcomes_are_successes() =>
        Assert.Equal(8, default(OutcomeAverage).Succeed(3).Succeed(5).Count);

    [Fact]
    public void A_success_after_twenty_failures_counts() =>
        Assert.Equal(0.8 * Failed(20).Value, Failed(20).Succeed(1).Value);

    private static OutcomeAverage Failed(int times) =>
        Enumerable.Range(0, times).Aggregate(default(OutcomeAverage), (average, _) => average.Fail());
}
