using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Relays;

/// <summary>Nodes a, b and c, all of which know each other; a is the author, b the addressee.</summary>
[Trait("Rule", "stand-ins")]
public sealed class RelayTests : VirtualNetworkTest
{
    private static readonly PeerId C = "c";

    [Fact]
    public void Without_a_relaying_peer_a_message_goes_directly_to_a_reachable_suspected_peer()
    {
        var (a, b) = Joined();
        a.Circuits.SetMembership(1, [A, B]);
        for (var i = 0; i < 5; i++)
            a.Circuits.RecordFailure(B);
        Network.Settle();
        Assert.True(a.Circuits.GetStats(B).IsSuspected);
        a.Circuits.Relay(B, "vote");
        Network.Pass(Ms(500));
        Assert.Equal(["vote"], b.Received.Messages);
    }

    [Fact]
    public void While_its_circuit_is_open_a_vote_reaches_its_addressee_through_a_healthy_peer()
    {
        var (a, b, c) = Mesh();
        CutAlready(a);

        Assert.Equal(new Forwarded(B, C), Receipt(a, new Relay(B, "vote", null, Receipt: true)));
        Network.Pass(Ms(200));

        Assert.Equal(["vote"], b.Received.Messages);
        Assert.Empty(c.Received.Messages);
    }

    [Fact]
    public void After_the_grace_period_a_relaying_peer_keeps_its_share_of_the_votes_until_the_addressee_is_back()
    {
        var (a, b, c) = Mesh();
        CutAlready(a);
        Network.Wire("c", "b").IsCut = Network.Wire("b", "c").IsCut = true; // A peer that is heard gets new grace.
        Network.PassUntil(() => c.Circuits.GetState(B) == CircuitState.Open, Ms(60_000));
        Network.Pass(c.Circuits.Settings.Fallback.GracePeriod);
        for (var i = 0; i < 400; i++)
        {
            a.Circuits.Relay(B, i);
            Network.Pass(Ms(10));
        }
        var kept = c.Circuits.GetMessages(B).Queued;

        Network.Wire("c", "b").IsCut = Network.Wire("b", "c").IsCut = false;
        Network.PassUntil(() => c.Circuits.GetMessages(B).Ledger.Pending == 0, Ms(60_000));

        Assert.InRange(kept, 100, 250);
        Assert.Equal(Enumerable.Range(0, kept), b.Received.Messages.OfType<int>());
        Assert.Contains(c.Warnings, warning => warning.Contains("too many messages wait", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_to_a_healthy_peer_is_sent_directly()
    {
        var (a, b, _) = Mesh();
        Assert.Equal(new Sent(B), Receipt(a, new Relay(B, "vote", null, Receipt: true)));
        Network.Pass(Ms(100));
        Assert.Equal(["vote"], b.Received.Messages);
        Assert.DoesNotContain(Network.Log, l => l.Node == "c" && Payloads(l.What) > 0);
    }

    [Fact]
    public void Without_a_relaying_peer_a_message_waits_for_its_addressee()
    {
        var (a, b) = Joined();
        Cut(true);
        a.Circuits.ForceOpen(B);
        Network.Settle();
        Assert.IsType<Queued>(Receipt(a, new Relay(B, "vote", null, Receipt: true)));

        Cut(false);
        a.Circuits.Reset(B);
        Network.Pass(Ms(500));
        Assert.Equal(["vote"], b.Received.Messages);
    }

    [Fact]
    public void A_message_that_is_relayed_twice_is_delivered_once()
    {
        var (a, b, c) = Mesh();
        var relayed = Written(a, "vote");
        for (var i = 0; i < 3; i++)
            c.Circuits.Send(B, relayed);
        Network.Pass(Ms(300));
        Assert.Equal(["vote"], b.Received.Messages);
        Assert.Equal(3, c.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Fact]
    public void A_peer_relays_only_messages_that_come_directly_from_their_author()
    {
        var (a, b, c) = Mesh();
        var foreign = Written(c, "vote");
        a.Circuits.Send(C, foreign with { Id = 1 });
        a.Circuits.Send(C, foreign with { Author = "a", Addressee = "unknown", Id = 2 });
        Network.Pass(Ms(300));

        Assert.Empty(b.Received.Messages);
        Assert.Equal(1, a.Circuits.GetMessages(C).Ledger.Exhausted);
    }

    [Fact]
    public void A_relay_within_a_relay_is_not_opened()
    {
        var (_, b, c) = Mesh();
        var inner = Written(c, "vote");
        var serializer = c.System.Serialization.FindSerializerFor(inner);
        c.Circuits.Send(
            B, new RelayedMessage("a", 7, "b", new(0, serializer.Identifier, "R", serializer.ToBinary(inner))));
        Network.Pass(Ms(300));
        Assert.Empty(b.Received.Messages);
    }

    [Theory]
    [InlineData("a", "")]
    [InlineData("", "b")]
    [InlineData("a", null)]
    [InlineData(null, "b")]
    public void A_relay_with_an_invalid_name_is_dropped_without_harm(string? author, string? addressee)
    {
        var (a, b, c) = Mesh();
        var tooLong = new string('x', PeerId.MaxLength + 1);
        a.Circuits.Send(B, new RelayedMessage(author ?? tooLong, 1, addressee ?? tooLong, Written(a, "vote").Payload));
        Network.Pass(Ms(300));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Exhausted);

        b.Circuits.Send(C, "still here");
        Network.Pass(Ms(300));
        Assert.Equal(["still here"], c.Received.Messages);
        Assert.Empty(b.Errors);
    }

    [Fact]
    public void A_flood_of_relays_displaces_no_bulk_message_of_the_relaying_peer()
    {
        var (a, _, c) = Mesh();
        Network.Wire("c", "b").Loses = IsData;
        for (var i = 0; i < 1000; i++)
            a.Circuits.Send(C, Written(a, $"{i} {new string('x', 4000)}") with { Id = (ulong)i });
        Network.Pass(Ms(500));
        for (var i = 0; i < 100; i++)
            c.Circuits.Send(B, new string('y', 4000), new MessageTraits { Class = MessageClass.Bulk });
        Network.Settle();

        var bulk = c.Circuits.GetMessages(B).Bulk;
        Assert.Equal(0, bulk.Ledger.Overflowed);
        Assert.InRange(bulk.Waiting + bulk.InFlight, 100, 200);
    }

    [Fact]
    public void A_flood_of_relays_displaces_none_of_the_relaying_peers_own_messages_for_the_addressee()
    {
        var (a, b, c) = Mesh();
        Network.Wire("c", "b").Loses = IsData;
        for (var i = 0; i < 3000; i++)
            a.Circuits.Send(C, Written(a, $"vote {i}") with { Id = (ulong)i });
        c.Circuits.Send(B, "own");
        Network.Pass(Ms(300));

        var stats = c.Circuits.GetMessages(B);
        Assert.Equal((0L, 1), (stats.Normal.Ledger.Overflowed, stats.Normal.Waiting + stats.Normal.InFlight));
        Network.Wire("c", "b").Loses = _ => false;
        Network.Pass(Ms(2000));
        Assert.Contains("own", b.Received.Messages);
    }

    [Fact]
    public void A_newer_version_replaces_the_waiting_relay_and_not_the_relaying_peers_own_message()
    {
        var (a, b, c) = Mesh();
        CutAlready(a);
        a.Circuits.ForceOpen(C, overrideBudget: true);
        Network.Settle();
        var first = new MessageTraits { SupersedeKey = "prepare 7", Version = 1 };
        a.Circuits.Send(C, "own", first);
        a.Circuits.Reset(C);
        Network.Settle();
        a.Circuits.Relay(B, "old", first);
        a.Circuits.Relay(B, "new", first with { Version = 2 });
        Network.Pass(Ms(500));

        Assert.Equal(["own"], c.Received.Messages);
        Assert.Equal("new", b.Received.Messages[^1]);
    }

    [Fact]
    public void A_relay_for_a_peer_that_may_not_be_added_is_refused_like_any_message()
    {
        var a = Network.Start("a", TestSettings.Of(Peer, maxPeers: 1));
        a.Circuits.AddPeer(B, VirtualNode.AddressOf("b"));
        Network.Settle();
        Assert.Equal("Peer 'c' cannot be added: the limit creto.circuit-breaker.max-peers = 1 is reached.",
            Assert.IsType<Rejected>(Receipt(a, new Relay(C, "vote", null, Receipt: true))).Reason);
    }

    [Fact]
    public void A_message_that_is_too_large_to_be_relayed_waits()
    {
        var (a, _, _) = Mesh();
        CutAlready(a);
        Assert.IsType<Queued>(Receipt(a, new Relay(B, new string('x', 20_000), null, Receipt: true)));
    }

    [Fact]
    public void A_node_remembers_a_limited_number_of_relayed_messages()
    {
        var seen = new SeenRelays();
        var message = new RelayedMessage("a", 0, "b", default);
        for (var i = 0; i <= SeenRelays.Capacity; i++)
            Assert.True(seen.IsNew(message with { Id = (ulong)i }));
        Assert.False(seen.IsNew(message with { Id = 1 }));
        Assert.True(seen.IsNew(message with { Id = 0 }));
    }

    private (VirtualNode A, VirtualNode B, VirtualNode C) Mesh()
    {
        var settings = TestSettings.Of(Peer);
        VirtualNode[] nodes =
            [Network.Start("a", settings), Network.Start("b", settings), Network.Start("c", settings)];
        foreach (var node in nodes)
            foreach (var other in nodes.Where(n => n != node))
                node.Circuits.AddPeer(other.Name, VirtualNode.AddressOf(other.Name));
        Network.Pass(Ms(1000));
        return (nodes[0], nodes[1], nodes[2]);
    }

    private void CutAlready(VirtualNode a)
    {
        Cut(true);
        a.Circuits.ForceOpen(B);
        Network.Settle();
    }

    private IReply Receipt(VirtualNode node, object command)
    {
        var receipts = new RecordingRef(node.System);
        node.Circuits.Supervisor.Tell(command, receipts);
        Network.Settle();
        return Assert.IsAssignableFrom<IReply>(Assert.Single(receipts.Messages));
    }

    private static RelayedMessage Written(VirtualNode author, string vote)
    {
        var serializer = author.System.Serialization.FindSerializerFor(vote);
        return new(author.Name, 42, "b", new(
            0, serializer.Identifier, Akka.Serialization.Serialization.ManifestFor(serializer, vote),
            serializer.ToBinary(vote)));
    }

    private static int Payloads(object message) => message is SessionProtocol.Frame frame ? frame.Payloads.Length : 0;
}
