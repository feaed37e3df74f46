using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Peers;

public sealed class NodeMemoryTests
{
    [Theory]
    [InlineData("directory", "/var/lib/node")]
    [InlineData("snapshot-store", "akka.persistence.snapshot-store.local")]
    public void Memory_settings_are_refused_without_the_persistence_package(
        string key, string value)
    {
        using var system = ActorSystem.Create("node", CretoConfiguration.Reference
            .WithText($"akka.loglevel = OFF\ncreto.memory.{key} = \"{value}\"", "node.conf").ToConfig());

        var refused = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(system));

        Assert.Contains($"creto.memory.{key} is ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(
            "expected no value, unless the program has the package CretoAkka.Persistence",
            refused.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_saved_open_circuit_is_restored_for_a_peer_that_the_settings_have_already_added()
    {
        const string Hocon = "creto.circuit-breaker.peers.b.failure-threshold = 1";
        using var network = new VirtualNetwork { Seed = 1 };
        var first = network.Start("a", hocon: Hocon).Circuits;
        first.RecordFailure("b");
        var saved = first.Parts.Memory.Open;
        var second = network.Start("a", hocon: Hocon).Circuits;

        second.Parts.Memory.Restore(saved, provenFaulty: []);

        var stats = second.GetStats("b");
        Assert.Equal((CircuitState.Open, TransitionCause.Recalled), (stats.State, stats.Cause));
    }
}
