using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Connections;

[Trait("Rule", "failure-detection")]
public sealed class CongestedLinkTests : TwoNodes
{
    private VirtualWire Wire => Network.Wire("a", "b");

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_delay_of_seconds_opens_no_circuit_while_earlier_messages_are_acknowledged(bool isGradual, int trips)
    {
        Start();

        for (var i = 0; i < 20; i++)
        {
            Wire.Latency = Seconds(isGradual ? 0.2 * i : 4);
            Send(i, 1);
            Pass(0.01);
        }
        Pass(3);

        Assert.Equal(trips, A.Circuits.GetStats("b").Trips);
        SetRoundTrip(0.01);
        Drain();
        Assert.Equal(Enumerable.Range(0, 20), Numbers);
    }

    [Theory]
    [InlineData(false, 6, 0)]
    [InlineData(true, 3, 3)]
    [InlineData(true, 6, 6)]
    public void Messages_of_the_peer_postpone_a_trip_for_up_to_the_request_timeout(
        bool sends, int timeout, int postponed)
    {
        Start($"creto.circuit-breaker.request-timeout = {timeout}s");
        var (back, sent) = (Network.Wire("b", "a"), 0);
        for (var outage = 0; outage < 2; outage++)
        {
            // The peer's backlog takes ten seconds to arrive, and its acknowledgements wait behind it.
            for (var i = 0; sends && i < 50; i++)
            {
                back.Latency = Seconds(0.2 * i);
                B.Circuits.Send("a", sent++);
                Pass(0.002);
            }
            back.Latency = Seconds(10);
            var start = Network.Now;
            Send(outage, 1);
            Network.PassUntil(() => State == CircuitState.Open, Seconds(20));

            Assert.InRange(Network.Now - start, Seconds(postponed), Seconds(postponed + 2));
            SetRoundTrip(0.01);
            Pass(15);
            Assert.Equal(CircuitState.Closed, State);
        }

        Assert.Equal([0, 1], Numbers);
        Assert.Equal(Enumerable.Range(0, sent), A.Received.Messages.OfType<int>());
    }

    [Theory]
    [InlineData(true, CircuitState.Closed)]
    [InlineData(false, CircuitState.Open)]
    public void A_link_that_stalls_repeatedly_gets_more_time(bool stalls, CircuitState state)
    {
        Start();
        var sent = 0;
        for (var i = 0; i < 4; i++)
        {
            Wire.IsFrozen = stalls;
            Pass(0.8, () => Send(sent++, 1));
            Wire.IsFrozen = false;
            Pass(15, () => Send(sent++, 1));
        }

        Wire.IsFrozen = true;
        Pass(1.3, () => Send(sent++, 1));

        Assert.Equal(state, State);
        Network.PassUntil(() => State == CircuitState.Open, Seconds(4));
    }
}
