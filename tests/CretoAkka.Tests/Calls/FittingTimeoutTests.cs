using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>The timeout of a call after fast calls have lowered its peer's adaptive timeout.</summary>
[Trait("Rule", "timeouts")]
public sealed class FittingTimeoutTests()
    : CallingNodeTest("creto.circuit-breaker.adaptive-timeout { base-timeout = 2s, shortens-calls = on }")
{
    private static readonly TimeSpan Trained = Seconds(0.1);
    private static readonly TimeSpan Base = Seconds(2);

    [Fact]
    public void A_call_to_a_healthy_peer_gets_the_trained_timeout()
    {
        Train();

        Assert.Equal(Trained, TimeoutOf());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("append")]
    public void A_probe_gets_the_base_timeout(string? kind)
    {
        HalfOpenAfterTraining(kind);

        Assert.Equal(Base, TimeoutOf(new() { Kind = kind }));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("append")]
    public void After_a_recovery_calls_get_the_base_timeout_until_enough_are_answered(string? kind)
    {
        HalfOpenAfterTraining(kind);
        Calls("b", Outcome.Success, 2 + 9, kind);
        Assert.Equal(Base, TimeoutOf(new() { Kind = kind }));

        Calls("b", Outcome.Success, 1, kind);

        Assert.InRange(TimeoutOf(new() { Kind = kind }), Trained, Base / 2);
    }

    [Fact]
    public void A_permit_of_a_half_open_circuit_lasts_for_the_base_timeout()
    {
        HalfOpenAfterTraining();
        Assert.True(Circuits.TryAcquire("b", out var permit));
        Pass(1.9);

        Assert.Equal(CompletionReply.Recorded, Circuits.Complete(permit, Outcome.Success));
    }

    [Fact]
    public void A_probe_that_names_a_timeout_keeps_it()
    {
        HalfOpenAfterTraining();

        Assert.Equal(Seconds(0.3), TimeoutOf(new() { Timeout = Seconds(0.3) }));
    }

    [Fact]
    public void Without_the_adaptive_timeout_a_probe_gets_the_request_timeout()
    {
        HalfOpenAfterTraining("append");
        Circuits.UpdateSettings(
            Circuits.Settings.Default with { AdaptiveTimeout = null, RequestTimeout = Seconds(0.3) });
        Virtual.Settle();

        Assert.Equal(Seconds(0.3), TimeoutOf(new() { Kind = "append" }));
    }

    [Fact]
    public void Each_kind_has_its_own_latencies_and_timeout()
    {
        Train("heartbeat");

        Assert.Equal(20, Circuits.GetLatencyStats("b", "heartbeat").Samples);
        Assert.Equal(
            (0, 0), (Circuits.GetLatencyStats("b", "snapshot").Samples, Circuits.GetLatencyStats("b").Samples));
        Assert.Equal(Trained, TimeoutOf(new() { Kind = "heartbeat" }));
        Assert.Equal(Base, TimeoutOf(new() { Kind = "snapshot" }));
        Assert.Equal(Base, TimeoutOf());
    }

    [Fact]
    public async Task A_slow_kind_is_limited_by_the_same_kind_of_other_peers_and_not_by_their_fast_calls()
    {
        var settings = Circuits.Settings.Default;
        Circuits.UpdateSettings(settings with { AdaptiveTimeout = settings.AdaptiveTimeout! with { MinSamples = 1 } });
        Train("heartbeat");
        Calls("c", Outcome.Success, 1, "heartbeat");
        var answer = new TaskCompletionSource<int>();
        var snapshot = Circuits.ExecuteAsync("b", _ => answer.Task, options: new() { Kind = "snapshot" }).AsTask();
        Pass(1.5);
        answer.SetResult(1);
        Assert.Equal(1, await snapshot); // The call ends on another thread, and no time may pass until then.

        Virtual.PassUntil(() => Circuits.GetLatencyStats("b", "snapshot").Timeout == Seconds(3), Seconds(5));
    }

    [Fact]
    public void Kinds_beyond_the_bound_share_the_latencies_of_the_peer_and_the_log_says_so_once()
    {
        EventFilter.Warning(contains: "more than 16 kinds").ExpectOne(() =>
        {
            for (var kind = 0; kind < 20; kind++)
                Calls("b", Outcome.Success, 1, $"kind-{kind}");
        });
        Pass(0.1);

        Assert.Equal((1, 4), (Circuits.GetLatencyStats("b", "kind-15").Samples, Circuits.GetLatencyStats("b").Samples));
    }

    private void Train(string? kind = null)
    {
        Calls("b", Outcome.Success, 20, kind);
        Pass(0.1);
    }

    private void HalfOpenAfterTraining(string? kind = null)
    {
        Train(kind);
        Virtual.Bring("b", CircuitState.HalfOpen);
    }

    private TimeSpan TimeoutOf(CallOptions? options = null)
    {
        var before = Circuits.GetStats("b").Timeouts;
        var call = Hang("b", options);
        Virtual.PassUntil(() => Circuits.GetStats("b").Timeouts > before, Seconds(5));
        return Assert.Throws<CircuitTimeoutException>(() => call.GetAwaiter().GetResult()).Timeout;
    }
}
