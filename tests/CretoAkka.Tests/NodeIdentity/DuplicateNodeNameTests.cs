using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.NodeIdentity;

/// <summary>Two nodes with one name, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "peers")]
[Trait("Category", "Long")]
public sealed class DuplicateNodeNameTests : RemoteNetworkTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nodes_that_only_have_the_name_of_one_actor_system_are_told_apart_by_address(bool knowsSenders)
    {
        var receiver = Node("cluster", isNamed: false);
        var target = CreateTestProbe(receiver, "target");
        var senders = Enumerable.Range(0, 3).Select(_ => Node("cluster", isNamed: false))
            .ToDictionary(node => knowsSenders ? $"at {node.Port}" : node.Address.HostPort());
        foreach (var (name, sender) in senders)
        {
            if (knowsSenders)
                receiver.Circuits.AddPeer(name, sender.AddressOf("target"));
            sender.Circuits.AddPeer("receiver", receiver.AddressOf("target"));
            sender.Circuits.Send("receiver", name);
        }

        for (var i = 0; i < senders.Count; i++)
        {
            var name = target.ExpectMsg<string>(TimeSpan.FromSeconds(20));
            Assert.Equal(name, PeerCircuits.PeerOf(target.LastSender));
        }
        Assert.Equal(
            senders.Keys.ToHashSet(), receiver.Circuits.GetPeers().Select(peer => peer.Peer.Value).ToHashSet());
    }

    [Fact]
    public void A_node_that_has_the_name_of_a_peer_elsewhere_is_named_with_both_addresses()
    {
        var (a, b, copy) = (Node("a", more: "akka.loglevel = WARNING"), Node("b"), Node("b"));
        CreateTestProbe(a, "target");
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        a.System.EventStream.Subscribe(TestActor, typeof(Warning));

        copy.Circuits.AddPeer("a", a.AddressOf("target"));
        copy.Circuits.Send("a", "vote");

        FishForMessage<Warning>(
            warning => $"{warning.Message}".Contains(
                $"The node at b@127.0.0.1:{copy.Port} calls itself b, which is at b@127.0.0.1:{b.Port} in the settings",
                StringComparison.Ordinal),
            TimeSpan.FromSeconds(20));
    }

    [Fact]
    public void A_node_that_has_the_name_of_this_node_is_named_and_not_heard()
    {
        var (a, copy) = (Node("a", more: "akka.loglevel = WARNING"), Node("a"));
        CreateTestProbe(a, "target");
        a.System.EventStream.Subscribe(TestActor, typeof(Warning));

        copy.Circuits.AddPeer("other", a.AddressOf("target"));
        copy.Circuits.Send("other", "vote");

        FishForMessage<Warning>(
            warning => $"{warning.Message}".Contains(
                $"The node at a@127.0.0.1:{copy.Port} calls itself a, like this node", StringComparison.Ordinal),
            TimeSpan.FromSeconds(20));
        Assert.Empty(a.Circuits.GetPeers());
    }

    [Fact]
    public void A_node_that_has_taken_the_name_of_another_finds_its_own_address_among_its_peers()
    {
        var a = Node("a", more: "akka.loglevel = WARNING");
        IgnoreMessages(Pauses.IsWarning);
        a.System.EventStream.Subscribe(TestActor, typeof(Warning));
        var settings = CretoConfiguration.Reference
            .WithValue("creto.circuit-breaker.peers.b.address", a.AddressOf("target")).ToSettings();

        _ = new PeerCircuits(new((ExtendedActorSystem)a.System, settings, new PeerCircuitsSetup(), "second"));

        var warning = $"{ExpectMsg<Warning>().Message}";
        Assert.Contains("Peer b has the address of this node", warning, StringComparison.Ordinal);
    }
}
