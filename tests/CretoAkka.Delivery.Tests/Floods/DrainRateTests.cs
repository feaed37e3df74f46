using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Floods;

[Trait("Rule", "rate-limit")]
public sealed class DrainRateTests : ThreeMembers
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_drain_rate_also_paces_the_backlog_of_a_member_that_was_only_suspected(bool restarts)
    {
        const string Hocon = Members + "\ncreto { quorum.max-open = 0, circuit-breaker.fallback.drain-rate = 1000 }";
        Start(Hocon, "abc");
        Cut();
        var sent = 0;
        Pass(5, () => Send((sent += 14) - 14, 14));
        Assert.Equal((CircuitState.Closed, true), (State, A.Circuits.GetStats("b").IsSuspected));

        if (restarts)
            Network.Start("b", hocon: Hocon).Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Cut(isCut: false);
        Network.PassUntil(() => Numbers.Any(), Seconds(5));
        Pass(1);

        Assert.InRange(Numbers.Count(), 900, 1100 + 2048); // A window was on its way, and is sent again at once.
        Drain();
        Assert.Equal(Enumerable.Range(0, sent), Numbers);
    }

    [Fact]
    public void The_drain_rate_leaves_a_burst_after_a_rest_alone()
    {
        Start(Members + "\ncreto.circuit-breaker.fallback.drain-rate = 100", "abc");
        Pass(5.3);

        Send(0, 10_000);
        Pass(1);

        Assert.Equal(10_000, Numbers.Count());
    }
}
