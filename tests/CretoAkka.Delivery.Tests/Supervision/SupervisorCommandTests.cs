using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Peers;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Supervision;

public sealed class SupervisorCommandTests : TwoNodes
{
    [Fact]
    public void A_Broadcast_command_reaches_every_peer()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        A.Circuits.AddPeer("c", A.Replica);

        Tell(new Broadcast(1));

        Assert.Equal([1, 1], A.Received.Messages);
    }

    [Fact]
    public void A_Send_command_for_this_node_is_rejected_and_adds_no_peer()
    {
        Network.Start("a");

        Assert.IsType<Rejected>(Assert.Single(Tell(new Send("a", 1, Receipt: true))));
        Assert.Empty(A.Circuits.GetPeers());
    }

    [Fact]
    public void A_failure_can_be_recorded_under_the_name_of_this_node()
    {
        Network.Start("a");

        Assert.IsType<OutcomeTaken>(Assert.Single(Tell(new RecordFailure("a"))));
        Assert.Equal(1, A.Circuits.GetStats("a").ConsecutiveFailures);
    }

    [Fact]
    public void A_query_or_confirmation_without_a_peer_name_is_answered_with_PeerUnknown()
    {
        Network.Start("a");

        Assert.IsType<PeerUnknown>(Assert.Single(Tell(new GetState(default))));
        Assert.IsType<PeerUnknown>(Assert.Single(Tell(new Processed(default, 1))));
    }

    [Fact]
    public void A_confirmation_does_not_add_a_removed_peer_again()
    {
        Network.Start("a").Circuits.AddPeer("b");
        A.Circuits.RemovePeer("b");

        Assert.Empty(Tell(new Processed("b", 1)));
        Assert.Empty(A.Circuits.GetPeers());
    }

    [Fact]
    public void A_query_without_a_sender_causes_no_dead_letter()
    {
        Network.Start("a").Circuits.Supervisor.Tell(new GetState("b"), ActorRefs.NoSender);
        Network.Settle();

        Assert.Empty(A.DeadLetters.Messages);
    }

    [Fact]
    public void A_message_for_a_peer_without_an_address_is_rejected_although_the_peer_is_removed_meanwhile()
    {
        Network.Start("a").Circuits.AddPeer("b");

        var replies = Tell(new Send("b", 1, Receipt: true), new PeerProtocol.RemovePeer("b"));

        Assert.Single(replies.OfType<Rejected>());
    }

    [Fact]
    public void A_command_of_an_operator_is_logged_even_if_it_changes_nothing()
    {
        Network.Start("a").Circuits.AddPeer("billing");

        Tell(new Reset("billing"));

        Assert.Contains("billing", Assert.Single(A.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_message_with_invalid_traits_gets_a_receipt_only_on_request(bool receipt, int replies)
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        A.Circuits.DeclareTraits<int>(_ => throw new InvalidOperationException());

        Assert.Equal(replies, Tell(new Send("b", 1, Receipt: receipt)).Count);
        Assert.Equal(1, Stats.Ledger.Refused);
    }

    [Theory]
    [InlineData(118)]
    [InlineData(119)]
    [InlineData(120)]
    public void A_peer_may_have_a_long_name_with_characters_that_Akka_forbids(int letters)
    {
        var name = new string('x', letters) + "/// b";
        Network.Start("a").Circuits.AddPeer(name, A.Replica);

        Tell(new Send(name, 1));

        Assert.Equal([1], A.Received.Messages);
    }

    private IReadOnlyList<object> Tell(params object[] commands)
    {
        var sender = new RecordingRef(A.System);
        foreach (var command in commands)
            A.Circuits.Supervisor.Tell(command, sender);
        Network.Settle();
        return sender.Messages;
    }
}
