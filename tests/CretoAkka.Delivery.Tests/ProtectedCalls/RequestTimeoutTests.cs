using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "timeouts")]
public sealed class RequestTimeoutTests : CallingNode
{
    [Fact]
    public void Calls_get_the_request_timeout_while_the_session_and_the_statistics_adapt()
    {
        Start("creto.circuit-breaker.request-timeout = 3s");
        Answer(20);

        AssertHangEndsAfter(3, "request-timeout");
        Assert.InRange(A.Circuits.GetLatencyStats("b").P99, Seconds(0.001), Seconds(0.1));
        Assert.Empty(A.Warnings);
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(2.1));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("vote")]
    public void The_statistics_show_the_adaptive_timeout_and_the_report_shows_the_deadline(string? kind)
    {
        Start(nodes: "a");
        Answer(20);
        Answer(20, options: new() { Kind = kind });

        Assert.Equal(Ms(100), A.Circuits.GetTimeout("b"));
        Assert.Equal(Ms(100), A.Circuits.GetLatencyStats("b", kind ?? "").Timeout);
        Assert.Equal(Seconds(10), A.Circuits.FindPeer("b")!.NextCallTimeout);
        AssertHangEndsAfter(10, "request-timeout", new() { Kind = kind });
    }

    [Theory]
    [InlineData("", 6)]
    [InlineData("request-timeout = 1s, adaptive-timeout.base-timeout = 10s", 2)]
    public void A_call_gets_the_adaptive_timeout_if_that_is_longer(string settings, double latency)
    {
        Start($"creto.circuit-breaker {{ {settings} }}", "a");
        Answer(20, latency);

        AssertHangEndsAfter(2 * latency, "the recent latencies");
    }

    [Theory]
    [InlineData("")]
    [InlineData(Shortens)]
    public void A_lowered_request_timeout_limits_the_first_calls_and_the_probes_of_a_long_hang(string hocon)
    {
        Start($"{hocon}creto.circuit-breaker {{ request-timeout = 2s, timeout = 1s }}", "a");

        for (var call = 0; call < 30; call++, Pass(1.1))
            AssertHangEndsAfter(2, "request-timeout");

        Assert.Equal(Seconds(2), A.Circuits.FindPeer("b")!.NextCallTimeout);
        Answer(30, seconds: 1.5);
        Assert.Equal(CircuitState.Closed, State);
        AssertHangEndsAfter(2, "request-timeout");
        AssertHangEndsAfter(20, "CallOptions.Timeout", new() { Timeout = Seconds(20) });
    }

    [Theory]
    [InlineData("auto", 2, "request-timeout")]
    [InlineData("5s", 5, "base-timeout")]
    [InlineData("10s", 10, "base-timeout")]
    public void The_base_timeout_lengthens_a_call_only_if_it_is_set(string written, double seconds, string decidedBy)
    {
        Start($"creto.circuit-breaker {{ request-timeout = 2s, adaptive-timeout.base-timeout = {written} }}", "a");

        AssertHangEndsAfter(seconds, decidedBy);
    }

    [Theory]
    [InlineData("unreliable", 20)]
    [InlineData("critical", 10)]
    public void A_profile_with_long_trips_gives_each_call_its_request_timeout(string profile, int seconds)
    {
        Start(nodes: "a", settings: CretoConfiguration.Reference.WithProfile(profile).ToSettings());
        Answer(200);

        AssertHangEndsAfter(seconds, "request-timeout");
    }
}
