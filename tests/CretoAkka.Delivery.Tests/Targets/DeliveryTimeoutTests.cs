using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Targets;

[Trait("Rule", "confirmations")]
[Trait("Category", "CpuBound")]
public sealed class DeliveryTimeoutTests : TwoNodes
{
    [Theory]
    [InlineData("creto.circuit-breaker.timeout = 1s", 28, 0)]
    [InlineData("creto.circuit-breaker.timeout = 1s", 32, 20)]
    [InlineData("creto.circuit-breaker.timeout = 60s", 58, 0)]
    [InlineData("creto.session.delivery-timeout = 2s", 4, 20)]
    [Trait("Category", "Long")]
    public void Messages_wait_for_their_target_for_the_delivery_timeout(string hocon, int late, int lost)
    {
        Start(hocon);
        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-late");
        Send(0, 20);
        Pass(late);

        B.System.ActorOf(Props.Empty, "replica-late");
        Drain();

        Assert.Equal((20 - lost, lost), (Stats.Ledger.Delivered, Stats.Ledger.Exhausted));
    }
}
