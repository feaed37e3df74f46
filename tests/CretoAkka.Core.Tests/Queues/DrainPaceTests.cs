using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

[Trait("Rule", "queues")]
public class DrainPaceTests
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(100);

    [Fact]
    public void Without_a_recovery_there_is_no_rate_limit()
    {
        var pace = new DrainPace(10);
        pace.Take();

        Assert.True(pace.Allows(Start));
        Assert.Equal(TimeSpan.Zero, pace.NextAt);
    }

    [Fact]
    public void The_backlog_is_rate_limited_and_later_messages_leave_at_once()
    {
        var pace = new DrainPace(10);
        pace.Begin(2, Start);
        Assert.False(pace.Allows(Start));
        Assert.Equal(At(100), pace.NextAt);

        Assert.False(pace.Allows(At(50)));
        Assert.Equal(At(100), pace.NextAt);
        Assert.True(pace.Allows(At(100)));
        Assert.Equal(TimeSpan.Zero, pace.NextAt);

        pace.Take();
        Assert.False(pace.Allows(At(100)));
        Assert.True(pace.Allows(At(200)));
        pace.Take();
        Assert.True(pace.Allows(At(200)));
    }

    [Fact]
    public void A_burst_is_limited_to_32_messages()
    {
        var pace = new DrainPace(10);
        pace.Begin(100, Start);

        var left = 0;
        for (; pace.Allows(At(60_000)); left++)
            pace.Take();

        Assert.Equal(32, left);
    }

    [Fact]
    public void A_wait_lasts_at_least_ten_milliseconds()
    {
        var pace = new DrainPace(1000);
        pace.Begin(1, Start);

        Assert.Equal(At(10), pace.NextAt);
    }

    private static TimeSpan At(int milliseconds) => Start + TimeSpan.FromMilliseconds(milliseconds);
}
