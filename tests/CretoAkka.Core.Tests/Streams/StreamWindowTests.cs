using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;

namespace CretoAkka.Core.Tests.Streams;

/// <summary>Times are in milliseconds, and sizes in KiB.</summary>
[Trait("Rule", "queues")]
public sealed class StreamWindowTests
{
    private const int KiB = 1024;

    private SessionPolicy _policy =
        SessionPolicy.Default with { WindowMaxBytes = 16 * KiB * KiB, WindowMessagesGrow = true };
    private StreamWindow _window = new(isBulk: false);

    [Theory]
    [InlineData(false, 128, 128)]
    [InlineData(true, 128, 16)]
    [InlineData(true, 4, 4)]
    public void A_window_starts_at_the_configured_size_and_a_bulk_window_at_no_more_than_16_KiB(
        bool isBulk, int configured, int expected) =>
        Assert.Equal(expected * KiB, new StreamWindow(isBulk).Bytes(_policy with { WindowBytes = configured * KiB }));

    [Theory]
    [InlineData(false, 600)]
    [InlineData(true, 400)]
    public void A_window_is_what_the_peer_acknowledged_in_the_last_three_round_trips_and_for_bulk_in_two(
        bool isBulk, int period)
    {
        _window = new(isBulk);

        Assert.Equal(1000, Ack(1000, roundTrip: 200, at: 1000));
        Assert.Equal(3000, Ack(2000, roundTrip: 200, at: 1200));
        Assert.Equal(3000, Ack(0, roundTrip: 200, at: 999 + period));
        Assert.Equal(2000, Ack(0, roundTrip: 200, at: 1000 + period));
        Assert.InRange(Ack(0, roundTrip: 200, at: 1200 + period), 16, 128);
    }

    [Theory]
    [InlineData(37, 128)]
    [InlineData(38, 2000)]
    public void Acknowledgements_within_a_sixteenth_of_the_period_are_forgotten_together(int apart, int expected)
    {
        Ack(1000, roundTrip: 200, at: 1000);
        Ack(2000, roundTrip: 200, at: 1000 + apart);

        Assert.Equal(expected, Ack(0, roundTrip: 200, at: 1600));
    }

    [Theory]
    [InlineData(false, 500, 500)]
    [InlineData(false, 2000, 768)]
    [InlineData(false, 8000, 1500)]
    [InlineData(true, 500, 100)]
    public void A_short_link_gets_what_it_carries_in_100_ms_up_to_768_KiB_and_bulk_messages_a_fifth(
        bool isBulk, int acknowledged, int expected)
    {
        _window = new(isBulk);
        Ack(acknowledged / 2, roundTrip: 6.25, at: 1000);

        Assert.Equal(expected, Ack(acknowledged / 2, roundTrip: 6.25, at: 1099));
    }

    [Theory]
    [InlineData(256, 62.5)]
    [InlineData(2000, 128)]
    public void A_bulk_window_assumes_one_megabit_per_second_up_to_the_configured_size(int roundTrip, double expected)
    {
        _window = new(isBulk: true);

        Assert.Equal(expected, Ack(1, roundTrip, at: 1000));
    }

    [Theory]
    [InlineData(0, 128)]
    [InlineData(300, 300)]
    public void A_window_never_exceeds_its_maximum_and_is_fixed_without_one(int maximum, int expected)
    {
        _policy = _policy with { WindowMaxBytes = maximum * KiB };

        Assert.Equal(expected, Ack(5000, roundTrip: 200, at: 1000));
    }

    [Theory]
    [InlineData(true, 4 * 2048)]
    [InlineData(false, 2048)]
    public void The_limit_in_messages_grows_with_the_window_unless_the_user_has_set_it(bool grows, int expected)
    {
        _policy = _policy with { WindowMessagesGrow = grows };
        Ack(4 * 128, roundTrip: 200, at: 1000);

        Assert.Equal(expected, _window.Messages(_policy));
    }

    [Fact]
    public void A_small_bulk_window_keeps_the_configured_limit_in_messages() =>
        Assert.Equal(2048, new StreamWindow(isBulk: true).Messages(_policy));

    [Theory]
    [InlineData(true, 3 * 128)]
    [InlineData(false, 128)]
    public void Small_messages_count_for_their_share_of_a_window_whose_limit_in_messages_grows(bool grows, int expected)
    {
        _policy = _policy with { WindowMessagesGrow = grows };

        Assert.Equal(expected, Ack(1, roundTrip: 200, at: 1000, messages: 3 * 2048));
    }

    [Theory]
    [InlineData(false, 1000)]
    [InlineData(true, 48)]
    public void Only_the_bulk_window_shrinks_during_a_rest(bool isBulk, int expected)
    {
        _window = new(isBulk);
        Ack(1000, roundTrip: 200, at: 1000);

        Assert.Equal(expected, (int)Ack(1, roundTrip: 200, at: 60_000, isBusy: false));
    }

    [Fact]
    public void A_window_shrinks_once_its_stream_has_been_busy_for_three_round_trips()
    {
        Ack(1000, roundTrip: 200, at: 1000, isBusy: false);

        Assert.Equal([1000, 1000, 200], ((int[])[5000, 5599, 5600]).Select(at => Ack(100, roundTrip: 200, at)));
    }

    [Fact]
    public void A_rest_keeps_the_size_that_the_busy_stream_had_last()
    {
        Ack(1000, roundTrip: 200, at: 1000);
        Ack(1000, roundTrip: 200, at: 1600);

        Assert.Equal(1000, Ack(1, roundTrip: 200, at: 2200, isBusy: false));
    }

    private double Ack(int size, double roundTrip, int at, int messages = 0, bool isBusy = true)
    {
        _window.OnAck(
            messages, size * KiB, isBusy, _policy, TimeSpan.FromMilliseconds(roundTrip), TimeSpan.FromMilliseconds(at));
        return (double)_window.Bytes(_policy) / KiB;
    }
}
