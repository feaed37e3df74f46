using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Connections;

[Trait("Rule", "open-period")]
public sealed class LongCutTests : TwoNodes
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_each_long_cut_an_idle_link_heals_within_five_probe_intervals_and_its_probes(bool isCritical)
    {
        Start(settings: isCritical ? CretoConfiguration.Reference.WithProfile("critical").ToSettings() : null);
        foreach (var seconds in new[] { 600, 613, 626 })
        {
            Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = true;
            Pass(seconds);
            Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = false;

            Network.PassUntil(() => State == CircuitState.Closed, Seconds(5.5));
            Pass(60);
        }
    }
}
