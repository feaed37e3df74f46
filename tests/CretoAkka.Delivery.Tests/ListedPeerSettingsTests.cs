namespace CretoAkka.Delivery.Tests;

public sealed class ListedPeerSettingsTests : TwoNodes
{
    [Fact]
    public void New_defaults_say_how_many_peers_they_skip_and_a_loop_changes_those_too()
    {
        var circuits = Network.Start("a", hocon: $"creto.circuit-breaker.peers.b.address = \"{VirtualNode.AddressOf("b")}\"").Circuits;
        circuits.AddPeer("c");
        var all = circuits.Settings.Default;

        circuits.UpdateSettings(all with { Circuit = all.Circuit with { FailureThreshold = 7 } });

        Assert.Equal([5, 7], circuits.GetPeers().Select(peer => peer.Settings.Circuit.FailureThreshold));
        Assert.Contains(A.Warnings, line => line.Contains("from a file or from code: 1.", StringComparison.Ordinal));

        foreach (var peer in circuits.GetPeers())
            circuits.UpdateSettings(peer.Peer, peer.Settings with { Circuit = peer.Settings.Circuit with { FailureThreshold = 10 } });

        Assert.Equal([10, 10], circuits.GetPeers().Select(peer => peer.Settings.Circuit.FailureThreshold));
    }
}
