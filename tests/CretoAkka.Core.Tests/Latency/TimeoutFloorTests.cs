using CretoAkka.Core.Latency;

namespace CretoAkka.Core.Tests.Latency;

[Trait("Rule", "timeouts")]
public sealed class TimeoutFloorTests
{
    private static readonly TimeSpan Zero = TimeSpan.Zero;

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0.1, 1)]
    [InlineData(0.5, 2)]
    public void A_slow_answer_earns_four_times_its_duration_and_at_least_a_second(double slow, double floor) =>
        Assert.Equal(Seconds(floor), TimeoutFloor.None.OnAnswer(Seconds(slow), Zero).At(Zero));

    [Fact]
    public void A_call_that_was_cut_off_counts_once_and_only_if_the_next_call_is_answered()
    {
        var cutOff = TimeoutFloor.None.OnFailure(Seconds(0.5));
        var answered = cutOff.OnAnswer(Zero, Zero);

        Assert.Equal((Zero, Seconds(2)), (cutOff.At(Zero), answered.At(Zero)));
        Assert.Equal(Zero, cutOff.OnFailure(Zero).OnAnswer(Zero, Zero).At(Zero));
        Assert.Same(answered, answered.OnAnswer(Zero, Zero).OnFailure(Zero));
    }

    [Theory]
    [InlineData(1799, 8)]
    [InlineData(3599, 8)]
    [InlineData(3600, 4)]
    [InlineData(5399, 4)]
    [InlineData(5400, 0)]
    public void Each_slow_answer_counts_for_30_to_60_minutes(int second, int expected)
    {
        var floor = TimeoutFloor.None
            .OnAnswer(Seconds(2), Seconds(1799))
            .OnAnswer(Seconds(1), Seconds(1800))
            .OnAnswer(Seconds(0.5), Seconds(1801));

        Assert.Equal(Seconds(expected), floor.At(Seconds(second)));
    }
}
