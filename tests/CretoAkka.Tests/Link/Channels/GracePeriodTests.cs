using CretoAkka.Channels;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;

namespace CretoAkka.Tests.Channels;

[Trait("Rule", "queues")]
public sealed class GracePeriodTests
{
    private static readonly FallbackSettings Defaults = CretoConfiguration.Reference.ToSettings().Fallback;

    [Theory]
    [InlineData(true, 0, 100)]
    [InlineData(false, 0, 0)]
    [InlineData(true, 100, 0)]
    public void The_time_of_a_peer_counts_from_its_last_answer_only_if_its_target_is_stuck_and_no_rate_drains_it(
        bool isStuck, int drainRate, int countsFrom)
    {
        var grace = new GracePeriod(Defaults with { DrainRate = drainRate }, began: Seconds(0), length: Seconds(60));

        grace.OnHeard(isStuck ? SignOfLife.WhileTargetIsStuck : SignOfLife.None, isData: false, Seconds(100));

        Assert.Equal(Seconds(countsFrom + 5), grace.NextChange(Seconds(countsFrom)));
        Assert.Equal(QueueBounds.Bytes, grace.BoundsAt(Seconds(countsFrom + 59)));
        Assert.Equal(QueueBounds.BytesAndCount, grace.BoundsAt(Seconds(countsFrom + 60)));
    }
}
