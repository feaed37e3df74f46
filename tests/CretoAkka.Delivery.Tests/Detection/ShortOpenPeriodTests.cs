using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

[Trait("Rule", "open-period")]
public sealed class ShortOpenPeriodTests : TwoNodes
{
    [Fact]
    public void A_timeout_below_the_probe_interval_applies_instead_of_it()
    {
        Start("creto.circuit-breaker.timeout = 200ms");
        for (var outage = 0; outage < 2; outage++)
        {
            CutUntilOpen();
            Cut(false);
            Network.PassUntil(() => State == CircuitState.Closed, Seconds(0.4));
        }
    }
}
