using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

[Trait("Rule", "failure-detection")]
public sealed class SessionTimeoutTests : CallingNode
{
    private PeerReport Peer => A.Circuits.FindPeer("b")!;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Slow_work_lengthens_the_timeout_of_calls_but_a_hang_is_noticed_as_fast_as_before(bool isCall)
    {
        Start();
        if (isCall)
            Answer(12, seconds: 3);
        else
            Pass(5, () => A.Circuits.RecordSuccess("b", Seconds(3)));
        Assert.True(A.Circuits.GetTimeout("b") >= Seconds(6));

        Network.Freeze("b");
        Network.PassUntil(() => Peer.SilentFor is not null, Seconds(1.6));
        Assert.Equal(CircuitState.Closed, State);
        Network.PassUntil(() => State == CircuitState.Open, Seconds(0.6));

        Network.Freeze("b", false);
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(2));
    }

    [Theory]
    [InlineData("", 2, 4)]
    [InlineData("", 14, 10)]
    [InlineData("adaptive-timeout { base-timeout = 3s, max-timeout = 3s }", 2, 3)]
    public void A_recorded_latency_lengthens_the_timeout_of_the_session_within_its_settings_and_the_cap(
        string settings, int latency, int timeout)
    {
        Start($"creto.circuit-breaker {{ {settings} }}");

        Pass(5, () =>
        {
            A.Circuits.RecordLatency("b", Seconds(latency));
            A.Circuits.RecordLatency("quick", Ms(1));
            A.Circuits.RecordLatency("quick too", Ms(1));
        });

        Assert.Equal(Seconds(timeout), Peer.SessionTimeout);
    }
}
