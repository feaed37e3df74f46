using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

[Trait("Rule", "rate-limit")]
public class OpenRateLimitTests
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(100);

    private OpenRateLimit _pace = new(TimeSpan.FromSeconds(1));

    [Fact]
    public void A_burst_is_limited_to_four_frames()
    {
        for (var frame = 1; frame <= 4; frame++)
        {
            Assert.Equal(OpenRateLimit.FrameBytes, _pace.Allowance(Start));
            Send(0);
            Assert.Equal(frame, _pace.Frame);
        }
        Assert.Equal(0, _pace.Allowance(Start));
    }

    [Fact]
    public void A_token_is_refilled_every_250_ms_once_the_last_frame_is_acknowledged_including_its_round_trip()
    {
        SpendAll();
        Assert.Equal(0, _pace.Allowance(At(999)));
        _pace = _pace.Acknowledged(4, At(100));
        Assert.Equal(At(250), _pace.NextAt(At(100)));
        Assert.Equal(0, _pace.Allowance(At(249)));
        Assert.Equal(OpenRateLimit.FrameBytes, _pace.Allowance(At(250)));
    }

    [Fact]
    public void A_frame_with_a_long_round_trip_earns_only_one_token()
    {
        SpendAll();
        _pace = _pace.Acknowledged(4, At(900));
        Send(900);
        Assert.Equal(0, _pace.Allowance(At(900)));
        _pace = _pace.Acknowledged(5, At(901));
        Assert.Equal(At(1150), _pace.NextAt(At(901)));
    }

    [Fact]
    public void A_duplicate_acknowledgement_earns_nothing()
    {
        SpendAll();
        _pace = _pace.Acknowledged(4, At(100)).Acknowledged(4, At(200));
        Assert.Equal(At(250), _pace.NextAt(At(200)));
    }

    [Fact]
    public void Credit_accumulates_across_frames()
    {
        SpendAll();
        _pace = _pace.Acknowledged(4, At(0));
        Send(400);
        _pace = _pace.Acknowledged(5, At(450));
        Assert.Equal(At(500), _pace.NextAt(At(450)));
    }

    [Fact]
    public void No_more_than_four_tokens_are_saved()
    {
        Send(0);
        _pace = _pace.Acknowledged(1, At(0));
        for (var i = 0; i < 4; i++)
            Send(60_000);
        Assert.Equal(0, _pace.Allowance(At(60_000)));
    }

    [Fact]
    public void Acknowledging_an_earlier_frame_refills_no_token()
    {
        SpendAll();
        _pace = _pace.Acknowledged(3, At(0));
        Assert.Equal(0, _pace.Allowance(At(999)));
    }

    [Fact]
    public void Without_an_acknowledgement_a_small_frame_is_sent_at_intervals_that_double_up_to_8_s()
    {
        SpendAll();
        var at = 0;
        foreach (var seconds in new[] { 1, 2, 4, 8, 8 })
        {
            at += seconds * 1000;
            Assert.Equal(At(at), _pace.NextAt(At(at - 1)));
            Assert.Equal(0, _pace.Allowance(At(at - 1)));
            Assert.Equal(OpenRateLimit.ProbeBytes, _pace.Allowance(At(at)));
            Send(at);
        }
    }

    [Fact]
    public void Activity_of_the_peer_resets_the_probe_interval()
    {
        SpendAll();
        Send(1000);
        Send(3000);
        Assert.Equal(At(7000), _pace.NextAt(At(3000)));
        _pace = _pace.OnPeerActivity();
        Assert.Equal(At(4000), _pace.NextAt(At(3000)));
        Send(4000);
        Assert.Equal(At(5000), _pace.NextAt(At(4000)));
        Send(5000);
        Assert.Equal(At(7000), _pace.NextAt(At(5000)));
    }

    [Fact]
    public void An_oversized_message_delays_the_next_frame_proportionally()
    {
        SpendAll();
        _pace = _pace.Sent((2 * OpenRateLimit.ProbeBytes) + 1, At(1000));
        Assert.Equal(At(1000 + (3 * 2000)), _pace.NextAt(At(1000)));
    }

    [Fact]
    public void An_acknowledged_frame_resumes_the_token_refill()
    {
        SpendAll();
        Send(1000);
        _pace = _pace.Acknowledged(5, At(1100));
        Assert.Equal(At(1250), _pace.NextAt(At(1100)));
        Assert.Equal(OpenRateLimit.FrameBytes, _pace.Allowance(At(1250)));
    }

    [Fact]
    public void A_probe_interval_above_8_s_does_not_change()
    {
        _pace = new OpenRateLimit(TimeSpan.FromSeconds(20));
        SpendAll();
        Send(20_000);
        Assert.Equal(At(40_000), _pace.NextAt(At(20_000)));
    }

    [Fact]
    public void A_probe_interval_of_zero_is_refused() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new OpenRateLimit(TimeSpan.Zero));

    [Fact]
    public void A_frame_of_exactly_the_allowance_costs_one_interval()
    {
        SpendAll();
        _pace = _pace.Sent(OpenRateLimit.ProbeBytes, At(1000));
        Assert.Equal(At(3000), _pace.NextAt(At(1000)));
    }

    private static TimeSpan At(int milliseconds) => Start + TimeSpan.FromMilliseconds(milliseconds);

    private void Send(int at) => _pace = _pace.Sent(1, At(at));

    private void SpendAll()
    {
        for (var i = 0; i < 4; i++)
            Send(0);
    }
}
