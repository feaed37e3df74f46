using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>The application reports failures of a peer that answers pings.</summary>
[Trait("Rule", "open-period")]
public sealed class ReportedFailureTests : TwoNodes
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Failed_probes_are_1_2_4_and_then_8_intervals_apart_until_pings_close_the_circuit(bool peerSends)
    {
        Start(roundTrip: 0.04);
        if (!peerSends)
            B.Circuits.RemovePeer("a");
        Pass(3);
        for (var outage = 0; outage < 2; outage++)
        {
            for (var i = 0; i < 5; i++)
                A.Circuits.RecordFailure("b");
            Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(2));

            Assert.Equal([1, 2, 4, 8, 8, 8], Enumerable.Range(0, 6).Select(_ => FailProbeAndAwaitNext()).ToList());
            Network.PassUntil(() => State == CircuitState.Closed, Seconds(1));
            Pass(30);
        }
    }

    [Theory]
    [InlineData("off", 1, 0.2)]
    [InlineData("on", 1, 0.2)]
    [InlineData("off", 8, 1.5)] // Here and below, the session opens the circuit before the first report.
    [InlineData("on", 4, 2)]
    public void Reported_timeouts_do_not_keep_the_circuit_open(string holds, double pause, double timeout)
    {
        const int Count = 2500;
        Start($"creto.circuit-breaker.fallback.hold-while-open = {holds}", roundTrip: 0.04);
        var block = Block(4000);
        for (var i = 0; i < Count; i++)
        {
            B.IsPaused = i < pause * 100;
            A.Circuits.Send("b", block);
            var isLate = Stats.Ledger.Pending > timeout * 100;
            _ = isLate ? A.Circuits.RecordFailure("b") : A.Circuits.RecordSuccess("b");
            Pass(0.01);
        }

        Assert.Equal(CircuitState.Closed, State);
        Drain();
        Assert.Equal(Count, B.Received.Messages.Count);
    }

    private int FailProbeAndAwaitNext()
    {
        var failedAt = Network.Now;
        A.Circuits.RecordFailure("b");
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(31));
        return (int)(Network.Now - failedAt).TotalSeconds;
    }
}
