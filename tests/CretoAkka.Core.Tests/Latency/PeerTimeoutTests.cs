using CretoAkka.Core.Latency;

namespace CretoAkka.Core.Tests.Latency;

[Trait("Rule", "timeouts")]
public class PeerTimeoutTests
{
    private static readonly AdaptiveTimeoutPolicy Policy = AdaptiveTimeoutPolicy.Default;
    private static readonly TimeSpan Median = Ms(500);

    private readonly PeerTimeout _peer = new(Policy);

    [Fact]
    public void A_new_peer_has_the_base_timeout()
    {
        Assert.Equal(Policy.BaseTimeout, _peer.InForce);
        Answer(9, Ms(50));
        Assert.Equal(Policy.BaseTimeout, _peer.Recompute(Median));
    }

    [Fact]
    public void Samples_move_the_timeout_only_when_it_is_recomputed()
    {
        Answer(10, Ms(150));
        Assert.Equal(Policy.BaseTimeout, _peer.InForce);
        Assert.Equal(Ms(300), _peer.Recompute(Median));
        Assert.Equal(Ms(300), _peer.InForce);
    }

    [Fact]
    public void A_new_incarnation_keeps_the_timeout_in_force_until_ten_new_samples()
    {
        Answer(100, Ms(150));
        _peer.Recompute(Median);

        _peer.BeginIncarnation();
        Answer(9, Ms(60));
        Assert.Equal(Ms(300), _peer.Recompute(Median));
        Answer(1, Ms(60));
        Assert.Equal(Ms(120), _peer.Recompute(Median));
    }

    [Fact]
    public void An_inherited_timeout_follows_the_cap_of_the_median_down_and_up()
    {
        Answer(100, Ms(12_000));
        Assert.Equal(Ms(20_000), _peer.Recompute(Ms(5_000)));
        _peer.BeginIncarnation();
        Assert.Equal(Ms(12_000), _peer.Recompute(Ms(3_000)));
        Assert.Equal(Ms(20_000), _peer.Recompute(Ms(9_000)));
    }

    [Fact]
    public void The_timeout_recovers_from_three_slow_answers_once_fast_answers_follow()
    {
        Answer(100, Ms(100));
        var before = _peer.Recompute(Median);
        Answer(3, Ms(9_000));
        Assert.Equal(2 * 2 * before, _peer.Recompute(Median)); // Samples are clipped at twice the timeout.

        Answer(200, Ms(100));
        Assert.InRange(_peer.Recompute(Median), before / 2, before * 2);
    }

    [Fact]
    public void A_peer_that_answers_ever_later_cannot_raise_its_timeout_beyond_the_cap()
    {
        for (var i = 0; i < 2_000; i++)
        {
            _peer.Record(_peer.InForce * 0.99);
            Assert.InRange(_peer.Recompute(Median), Policy.MinTimeout, Policy.BaseTimeout);
        }
    }

    [Theory]
    [InlineData(5_000, false)]
    [InlineData(5_001, true)]
    public void The_median_matters_only_above_the_base_timeout(int milliseconds, bool matters)
    {
        Answer(10, Ms(milliseconds)); // The uncapped timeout is twice this latency. The base timeout is 10 s.
        Assert.Equal(matters, _peer.DependsOnMedian);
        Assert.Equal(matters, _peer.Recompute(Ms(1_000_000)) != _peer.Recompute(TimeSpan.Zero));
    }

    [Fact]
    public void The_timeout_adapts_to_a_peer_that_becomes_ten_times_slower()
    {
        Answer(100, Ms(60));
        Assert.Equal(Ms(120), _peer.Recompute(Median));

        // Each sample may double the timeout, so a tenfold increase needs a few samples, not a full window.
        for (var i = 0; i < 10; i++)
        {
            Answer(1, Ms(600));
            _peer.Recompute(Median);
        }
        Assert.Equal(Ms(1200), _peer.InForce);
    }

    [Fact]
    public void The_median_includes_only_peers_with_enough_samples()
    {
        var (fast, slow, silent) = (Measured(Ms(100)), Measured(Ms(300)), new PeerTimeout(Policy));

        Assert.Equal(fast.InForce, PeerTimeout.MedianOf([fast, slow, silent, silent, silent]));
    }

    [Fact]
    public void The_median_includes_all_peers_if_fewer_than_two_have_enough_samples() =>
        Assert.Equal(
            Policy.BaseTimeout,
            PeerTimeout.MedianOf([Measured(Ms(100)), new PeerTimeout(Policy), new PeerTimeout(Policy)]));

    [Fact]
    public void Without_samples_a_new_base_timeout_replaces_the_old_one()
    {
        _peer.Follow(Policy with { BaseTimeout = Ms(3000) });

        Assert.Equal(Ms(3000), _peer.Recompute(Median));
    }

    [Fact]
    public void A_timeout_inherited_from_an_earlier_incarnation_survives_a_new_base_timeout()
    {
        Answer(10, Ms(150));
        _peer.Recompute(Median);
        _peer.BeginIncarnation();

        _peer.Follow(Policy with { BaseTimeout = Ms(3000) });

        Assert.Equal(Ms(300), _peer.Recompute(Median));
    }

    [Theory]
    [InlineData(10, 300)]
    [InlineData(9, 10_000)]
    public void Changing_max_samples_clears_the_window_and_keeps_a_measured_timeout(int answers, int expected)
    {
        Answer(answers, Ms(150));
        _peer.Recompute(Median);

        _peer.Follow(Policy with { MaxSamples = 50 });

        Assert.Equal((50, 0), (_peer.Window.Capacity, _peer.Window.Count));
        Assert.Equal(Ms(expected), _peer.Recompute(Median));
    }

    [Fact]
    public void New_settings_with_the_same_max_samples_keep_the_samples()
    {
        Answer(10, Ms(150));

        _peer.Follow(Policy with { Multiplier = 3 });

        Assert.Equal(Ms(450), _peer.Recompute(Median));
    }

    private static PeerTimeout Measured(TimeSpan latency)
    {
        var peer = new PeerTimeout(Policy);
        for (var i = 0; i < Policy.MinSamples; i++)
            peer.Record(latency);
        peer.Recompute(Median);
        return peer;
    }

    [Fact]
    public void A_slow_answer_expires_after_twenty_seconds_even_if_fast_answers_are_rare()
    {
        Answer(10, Ms(4_000));
        Assert.Equal(Ms(8_000), _peer.Recompute(Median));

        for (var second = 0; second <= 20; second++)
        {
            Answer(1, Ms(10));
            _peer.Expire(TimeSpan.FromSeconds(second));
        }
        Assert.Equal(Policy.MinTimeout, _peer.Recompute(Median));
    }

    [Fact]
    public void Samples_of_earlier_periods_expire_at_the_end_of_a_period()
    {
        Answer(30, Ms(50));
        _peer.Expire(TimeSpan.Zero);
        Answer(20, Ms(50));
        _peer.Expire(TimeSpan.FromSeconds(10) - Ms(1));
        Assert.Equal(50, _peer.Window.Count);
        _peer.Expire(TimeSpan.FromSeconds(10));
        Assert.Equal(20, _peer.Window.Count);
    }

    [Fact]
    public void A_peer_without_samples_gets_a_new_base_timeout_even_if_the_window_changes_too()
    {
        _peer.Follow(Policy with { BaseTimeout = TimeSpan.FromSeconds(3), MaxSamples = 50 });

        Assert.Equal(TimeSpan.FromSeconds(3), _peer.Recompute(TimeSpan.FromSeconds(10)));
    }

    [Fact]
    public void The_minimum_number_of_samples_never_expires()
    {
        Answer(100, Ms(150));
        for (var minute = 0; minute < 100; minute++)
        {
            Answer(1, Ms(150));
            _peer.Expire(TimeSpan.FromMinutes(minute));
            Assert.InRange(_peer.Window.Count, Policy.MinSamples, Policy.MaxSamples);
        }
        Assert.Equal((Policy.MinSamples, Ms(300)), (_peer.Window.Count, _peer.Recompute(Median)));
    }

    private void Answer(int times, TimeSpan latency)
    {
        for (var i = 0; i < times; i++)
            _peer.Record(latency);
    }
}
