using CretoAkka.Core.Links;

namespace CretoAkka.Core.Tests.Links;

[Trait("Decision", "D18")]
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

    private double Record(double latency, int at)
    {
        _stalls.Record(TimeSpan.FromSeconds(latency), TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(at));
        return _stalls.Steady(TimeSpan.Zero).TotalSeconds;
    }
}
