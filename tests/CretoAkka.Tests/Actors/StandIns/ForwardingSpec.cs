using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public class ForwardingSpec : CircuitTestKit
{
    private static readonly MessageTraits Substitutable = new() { Substitutable = true };

    [Fact]
    public void A_substitutable_message_goes_to_a_closed_peer_and_its_sender_learns_which()
    {
        var (failed, open, closed) = (Peer("failed"), Peer("open"), Peer("closed"));
        for (var i = 0; i < 20; i++)
            Circuits.RecordSuccess("open", TimeSpan.FromMilliseconds(1));
        Circuits.ForceOpen("open");
        Circuits.ForceOpen("failed");

        Assert.Equal(new Forwarded("failed", "closed"), Send("failed", "read", Substitutable));
        closed.ExpectMsg("read");
        failed.ExpectNoMsg(TimeSpan.Zero);
        open.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_message_for_a_closed_peer_goes_there_though_another_could_answer_it()
    {
        var (own, other) = (Peer("own"), Peer("other"));
        Assert.Equal(new Sent("own"), Send("own", "read", Substitutable));
        own.ExpectMsg("read");
        other.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_vote_waits_for_its_own_peer()
    {
        var (failed, other) = (Peer("failed"), Peer("other"));
        Circuits.ForceOpen("failed");
        Assert.IsType<Queued>(Send("failed", "vote", new MessageTraits { Expiry = TimeSpan.FromMinutes(1) }));

        Circuits.Reset("failed");
        Pass(TimeSpan.FromMilliseconds(100)); // The queue drains at a limited rate.
        failed.ExpectMsg("vote");
        other.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_message_that_no_other_peer_can_take_waits_for_its_own_peer()
    {
        var failed = Peer("failed");
        Circuits.AddPeer("without-address");
        Circuits.ForceOpen("failed");
        Assert.IsType<Queued>(Send("failed", "read", Substitutable));

        Circuits.Reset("failed");
        Pass(TimeSpan.FromMilliseconds(100)); // The queue drains at a limited rate.
        failed.ExpectMsg("read");
    }

    [Fact]
    public void A_message_that_was_forwarded_is_not_forwarded_again()
    {
        _ = Peer("first");
        var (second, third) = (Peer("second"), Peer("third"));
        using var letGo = new ManualResetEventSlim();
        Circuits.ForceOpen("first");
        Circuits.ForceOpen("third");
        Settle();
        // Forwarded messages go through the supervisor. Block it until the second peer's circuit is open.
        Circuits.Supervisor.Tell(new HoldsUp(letGo));
        Assert.Equal(
            new Forwarded("first", "second"), Send(Circuits.GetActor("first"), "first", "read", Substitutable));
        Circuits.ForceOpen("second");
        Circuits.Reset("third");
        letGo.Set();
        Settle();

        Assert.Equal(1, Circuits.GetMessages("second").Queued);
        second.ExpectNoMsg(TimeSpan.Zero);
        third.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public void A_message_that_no_peer_can_take_waits_for_the_first_healthy_peer()
    {
        var (own, other) = (Peer("own"), Peer("other"));
        Circuits.ForceOpen("own");
        Circuits.ForceOpen("other");
        var sender = CreateTestProbe();
        Circuits.Supervisor.Tell(new Send("own", "read", Substitutable, Receipt: true), sender);
        Assert.Equal(1, sender.ExpectMsg<Queued>().Position);
        Settle();
        Assert.Equal((1, 0), (Circuits.GetHeldMessages().Queued, Circuits.GetMessages("own").Queued));

        Circuits.Reset("other");
        other.ExpectMsg("read");
        sender.ExpectMsg(new Forwarded("own", "other"));
        own.ExpectNoMsg(TimeSpan.Zero);
        Settle();
        var ledger = Circuits.GetHeldMessages().Ledger;
        Assert.Equal((1, 1, 0, true), (ledger.Accepted, ledger.Forwarded, ledger.Queued, ledger.Balances));
        Assert.Equal(1, Circuits.GetMessages("other").Ledger.Delivered);
    }

    [Fact]
    public void A_held_message_also_goes_to_a_peer_that_is_added_later()
    {
        _ = Peer("own");
        Circuits.ForceOpen("own");
        Circuits.Send("own", "read", Substitutable);
        Settle();
        var late = Peer("late");
        Pass(TimeSpan.FromSeconds(1));
        late.ExpectMsg("read");
    }

    [Fact]
    public void Held_messages_are_limited_in_number()
    {
        _ = Peer("own");
        Circuits.ForceOpen("own");
        var sender = CreateTestProbe();
        Circuits.Supervisor.Tell(new Send("own", 0, Substitutable, Receipt: true), sender);
        for (var i = 1; i <= Circuits.Settings.Fallback.MaxQueueSize; i++)
            Circuits.Supervisor.Tell(new Send("own", i, Substitutable));
        sender.ExpectMsg<Queued>();
        sender.ExpectMsg(new MessageEnded("own", 0, PendingOutcome.Overflowed));
        Settle();
        Assert.Equal(Circuits.Settings.Fallback.MaxQueueSize, Circuits.GetHeldMessages().Queued);
    }

    [Fact]
    public void Held_messages_are_limited_in_bytes()
    {
        _ = Peer("own");
        Circuits.ForceOpen("own");
        var size = (int)Circuits.Settings.Fallback.MaxQueueBytes / 10;
        for (var i = 0; i < 20; i++)
            Circuits.Send("own", new string('x', size), Substitutable);
        Settle();
        var held = Circuits.GetHeldMessages();
        Assert.InRange(held.QueuedBytes, size, Circuits.Settings.Fallback.MaxQueueBytes);
        Assert.Equal(20, held.Queued + held.Ledger.Overflowed);
    }

    [Fact]
    public void Held_messages_are_limited_in_age_and_their_sender_is_told()
    {
        var dropped = CreateTestProbe();
        Sys.EventStream.Subscribe(dropped, typeof(Dropped));
        _ = Peer("own");
        Circuits.ForceOpen("own");
        var sender = CreateTestProbe();
        var traits = Substitutable with { Expiry = TimeSpan.FromSeconds(3) };
        Circuits.Supervisor.Tell(new Send("own", "read", traits, Receipt: true), sender);
        Assert.Equal(traits.Expiry, sender.ExpectMsg<Queued>().Expires);
        Pass(TimeSpan.FromSeconds(4));
        sender.ExpectMsg(new MessageEnded("own", "read", PendingOutcome.Expired));
        Assert.StartsWith(
            "No healthy peer could take it", dropped.ExpectMsg<Dropped>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Held_messages_do_not_displace_the_messages_of_a_recovered_peer()
    {
        var own = Peer("own");
        Circuits.ForceOpen("own");
        var most = Circuits.Settings.Fallback.MaxQueueSize;
        for (var i = 0; i < most; i++)
        {
            Circuits.Send("own", $"vote {i}");
            Circuits.Send("own", $"read {i}", Substitutable);
        }
        Settle();
        Circuits.Reset("own");
        Pass(TimeSpan.FromSeconds(30));
        var got = own.ReceiveN(2 * most).Cast<string>().ToList();
        Assert.Equal(most, got.Count(message => message.StartsWith("vote", StringComparison.Ordinal)));
        Assert.Equal(0, Circuits.GetMessages("own").Ledger.Overflowed);
    }

    [Fact]
    public void The_senders_of_equal_messages_are_each_told_how_theirs_ended()
    {
        _ = Peer("own");
        Circuits.ForceOpen("own");
        var sender = CreateTestProbe();
        var most = Circuits.Settings.Fallback.MaxQueueSize;
        for (var i = 0; i < most + 5; i++)
            Circuits.Supervisor.Tell(new Send("own", "read", Substitutable, Receipt: true), sender);
        var told = sender.ReceiveN(most + 10);
        Assert.Equal(5, told.OfType<MessageEnded>().Count());
    }

    private TestProbe Peer(PeerId peer)
    {
        var target = CreateTestProbe();
        Circuits.AddPeer(peer, target.Ref);
        return target;
    }

    private IReply Send(PeerId peer, object payload, MessageTraits traits) =>
        Send(Circuits.Supervisor, peer, payload, traits);

    private IReply Send(IActorRef to, PeerId peer, object payload, MessageTraits traits)
    {
        var sender = CreateTestProbe();
        to.Tell(new Send(peer, payload, traits, Receipt: true), sender);
        return sender.ExpectMsg<IReply>();
    }

    private sealed class HoldsUp(ManualResetEventSlim letGo) : ICommand
    {
        public PeerId Peer => letGo.Wait(TimeSpan.FromSeconds(20)) ? "third" : "never";
    }
}
