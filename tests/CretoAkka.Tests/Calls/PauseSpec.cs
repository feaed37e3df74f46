using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Ticks come every 100 ms. A gap of more than 250 ms is a pause.</summary>
[Trait("Rule", "local-pauses")]
public class PauseSpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    public void A_tick_that_comes_250_ms_late_is_not_a_pause()
    {
        Assert.True(Circuits.TryAcquire(Node2, out _));
        Pass(TimeSpan.FromMilliseconds(800));
        StandStill(TimeSpan.FromMilliseconds(250));
        Assert.Equal((1L, 0L), (Circuits.GetStats(Node2).Timeouts, Circuits.GetStats(Node2).Neutral));
    }

    [Fact]
    public void A_longer_gap_releases_each_permit_as_neutral()
    {
        Assert.True(Circuits.TryAcquire(Node2, out _));
        Pass(TimeSpan.FromMilliseconds(800));
        StandStill(TimeSpan.FromMilliseconds(251));
        Assert.Equal((0L, 1L), (Circuits.GetStats(Node2).Timeouts, Circuits.GetStats(Node2).Neutral));
    }

    [Fact]
    public void An_outcome_after_a_pause_does_not_count_for_the_peer()
    {
        Assert.True(Circuits.TryAcquire(Node2, out var permit));
        Assert.True(Circuits.TryAcquire(Node2, out _));
        Pass(TimeSpan.FromMilliseconds(200));
        StandStill(TimeSpan.FromSeconds(20));

        Assert.Equal(CompletionReply.Stale, Circuits.Complete(permit, Outcome.Failure));
        Pass(TimeSpan.FromSeconds(3));
        var stats = Circuits.GetStats(Node2);
        Assert.Equal((0L, 2L), (stats.Failures, stats.Neutral));
    }

    [Fact]
    public async Task After_a_pause_a_call_gets_exactly_one_more_full_timeout()
    {
        var call = Circuits.ExecuteAsync(Node2, _ => new TaskCompletionSource<int>().Task).AsTask();
        Pass(TimeSpan.FromMilliseconds(800));
        StandStill(TimeSpan.FromSeconds(2));
        Pass(TestSettings.RequestTimeout - TimeSpan.FromMilliseconds(1));
        Assert.False(call.IsCompleted);

        Pass(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAsync<CircuitTimeoutException>(() => call);
        Assert.Equal(0, Circuits.GetStats(Node2).Failures);
    }

    [Fact]
    public void A_probe_does_not_reopen_the_circuit_because_the_process_stood_still()
    {
        Fail(Node2, 3);
        Pass(TestSettings.OpenTimeout);
        Assert.True(Circuits.TryAcquire(Node2, out _));
        StandStill(TimeSpan.FromSeconds(2));
        Pass(2 * TestSettings.RequestTimeout);

        var stats = Circuits.GetStats(Node2);
        Assert.Equal((CircuitState.HalfOpen, 0, 3L), (stats.State, stats.ProbesInFlight, stats.Failures));
    }
}

/// <summary>Ticks come every 500 ms, so a gap of one tick is not a pause.</summary>
[Trait("Rule", "local-pauses")]
public class SlowTicksSpec() : CircuitTestKit(
    TestSettings.Peer with { RequestTimeout = TimeSpan.FromSeconds(5) })
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    public void A_long_tick_interval_is_not_a_pause()
    {
        Assert.True(Circuits.TryAcquire(Node2, out _));
        Pass(TimeSpan.FromSeconds(5.5));
        Assert.Equal((1L, 0L), (Circuits.GetStats(Node2).Timeouts, Circuits.GetStats(Node2).Neutral));
    }
}
