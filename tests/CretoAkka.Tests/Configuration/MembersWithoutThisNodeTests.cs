using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

/// <summary>A node's name is known only once its actor system exists.</summary>
[Trait("Rule", "settings")]
public sealed class MembersWithoutThisNodeTests
{
    private const string Members = "creto.quorum.members { node-2 = 1, node-1 = 1 }";

    [Fact]
    public void Members_without_the_actor_systems_name_are_refused_in_one_sentence()
    {
        using var system = ActorSystem.Create("stranger", ConfigurationFactory.ParseString(Members));

        var refused = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(system));

        Assert.Equal(
            "the configuration: creto.quorum.members is \"node-1, node-2\"; expected this node among them, stranger, "
            + "the actor system's name, because creto.node is empty"
            + "; or creto.quorum.learner = on if this node has no vote.",
            refused.Message);
        Assert.Equal("creto.quorum.members", Assert.Single(refused.Problems).Key);
    }

    [Fact]
    public void Settings_built_in_code_get_the_same_membership_check()
    {
        var setup = new PeerCircuitsSetup { Settings = Texts.Read(Members) with { Node = "nobody" } };
        using var system = ActorSystem.Create("node-1", ActorSystemSetup.Create(setup));

        var refused = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(system));

        Assert.Equal(
            "the settings: creto.quorum.members is \"node-1, node-2\"; expected this node among them, nobody, "
            + "which is creto.node; or creto.quorum.learner = on if this node has no vote.",
            refused.Message);
    }

    [Fact]
    public void The_node_name_defaults_to_the_name_of_the_actor_system()
    {
        using var system = ActorSystem.Create("node-1", ConfigurationFactory.ParseString(Members));

        Assert.Equal("node-1", PeerCircuits.Get(system).Self.Value);
    }
}
