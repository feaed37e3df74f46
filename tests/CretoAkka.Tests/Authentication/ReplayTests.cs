using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Authentication;

/// <summary>Authentic messages that are replayed.</summary>
[Trait("Rule", "authentication")]
public sealed class ReplayTests : AuthenticNetworkTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replayed_hello_does_not_end_the_current_session(bool openedThen)
    {
        var (a, b, hello) = AcquaintedAgain(openedThen);
        var (nonce, before) = (Last<Hello>("b").Nonce, a.Circuits.GetStats(B));
        var sent = 0;
        Network.Pass(Ms(2000), () =>
        {
            Network.Tell("a", hello);
            b.Circuits.Send(A, ++sent);
        });
        Network.Pass(Ms(500));

        Assert.Equal(Enumerable.Range(1, sent), a.Received.Messages.Cast<int>());
        Assert.Equal(nonce, Last<Hello>("b").Nonce);
        Assert.Equal((0L, CircuitState.Closed), (b.Circuits.GetStats(A).Failures, b.Circuits.GetState(A)));
        Assert.Equal(before.Failures, a.Circuits.GetStats(B).Failures);
        Assert.Equal(sent, b.Circuits.GetMessages(A).Ledger.Delivered);
    }

    [Fact]
    public void Fragments_that_are_repeated_deliver_their_message_once()
    {
        var (a, b, _) = AcquaintedAgain(openedThen: false);
        Network.Wire("b", "a").Carries = static message => [message, message];
        b.Circuits.Send(A, new byte[100_000]);
        Network.Pass(Ms(300));

        Assert.Equal(100_000, ((byte[])Assert.Single(a.Received.Messages)).Length);
        Assert.Equal(1, b.Circuits.GetMessages(A).Ledger.Delivered);
    }

    [Fact]
    public void A_replayed_hello_does_not_keep_the_peer_from_opening_another_session()
    {
        var (a, _, hello) = AcquaintedAgain(openedThen: false);
        var after = Network.Start("b", TestSettings.Of(Peer));
        after.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        after.Circuits.Send(A, "again");
        var steps = 0;
        Network.Pass(Ms(3000), () =>
        {
            if (++steps % 20 == 0)
                Network.Tell("a", hello);
        });

        Assert.Equal(["again"], a.Received.Messages);
        Assert.Equal(1, after.Circuits.GetMessages(A).Ledger.Delivered);
    }

    [Fact]
    public void A_replayed_frame_does_not_redirect_a_pending_answer()
    {
        var (a, b) = Joined(settings: With(s => s with { AcknowledgeProcessed = true }));
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        Network.Pass(Ms(500));
        b.Circuits.Send(A, 1);
        Network.Pass(Ms(50));
        var delivery = Assert.IsType<Delivery>(Assert.Single(a.Received.Messages));
        // A replay from an unknown sender.
        Network.Tell("a", Read(Network.LogOf<Frame>("b").Last(f => IsData(f.What)).What));
        Network.Settle();
        a.Circuits.Supervisor.Tell(new Processed(B, delivery.Number), ActorRefs.NoSender);
        Network.Pass(Ms(100)); // Too short for the next marker to request another acknowledgement.

        Assert.Equal(1, b.Circuits.GetMessages(A).Ledger.Delivered);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replayed_frame_is_delivered_once_and_does_not_redirect_the_answers(bool before)
    {
        var (a, b) = Acquainted();
        var sent = 0;
        Network.Wire("b", "a").Delay = _ => before ? Ms(30) : Ms(5);
        Network.Pass(Ms(3000), () =>
        {
            if (++sent % 10 == 0)
                b.Circuits.Send(A, sent);
            Network.Settle();
            Network.Tell("a", Read(Network.LogOf<Frame>("b").Last(f => before || Network.Now - f.At > Ms(10)).What));
        });
        Network.Pass(Ms(500));

        Assert.Equal(Enumerable.Range(0, (sent / 10) + 1).Select(i => i * 10), a.Received.Messages.Cast<int>());
        Assert.Equal((0L, CircuitState.Closed), (b.Circuits.GetStats(A).Failures, b.Circuits.GetState(A)));
        Assert.Equal(a.Received.Messages.Count, b.Circuits.GetMessages(A).Ledger.Delivered);
    }

    [Fact]
    public void A_replayed_acknowledgement_does_not_count_as_liveness()
    {
        var (a, _) = Acquainted();
        var ack = Read(Last<Acknowledged>("b"));
        Network.Freeze("b");
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Open, Ms(4000));
        var (hellos, before) = (Network.LogOf<Hello>("a").Count, Picture(a, B));
        Network.Tell("a", ack);
        Network.Settle();

        Assert.Equal(before, Picture(a, B));
        Assert.Equal(hellos, Network.LogOf<Hello>("a").Count);
    }

    [Fact]
    public void A_hello_that_is_replayed_after_its_session_was_forgotten_gets_other_keys()
    {
        var (a, b) = (Network.Start("a", TestSettings.Of(Peer)), Network.Start("b", TestSettings.Of(Peer)));
        Network.Wire("b", "a").Loses = static message => message is not Hello;
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        Network.PassUntil(() => b.Circuits.GetMessages(A).IsEstablished, Ms(2000));
        var (hello, before) = (Last<Hello>("b"), Last<Welcome>("a"));

        Network.Wire("b", "a").Loses = static _ => false;
        b = Network.Start("b", TestSettings.Of(Peer)); // Its first frame makes a forget the proposed session.
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        b.Circuits.Send(A, 0);
        Network.PassUntil(() => a.Received.Messages.Count > 0, Ms(2000));
        Network.Wire("b", "a").Carries = _ => [hello];
        Network.Pass(Ms(2000), () => b.Circuits.Send(A, 0));

        var after = Last<Welcome>("a");
        Assert.NotSame(before, after);
        Assert.Equal(before.Nonce, after.Nonce);
        Assert.NotEqual(before.Proof!.Key.ToArray(), after.Proof!.Key.ToArray());
    }

    [Fact]
    public void Replayed_frames_of_a_displaced_session_are_not_answered()
    {
        var (a, _) = Acquainted();
        var old = Network.LogOf<Frame>("b").Select(sent => sent.What).ToList();
        a.Circuits.UpdatePeer(B, VirtualNode.AddressOf("c")); // The session of a peer that has moved is kept.
        var next = Network.Start("b", TestSettings.Of(Peer));
        next.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        next.Circuits.Send(A, 1);
        Network.Pass(Ms(500));
        var before = Network.LogOf<Acknowledged>("a").Count;

        old.ForEach(frame => Network.Tell("a", frame));
        Network.Pass(Ms(500));

        Assert.Equal([0, 1], a.Received.Messages);
        Assert.DoesNotContain(
            Network.LogOf<Acknowledged>("a").Skip(before), sent => sent.What.Acknowledgement.Nonce == old[0].Nonce);
    }

    // Returns two nodes with a session from b to a, and a hello from b's previous process.
    private (VirtualNode A, VirtualNode B, Hello Hello) AcquaintedAgain(bool openedThen)
    {
        var (a, b) = (Network.Start("a", TestSettings.Of(Peer)), Network.Start("b", TestSettings.Of(Peer)));
        Network.Wire("b", "a").Loses = _ => !openedThen;
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        Network.Pass(Ms(500));
        Assert.Equal(openedThen, b.Circuits.GetMessages(A).IsEstablished);
        var hello = Last<Hello>("b");
        Network.Wire("b", "a").Loses = static _ => false;
        b = Network.Start("b", TestSettings.Of(Peer));
        b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        Network.PassUntil(() => b.Circuits.GetMessages(A).IsEstablished, Ms(2000));
        Network.Pass(Ms(100));
        return (a, b, hello);
    }
}
