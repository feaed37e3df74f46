using Akka.Actor;
using CretoAkka.Configuration;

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
}
