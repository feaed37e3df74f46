using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Ordering;

[Trait("Rule", "resending")]
public sealed class OrderTests : TwoNodes
{
    [Fact]
    public void A_message_that_is_sent_just_before_its_peer_is_removed_still_leaves()
    {
        Start();
        var circuit = A.Circuits.GetActor("b");
        A.Circuits.DeclareTraits<int>(_ =>
        {
            A.Circuits.RemovePeer("b");
            return MessageTraits.Default;
        });

        circuit.Tell(7, null);
        Pass(0.1);

        Assert.Equal([7], Numbers);
    }

    [Fact]
    public void Messages_behind_a_gap_wait_for_the_lost_ones()
    {
        Start();
        for (var i = 0; i < 12; i++)
        {
            Cut(i is 3 or 4);
            Send(i, 1);
            Pass(0.01);
        }
        Drain();

        Assert.Equal(Enumerable.Range(0, 12), Numbers);
    }

    [Fact]
    public void A_message_that_only_arrived_behind_a_gap_uses_up_no_retry()
    {
        Start("creto.circuit-breaker.fallback.max-retries = 0");
        Cut();
        Send(0, 1);
        Cut(false);
        Send(1, 5);
        Drain();

        Assert.Equal(Enumerable.Range(1, 5), Numbers);
        Assert.Equal((1, 5), (Stats.Ledger.Exhausted, Stats.Ledger.Delivered));
    }

    [Fact]
    public void A_gap_closes_when_its_messages_are_given_up()
    {
        Start();
        Cut();
        for (var i = 0; i < 60; i++)
            Send(i, 1, i % 2 == 0 ? null : new() { Lane = "slot", Instance = i });
        A.Circuits.AdvanceWatermark("slot", 60);
        Cut(false);
        Drain(seconds: 0.3);

        Assert.Equal(Enumerable.Range(0, 30).Select(i => 2 * i), Numbers);
    }

    [Fact]
    public void A_gap_among_normal_messages_does_not_hold_back_a_critical_one()
    {
        Start();
        Cut();
        Send(0, 5000); // The window is full too.
        Cut(false);
        A.Circuits.Send("b", "view change", Critical);
        Pass(0.01);

        Assert.Equal(["view change"], B.Received.Messages);
    }

    [Fact]
    public void Messages_without_a_key_keep_their_order_while_the_circuit_is_open()
    {
        Start();
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        for (var i = 0; i < 10; i++)
            Send(i, 1, i % 2 == 0 ? null : new() { Lane = "slot", Instance = 100 - i });
        A.Circuits.ReleaseQuarantine("b");
        Drain();

        Assert.Equal(Enumerable.Range(0, 10), Numbers);
    }

    [Fact]
    public void A_restarted_peer_gets_the_unacknowledged_messages_before_the_waiting_ones()
    {
        Start();
        Cut();
        Send(0, 3000);
        Network.Start("b");
        Cut(false);
        Drain();

        Assert.Equal(Enumerable.Range(0, 3000), Numbers);
    }

    [Fact]
    public void A_peer_that_is_removed_and_added_again_gets_no_message_twice()
    {
        Start();
        Network.Wire("b", "a").IsCut = true;
        Send(0, 3);
        Pass(0.02);
        B.Circuits.RemovePeer("a");
        Network.Wire("b", "a").IsCut = false;
        Drain();

        Assert.Equal([0, 1, 2], Numbers);
        Assert.Equal(3, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_healthy_peer_that_is_forced_open_keeps_getting_messages_behind_a_lost_bulk_message()
    {
        Start();
        Cut();
        A.Circuits.Send("b", Block(1000), Bulk);
        Network.Settle();
        Cut(false);
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 6000; i += 100)
        {
            Send(i, 100);
            Pass(0.5);
        }

        Assert.Equal(Enumerable.Range(0, 6000), Numbers);
    }

    [Fact]
    public void Messages_wait_in_order_and_with_one_warning_for_a_target_that_starts_late()
    {
        Start();
        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-late");
        Send(0, 20);
        Pass(20);
        B.System.ActorOf(Forwarder.To(B.Received), "replica-late");
        Drain(seconds: 1);

        Assert.Equal(Enumerable.Range(0, 20), Numbers);
        Assert.Contains("has no actor at /user/replica-late yet", Assert.Single(A.Warnings), StringComparison.Ordinal);
        Assert.Empty(A.EventsOf<CircuitOpened>());
    }
}
