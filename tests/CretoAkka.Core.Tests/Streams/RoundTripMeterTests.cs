using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Streams;

/// <summary>Times are in milliseconds.</summary>
[Trait("Rule", "queues")]
public sealed class RoundTripMeterTests
{
    private readonly RoundTripMeter _meter = new();

    [Fact]
    public void An_ordinary_marker_gives_the_first_value_and_can_then_only_lower_it() =>
        Assert.Equal([80, 80, 60], new[] { Settle(1, latency: 80), Settle(2, latency: 200), Settle(3, latency: 60) });

    [Fact]
    public void Only_the_first_marker_that_was_chosen_to_measure_can_raise_the_value()
    {
        Settle(1, latency: 80);
        _meter.MeasureWith(3);
        _meter.MeasureWith(4);

        Assert.Equal(
            [80, 200, 200], new[] { Settle(2, latency: 150), Settle(3, latency: 200), Settle(4, latency: 300) });
    }

    [Fact]
    public void A_measurement_whose_marker_gave_no_latency_makes_way_for_the_next()
    {
        Settle(1, latency: 80);
        _meter.MeasureWith(2);
        _meter.OnSettled(new(2, MarkerOutcome.Success, null), TimeSpan.Zero);
        _meter.MeasureWith(3);

        Assert.Equal(200, Settle(3, latency: 200));
    }

    [Fact]
    public void A_latency_of_zero_counts_as_a_measurement()
    {
        Settle(1, latency: 0);
        Settle(2, latency: 100);

        Assert.Equal(TimeSpan.FromTicks(1), _meter.Value);
    }

    [Theory]
    [InlineData(10, 1000, 1000)]
    [InlineData(500, 10_000, 2000)]
    public void A_drain_begins_after_20_round_trips_and_may_last_for_4_but_both_take_at_least_a_second(
        int latency, int after, int lasts)
    {
        Settle(1, latency, at: 7000);

        Assert.False(_meter.TryBeginDrain(Ms(7000 + after - 1)));
        Assert.Null(_meter.DrainDeadline);
        Assert.True(_meter.TryBeginDrain(Ms(7000 + after)));
        Assert.Equal(Ms(7000 + after + lasts), _meter.DrainDeadline);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(8)]
    public void A_marker_that_repeats_or_lowers_the_value_does_not_delay_the_next_drain(int latency)
    {
        Settle(1, latency: 10);
        Settle(2, latency, at: 900);

        Assert.True(_meter.TryBeginDrain(Ms(1000)));
    }

    [Fact]
    public void No_drain_begins_before_the_first_value_or_during_a_measurement_or_another_drain()
    {
        Assert.False(_meter.TryBeginDrain(Ms(5000)));
        Settle(1, latency: 10);
        _meter.MeasureWith(2);
        Assert.False(_meter.TryBeginDrain(Ms(5000)));
        Settle(3, latency: 20);
        Assert.True(_meter.TryBeginDrain(Ms(5000)));
        Assert.False(_meter.TryBeginDrain(Ms(5000)));
    }

    [Fact]
    public void The_wait_for_the_next_drain_counts_from_the_end_of_the_last()
    {
        Settle(1, latency: 10);
        _meter.TryBeginDrain(Ms(1000));
        _meter.EndDrain(Ms(1500));

        Assert.False(_meter.TryBeginDrain(Ms(2499)));
        Assert.True(_meter.TryBeginDrain(Ms(2500)));
    }

    private double Settle(long marker, int latency, int at = 0)
    {
        _meter.OnSettled(new(marker, MarkerOutcome.Success, Ms(latency)), Ms(at));
        return _meter.Value.TotalMilliseconds;
    }
}
