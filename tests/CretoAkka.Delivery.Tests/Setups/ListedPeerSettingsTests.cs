using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class ListedPeerSettingsTests : TwoNodes
{
    [Fact]
    public void New_defaults_say_how_many_peers_they_skip_and_a_loop_changes_those_too()
    {
        var circuits = Network
            .Start("a", hocon: $"creto.circuit-breaker.peers.b.address = \"{VirtualNode.AddressOf("b")}\"")
            .Circuits;
        circuits.AddPeer("c");
        var all = circuits.Settings.Default;

        circuits.UpdateSettings(all with { Circuit = all.Circuit with { FailureThreshold = 7 } });

        Assert.Equal([5, 7], circuits.GetPeers().Select(peer => peer.Settings.Circuit.FailureThreshold));
        Assert.Contains(A.Warnings, line => line.Contains("from a file or from code: 1.", StringComparison.Ordinal));

        foreach (var peer in circuits.GetPeers())
            circuits.UpdateSettings(
                peer.Peer, peer.Settings with { Circuit = peer.Settings.Circuit with { FailureThreshold = 10 } });

        Assert.Equal([10, 10], circuits.GetPeers().Select(peer => peer.Settings.Circuit.FailureThreshold));
    }

    [Fact]
    public void The_log_warns_if_new_settings_skip_a_peer_that_was_tuned_in_code()
    {
        Start(nodes: "abc");
        var circuits = A.Circuits;
        circuits.UpdateSettings("b", circuits.GetSettings("b") with { RequestTimeout = Seconds(3) });
        circuits.UpdateSettings(
            circuits.Settings with { Peers = circuits.Settings.Peers.Add("d", circuits.Settings.Default) });
        Assert.DoesNotContain(A.Warnings, IsOfSkippedPeers);

        circuits.UpdateSettings(
            circuits.Settings with { Default = circuits.Settings.Default with { RequestTimeout = Seconds(7) } });

        Assert.Equal(
            (Seconds(3), Seconds(7)),
            (circuits.GetSettings("b").RequestTimeout, circuits.GetSettings("c").RequestTimeout));
        Assert.Contains(
            "to 1 of the peers, such as b,", Assert.Single(A.Warnings, IsOfSkippedPeers), StringComparison.Ordinal);

        static bool IsOfSkippedPeers(string line) => line.Contains("do not apply", StringComparison.Ordinal);
    }
}
