using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Supervision;

public sealed class CircuitLatencyTests : CallingNode
{
    public CircuitLatencyTests()
    {
        Network.Start("a", hocon: "creto.circuit-breaker.timeout = 1s");
        Answer(10);
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure("b");
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));
    }

    [Fact]
    public void A_recovery_discards_the_latencies_from_before_the_outage()
    {
        Answer(4);
        Pass(0.5);

        Assert.Equal(CircuitState.Closed, State);
        Assert.InRange(A.Circuits.GetLatencyStats("b").Samples, 1, 4);
    }

    [Fact]
    public void A_forced_close_keeps_the_latencies()
    {
        A.Circuits.ForceClose("b");
        Pass(0.5);

        Assert.Equal(10, A.Circuits.GetLatencyStats("b").Samples);
    }
}
