using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Logs;

/// <summary>Every message that does not arrive leaves a trace on the node that sent it.</summary>
[Trait("Rule", "queues")]
public sealed class LostMessageTests : VirtualNetworkTest
{
    [Fact]
    public void A_refusal_is_in_the_log_the_ledger_and_the_events_though_nobody_asked()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        a.Circuits.Send(B, PoisonPill.Instance);
        Network.Settle();

        const string Reason = "Akka.Actor.PoisonPill controls an actor, and is not sent to other nodes.";
        Assert.Equal([$"A PoisonPill does not reach b: {Reason}"], a.Warnings);
        Assert.Equal([new MessageRefused(B, PoisonPill.Instance, Reason)], a.EventsOf<MessageRefused>());
        Assert.Equal((PoisonPill.Instance, Reason), Only(dropped));
        var ledger = a.Circuits.GetMessages(B).Ledger;
        Assert.Equal((1, 0, true), (ledger.Refused, ledger.Accepted, ledger.Balances));
    }

    [Fact]
    public void A_refusal_is_said_once_and_then_once_a_minute_with_a_count()
    {
        var (a, _) = Joined();
        for (var i = 0; i < 5; i++)
            a.Circuits.Send(B, PoisonPill.Instance);
        Network.Settle();
        Assert.Single(a.Warnings);

        Network.Pass(TimeSpan.FromMinutes(1));
        a.Circuits.Send(B, PoisonPill.Instance);
        Network.Settle();
        Assert.StartsWith("5 more PoisonPill did not reach b: ", a.Warnings[^1], StringComparison.Ordinal);
        Assert.Equal((2, 2), (a.Warnings.Count, a.EventsOf<MessageRefused>().Count));
        Assert.Equal(6, a.Circuits.GetMessages(B).Ledger.Refused);
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void The_warning_for_a_misspelt_peer_suggests_the_intended_name()
    {
        var (a, _) = Joined();
        a.Circuits.AddPeer("node-2", VirtualNode.AddressOf("node-2"));
        a.Circuits.Send("nod-2", "vote");
        Network.Settle();
        Assert.Equal(
            ["A String does not reach nod-2: Peer 'nod-2' has no address, so it cannot get messages. Did you mean"
                + " 'node-2'? Add one with AddPeer(peer, address) or in creto.circuit-breaker.peers."],
            a.Warnings);
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void A_message_for_a_peer_that_may_not_be_added_is_said_and_counted()
    {
        var a = Network.Start("a", TestSettings.Of(Peer, maxPeers: 1));
        a.Circuits.AddPeer(B, VirtualNode.AddressOf("b"));
        a.Circuits.Send("c", "vote");
        Network.Settle();
        Assert.Equal(
            ["A String does not reach c: Peer 'c' cannot be added: the limit creto.circuit-breaker.max-peers = 1 is reached."],
            a.Warnings);
        Assert.Equal(1, a.Circuits.Parts.MetricsSnapshot().Strangers);
    }

    [Fact]
    public void A_broadcast_without_a_recipient_is_dropped_with_a_warning()
    {
        var a = Network.Start("a", TestSettings.Of(Peer));
        var dropped = Dropped(a);
        a.Circuits.AddPeer("calls");
        a.Circuits.Broadcast("vote");
        Network.Settle();
        Assert.Contains("A String does not reach any peer: ", Assert.Single(a.Warnings), StringComparison.Ordinal);
        Assert.Equal("vote", Only(dropped).Message);
    }

    [Fact]
    public void An_expired_message_is_published_as_Dropped()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        Quarantine(a, B);
        a.Circuits.Send(B, "vote", new MessageTraits { Expiry = Ms(500) });
        Network.Pass(Ms(600));
        Assert.Equal(
            ("vote", "b did not get it within its Expiry, or creto.circuit-breaker.fallback.max-queue-time."),
            Only(dropped));
    }

    [Fact]
    public void An_overflowed_message_is_published_as_Dropped_and_a_superseded_message_is_not()
    {
        var settings = TestSettings.Of(Peer);
        var (a, _) = Joined(settings: settings with { Fallback = settings.Fallback with { MaxQueueSize = 2 } });
        var dropped = Dropped(a);
        Quarantine(a, B);
        for (var i = 1; i <= 3; i++)
            a.Circuits.Send(B, i);
        a.Circuits.Send(
            B, "old", new MessageTraits { Class = MessageClass.Critical, SupersedeKey = "view", Version = 1 });
        a.Circuits.Send(
            B, "new", new MessageTraits { Class = MessageClass.Critical, SupersedeKey = "view", Version = 2 });
        Network.Settle();
        Assert.Equal(
            (1, "The limit creto.circuit-breaker.fallback.max-queue-size was reached, so the queue of b dropped its"
                + " oldest messages, those without a SupersedeKey first. SendAsync waits for room instead."),
            Only(dropped));
    }

    [Fact]
    public void A_message_for_a_missing_actor_is_dropped_with_that_reason()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        a.Circuits.UpdatePeer(B, VirtualNode.AddressOf("b") + "/nobody");
        a.Circuits.Send(B, "vote");
        Network.Pass(OpenTimeout + Ms(1000));
        var (message, reason) = Only(dropped);
        Assert.Equal("vote", message);
        Assert.Matches("^b has no actor at .*/nobody", reason);
    }

    [Fact]
    public void Queued_messages_of_a_removed_peer_are_dropped_and_counted_in_a_warning()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        Quarantine(a, B);
        a.Circuits.Send(B, 1);
        a.Circuits.Send(B, 2);
        Network.Settle();
        a.Circuits.RemovePeer(B);
        Network.Settle();
        Assert.Equal([1, 2], dropped.Messages.Cast<Dropped>().Select(d => d.Message));
        Assert.Contains(
            "2 of the messages for b did not arrive: b was removed before it had acknowledged it.", a.Warnings);
    }

    [Fact]
    public void Dropped_events_are_limited_to_100_a_second_and_the_next_event_counts_those_skipped()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        Quarantine(a, B);
        for (var i = 0; i < 150; i++)
            a.Circuits.Send(B, PoisonPill.Instance);
        Network.Settle();
        Assert.Equal(100, dropped.Messages.Count);

        Network.Pass(Ms(1000));
        a.Circuits.Send(B, PoisonPill.Instance);
        Network.Settle();
        Assert.EndsWith(
            " Before it, 50 were dropped without an event",
            ((Dropped)dropped.Messages[^1]).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_sender_that_got_a_Queued_receipt_is_told_how_its_message_ended()
    {
        var (a, _) = Joined();
        var receipts = new RecordingRef(a.System);
        Quarantine(a, B);
        a.Circuits.Supervisor.Tell(
            new Send(B, "short", new MessageTraits { Expiry = Ms(500) }, Receipt: true), receipts);
        a.Circuits.Supervisor.Tell(new Send(B, "vote", null, Receipt: true), receipts);
        Network.Pass(Ms(600));
        a.Circuits.ReleaseQuarantine(B);
        Network.PassUntil(() => receipts.Messages.Count == 4, 2 * OpenTimeout);
        Assert.Equal(
            [
                new Queued(B, 1, Ms(500)), new Queued(B, 2, TimeSpan.FromSeconds(300)),
                new MessageEnded(B, "short", PendingOutcome.Expired),
                new MessageEnded(B, "vote", PendingOutcome.Delivered),
            ],
            receipts.Messages);
    }

    [Fact]
    public async Task An_Ask_for_a_receipt_gets_one_reply_and_causes_no_dead_letter()
    {
        var (a, _) = Joined();
        Quarantine(a, B);
        var message = new Send(B, "vote", new MessageTraits { Expiry = Ms(500) }, Receipt: true);
        Assert.IsType<Queued>(await Settled(a.Circuits.Supervisor.Ask<IReply>(message)));
        Network.Pass(Ms(600));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Expired);
        Assert.Empty(a.DeadLetters.Messages);
    }

    [Fact]
    public void A_message_for_a_peer_that_never_returns_expires()
    {
        var (a, _) = Joined();
        var dropped = Dropped(a);
        Cut(true);
        a.Circuits.Send(B, "vote", new MessageTraits { Expiry = Ms(2000) });
        Network.Pass(TimeSpan.FromMinutes(1));
        var ledger = a.Circuits.GetMessages(B).Ledger;
        Assert.Equal((1, 0), (ledger.Expired, ledger.Pending));
        Assert.Equal("vote", Only(dropped).Message);
    }

    [Fact]
    [Trait("Rule", "stand-ins")]
    public void A_carrier_says_what_it_cannot_carry()
    {
        var (a, _) = Joined();
        var c = Network.Start("c", TestSettings.Of(Peer));
        a.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        c.Circuits.AddPeer(B, VirtualNode.AddressOf("b"));
        Network.Pass(Ms(1000));
        a.Circuits.ForceOpen(B);
        Network.Settle();
        Quarantine(c, B);
        a.Circuits.Relay(B, "vote");
        Network.Pass(Ms(1000));
        Assert.Contains(c.Warnings, said => said.Contains("This node cannot relay it", StringComparison.Ordinal));
    }

    [Fact]
    public void A_null_message_throws_at_the_call()
    {
        var (a, _) = Joined();
        Assert.Throws<ArgumentNullException>(() => a.Circuits.Send(B, null!));
        Assert.Throws<ArgumentNullException>(() => a.Circuits.Relay(B, null!));
        Assert.Throws<ArgumentNullException>(() => a.Circuits.Broadcast(null!));
    }

    private static RecordingRef Dropped(VirtualNode node)
    {
        var dropped = new RecordingRef(node.System);
        node.System.EventStream.Subscribe(dropped, typeof(Dropped));
        return dropped;
    }

    private static (object Message, string Reason) Only(RecordingRef dropped)
    {
        var only = Assert.IsType<Dropped>(Assert.Single(dropped.Messages));
        return (only.Message, only.Reason + '.');
    }
}
