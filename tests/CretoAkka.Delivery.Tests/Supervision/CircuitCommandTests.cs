using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Supervision;

/// <summary>Commands that are told to the reference of a peer.</summary>
public sealed class CircuitCommandTests : TwoNodes
{
    [Fact]
    public void RecordSuccess_is_answered_and_ends_a_run_of_failures()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        var asker = new RecordingRef(A.System);
        A.Circuits.RecordFailure("b");
        Assert.Equal(1, A.Circuits.GetStats("b").ConsecutiveFailures);

        A.Circuits.GetActor("b").Tell(new RecordSuccess("b"), asker);
        Network.Settle();

        Assert.IsType<OutcomeTaken>(Assert.Single(asker.Messages));
        Assert.Equal(0, A.Circuits.GetStats("b").ConsecutiveFailures);
    }

    [Fact]
    public void A_command_that_follows_the_removal_of_its_peer_is_answered_with_PeerUnknown()
    {
        Start();
        var (circuit, asker) = (A.Circuits.GetActor("b"), new RecordingRef(A.System));

        A.Circuits.RemovePeer("b");
        circuit.Tell(new ForceOpen("b"), asker);
        Network.Settle();

        Assert.Equal([new PeerUnknown("b")], asker.Messages);
    }

    [Fact]
    public void A_confirmation_that_follows_the_removal_of_its_peer_still_reaches_the_sender()
    {
        Start("creto.session.ack = processed");
        Send(0, 1);
        Pass(0.05);
        var delivery = Assert.IsType<CircuitProtocol.Delivery>(Assert.Single(B.Received.Messages));
        var circuit = B.Circuits.GetActor("a");

        B.Circuits.RemovePeer("a");
        circuit.Tell(new Processed("a", delivery.Number));
        Drain(3);

        Assert.Equal(1, Stats.Ledger.Delivered);
        Assert.Single(B.Received.Messages);
    }
}
