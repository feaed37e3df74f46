using CretoAkka.Sessions;

namespace CretoAkka.Tests.Peers;

/// <summary>Node a removes b in code, although its settings name b, and b goes on talking to it.</summary>
[Trait("Rule", "peers")]
public sealed class RemovedPeerTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly PeerCircuits _circuits;
    private readonly VirtualNode _b;

    public RemovedPeerTests()
    {
        _circuits = _network.Start("a", hocon: Knowing("b")).Circuits;
        _b = _network.Start("b", hocon: Knowing("a"));
        _network.Pass(TimeSpan.FromSeconds(2));
        _circuits.RemovePeer("b");
    }

    public void Dispose() => _network.Dispose();

    [Fact]
    public void A_removed_peer_gets_no_broadcast_after_its_own_messages_a_late_report_or_new_settings()
    {
        _circuits.UpdateSettings(_circuits.Settings with { MaxPeers = 500 });
        Assert.Null(_circuits.FindPeer("b"));
        _circuits.RecordFailure("b");
        _network.Pass(TimeSpan.FromSeconds(3));

        Assert.Empty(Broadcast(_b));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)] // By then, b's own messages have added it again, without an address.
    public void A_removed_peer_has_its_address_again_when_it_is_added(int seconds)
    {
        _network.Pass(TimeSpan.FromSeconds(seconds));

        _circuits.AddPeer("b");

        Assert.Equal(["vote"], Broadcast(_b));
    }

    [Fact]
    public void A_removed_peer_returns_when_the_settings_give_it_another_address()
    {
        var moved = _network.Start("moved", hocon: "creto.node = b");
        var peer = _circuits.Settings.For("b") with { Address = VirtualNode.AddressOf("moved") };

        _circuits.UpdateSettings(_circuits.Settings with { Peers = _circuits.Settings.Peers.SetItem("b", peer) });

        Assert.Equal(["vote"], Broadcast(moved));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    public void A_removed_peer_keeps_its_session_until_max_peers_others_are_removed(int others, int copies)
    {
        var server = _network.Start("server", hocon: "creto.circuit-breaker.max-peers = 2");
        _network.Wire("server", "b").Loses = message => message is SessionProtocol.Acknowledged;
        _b.Circuits.AddPeer("server", VirtualNode.AddressOf("server"));
        _b.Circuits.Send("server", "vote");
        _network.PassUntil(() => server.Received.Messages.Count == 1, Seconds(1));
        _network.Wire("b", "server").IsCut = true;
        _network.Pass(Seconds(0.1));
        server.Circuits.RemovePeer("b");
        foreach (var other in Enumerable.Range(0, others).Select(i => _network.Start($"other-{i}")))
        {
            other.Circuits.AddPeer("server", VirtualNode.AddressOf("server"));
            _network.Pass(Seconds(0.1));
            other.Kill();
            server.Circuits.RemovePeer(other.Name);
        }

        _network.Wire("server", "b").Loses = _network.Wire("b", "server").Loses = _ => false;
        _network.PassUntil(() => _b.Circuits.GetMessages("server").Ledger.Pending == 0, Seconds(30));

        Assert.Equal(copies, server.Received.Messages.Count);
    }

    private static string Knowing(string peer) =>
        $"creto.circuit-breaker.peers.{peer}.address = \"{VirtualNode.AddressOf(peer)}\"";

    private IReadOnlyList<object> Broadcast(VirtualNode listener)
    {
        _circuits.Broadcast("vote");
        _network.Pass(TimeSpan.FromSeconds(2));
        return listener.Received.Messages;
    }
}
