using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "trips")]
public class OutcomeWindowTests
{
    private static readonly TimeSpan Span = TimeSpan.FromSeconds(32);

    private static OutcomeWindow ByCount(double rate = 0.5, int minimum = 20, int capacity = 100) =>
        new(new FailureRateRule(rate, minimum, capacity, Span: null));

    private static OutcomeWindow ByTime(double rate = 0.5, int minimum = 20) =>
        new(new FailureRateRule(rate, minimum, minimum, Span));

    private static bool Fails(OutcomeWindow window, int times, TimeSpan now = default)
    {
        var trips = false;
        for (var i = 0; i < times; i++)
            trips = window.Fail(now);
        return trips;
    }

    [Fact]
    public void Fewer_outcomes_than_the_minimum_never_trip()
    {
        var window = ByCount();

        Assert.False(Fails(window, 19));
        Assert.True(window.Fail(default));
    }

    [Fact]
    public void A_time_window_is_lengthened_until_rare_outcomes_reach_the_minimum()
    {
        var window = ByTime();
        window.Spacing = Span / 10;
        var failed = 0;
        while (!window.Fail(window.Spacing * ++failed) && failed < 100)
            Assert.True(window.Count <= 26);

        Assert.Equal(20, failed);
        Assert.Equal(20, window.Count);
    }

    [Fact]
    public void A_time_window_is_not_lengthened_if_outcomes_are_frequent()
    {
        var (plain, spaced) = (ByTime(), ByTime());
        spaced.Spacing = Span / 25;
        for (var at = TimeSpan.Zero; at < 3 * Span; at += Span / 25)
        {
            Assert.Equal(plain.Fail(at), spaced.Fail(at));
            Assert.Equal(plain.Count, spaced.Count);
        }
    }

    [Theory]
    [InlineData(0.5, 50, 50)]
    [InlineData(0.07, 7, 93)]
    [InlineData(0.1, 10, 90)]
    [InlineData(0.29, 29, 71)]
    [InlineData(1.0, 100, 0)]
    public void The_rule_trips_exactly_at_the_failure_rate(double rate, int failures, int successes)
    {
        var window = ByCount(rate, minimum: 100);
        window.Succeed(successes, default);

        Assert.True(Fails(window, failures));

        window.Clear();
        window.Succeed(successes + 1, default);
        Assert.False(Fails(window, failures - 1));
    }

    [Fact]
    public void New_outcomes_evict_the_oldest_outcomes()
    {
        var window = ByCount();
        Fails(window, 19);
        window.Succeed(100, default);

        Assert.Equal((100, 0), (window.Count, window.Failures));
        Assert.False(Fails(window, 49));
        Assert.True(window.Fail(default));
    }

    [Fact]
    public void An_outcome_expires_with_its_slice_before_it_is_a_whole_span_old()
    {
        var window = ByTime();
        Fails(window, 19);

        Assert.False(window.Fail(Span));

        window.Clear();
        Fails(window, 19);
        Assert.True(window.Fail(Span - TimeSpan.FromTicks(1)));
    }

    [Fact]
    public void The_session_rule_trips_when_ten_of_twenty_outcomes_fail_in_thirty_seconds()
    {
        var window = new OutcomeWindow(new FailureRateRule(0.5, 20, 20, TimeSpan.FromSeconds(30)));
        var now = TimeSpan.FromHours(1);
        var trips = false;

        for (var i = 0; i < 20; i++)
        {
            Assert.False(trips);
            now += TimeSpan.FromSeconds(1);
            if (i % 2 == 0)
                window.Succeed(1, now);
            else
                trips = window.Fail(now);
        }

        Assert.True(trips);
    }

    [Fact]
    public void A_time_that_goes_backwards_is_treated_as_the_latest_time()
    {
        var window = ByTime(minimum: 2);
        window.Fail(TimeSpan.FromSeconds(100));

        Assert.True(window.Fail(TimeSpan.FromSeconds(10)));
        Assert.Equal((2, 2), (window.Count, window.Failures));
    }

    [Fact]
    public void A_slice_with_a_saturated_success_count_keeps_the_failure_rate_low()
    {
        var window = ByTime(minimum: 1);

        window.Succeed(long.MaxValue, default);
        window.Succeed(long.MaxValue, default);

        Assert.Equal(uint.MaxValue, window.Count);
        Assert.False(window.Fail(default));
    }

    [Fact]
    public void A_window_is_small()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var window = ByTime();
        Fails(window, 1_000);
        var session = GC.GetAllocatedBytesForCurrentThread() - before;

        before = GC.GetAllocatedBytesForCurrentThread();
        window = ByCount();
        Fails(window, 1_000);
        var calls = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.InRange(session, 1, 500);
        Assert.InRange(calls, 1, 250);
    }

    [Fact]
    public void Cleared_outcomes_are_not_subtracted_again()
    {
        var window = ByCount(minimum: 2, capacity: 2);
        Fails(window, 2);
        window.Clear();
        window.Succeed(2, default);

        Assert.Equal((2, 0), (window.Count, window.Failures));
    }

    [Fact]
    public void A_failure_that_evicts_another_failure_leaves_the_count_unchanged()
    {
        var window = ByCount(rate: 0.6, minimum: 3, capacity: 3);
        window.Succeed(1, default);
        window.Fail(default);
        window.Succeed(2, default);

        Assert.False(window.WouldTrip(default));
        Assert.False(window.Fail(default));
        Assert.True(window.Fail(default));
    }

    [Fact]
    public void Adding_zero_successes_does_not_move_the_window()
    {
        var window = ByTime();
        Fails(window, 3);
        window.Succeed(0, 2 * Span);

        Assert.Equal(3, window.Count);
    }
}
