using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Decision", "D9")]
public sealed class ShortensCallsTests : CallingNode
{
    [Fact]
    public void With_the_switch_off_calls_get_the_request_timeout_while_the_session_and_the_statistics_adapt()
    {
        Start("creto.circuit-breaker { request-timeout = 3s, adaptive-timeout.shortens-calls = off }");
        Answer(20);

        AssertHangEndsAfter(3, "request-timeout");
        Assert.InRange(A.Circuits.GetLatencyStats("b").P99, Seconds(0.001), Seconds(0.1));
        Assert.Empty(A.Warnings);
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(2.1));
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
