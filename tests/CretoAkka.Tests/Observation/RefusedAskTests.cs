using Akka.Actor;

namespace CretoAkka.Tests.Observation;

[Trait("Rule", "names")]
public sealed class RefusedAskTests
{
    [Fact]
    public async Task An_Ask_that_an_open_circuit_refuses_is_counted_as_rejected()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var a = network.Start("a");
        a.Circuits.AddPeer("b", a.Replica);
        using var scrape = new Scrape(a.Circuits);
        a.Circuits.ForceOpen("b");
        network.Settle();

        _ = a.Circuits.GetActor("b").Ask<int>(1);
        network.Settle();

        Assert.Equal(1, await scrape.Of("b", "fallback_total", "kind=rejected"));
    }
}
