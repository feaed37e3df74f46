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

    [Fact]
    public void A_call_gets_the_adaptive_timeout_if_that_is_longer()
    {
        Start("creto.circuit-breaker.request-timeout = 1s", "a");
        Answer(20, seconds: 2);

        AssertHangEndsAfter(4, "the recent latencies");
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
