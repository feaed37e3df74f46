using CretoAkka.Core.Links.Outbound;

namespace CretoAkka.Core.Tests.Links;

[Trait("Rule", "failure-detection")]
public sealed class StallMemoryTests
{
    private readonly StallMemory _stalls = new();

    [Fact]
    public void A_second_stall_doubles_the_timeout_until_half_an_hour_passes_without_a_stall()
    {
        Assert.Equal(0, Record(latency: 1, at: 60));
        Assert.Equal(1, Record(latency: 1, at: 400));
        Assert.Equal(1, Record(latency: 0.2, at: 2200));
        Assert.Equal(0, Record(latency: 0.2, at: 2201));
    }

    [Fact]
    public void Repeated_stalls_raise_the_timeout_to_at_most_four_times_its_usual_value()
    {
        Record(latency: 1, at: 60);
        Record(latency: 1, at: 400);
        Assert.Equal(TimeSpan.FromSeconds(2), _stalls.Steady(TimeSpan.FromSeconds(7)));
    }

    [Fact]
    public void Neither_a_slow_start_nor_a_flapping_peer_counts_as_repeated_stalls() =>
        Assert.All(Enumerable.Range(0, 100), i => Assert.Equal(0, Record(latency: 1.5, at: i * 3)));

    [Fact]
    public void An_answer_after_more_than_four_timeouts_is_no_stall() =>
        Assert.All(Enumerable.Range(0, 10), i => Assert.Equal(0, Record(latency: 2.1, at: i * 60)));

    [Theory]
    [InlineData(0.625, 15, 0)]
    [InlineData(0.626, 15, 1)]
    [InlineData(2, 15, 1)]
    [InlineData(2, 14, 0)]
    public void Stalls_take_more_than_1_25_and_up_to_4_timeouts_and_are_at_least_15_seconds_apart(
        double latency, int apart, double expected)
    {
        Record(latency: 0.1, at: 0);
        Record(latency, at: 60);
        Assert.Equal(expected, Record(latency, at: 60 + apart));
    }

    [Fact]
    public void A_third_stall_keeps_the_timeout_doubled()
    {
        Record(latency: 0.1, at: 0);
        Assert.Equal(
            [0, 1, 1], Enumerable.Range(1, 3).Select(minutes => Record(latency: 1, at: minutes * 60)).ToList());
    }

    [Fact]
    public void The_usual_timeout_is_the_shortest_of_this_half_minute_and_the_previous_one()
    {
        Record(latency: 0.1, at: 0);
        Record(latency: 1, at: 60);
        Record(latency: 1, at: 120);
        int[] times = [130, 149, 150, 179, 180];
        Assert.Equal([1, 1, 1, 1, 6], times.Select(at => Record(latency: 0.1, at, timeout: 3)).ToList());
    }

    private double Record(double latency, int at, double timeout = 0.5)
    {
        _stalls.Record(TimeSpan.FromSeconds(latency), TimeSpan.FromSeconds(timeout), TimeSpan.FromSeconds(at));
        return _stalls.Steady(TimeSpan.Zero).TotalSeconds;
    }
}
