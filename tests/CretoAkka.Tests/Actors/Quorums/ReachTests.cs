using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Quorums;

/// <summary>Node a, with b, c and d as the other members: three of four are a quorum.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class ReachTests : VirtualNetworkTest
{
    private static readonly PeerId[] Members = [A, B, "c", "d"];

    private PeerCircuits Started(params string[] others)
    {
        var a = Network.Start("a", TestSettings.Of(Peer));
        foreach (var other in others)
            Network.Start(other, TestSettings.Of(Peer));
        foreach (var member in Members[1..])
            a.Circuits.AddPeer(member, VirtualNode.AddressOf(member.Value));
        a.Circuits.SetMembership(1, Members);
        return a.Circuits;
    }

    [Fact]
    public void A_peer_that_has_never_answered_is_not_heard_yet_and_not_reached()
    {
        var circuits = Started("b", "c");
        Assert.All(circuits.GetPeers(), peer => Assert.Equal(PeerReach.NotHeard, peer.Reach));
        Assert.False(circuits.GetQuorum().IsQuorumReached);

        Network.Pass(Ms(500));

        var quorum = circuits.GetQuorum();
        Assert.Equal((Int128)3, quorum.Reached);
        Assert.Equal([(PeerId)"d"], quorum.Missing);
        Assert.True(quorum.IsQuorumReached);
        Assert.Equal(PeerReach.Reached, circuits.FindPeer(B)!.Reach);
        Assert.Equal(PeerReach.NotHeard, circuits.FindPeer("d")!.Reach);
    }

    [Fact]
    public void A_peer_without_a_session_is_reached_while_its_circuit_is_closed()
    {
        var a = Network.Start("a", TestSettings.Of(Peer));
        a.Circuits.AddPeer(B);
        Assert.Equal(PeerReach.Reached, a.Circuits.FindPeer(B)!.Reach);

        a.Circuits.ForceOpen(B);

        Assert.Equal(PeerReach.CutOff, a.Circuits.FindPeer(B)!.Reach);
    }

    [Fact]
    public void An_operator_cannot_cut_off_a_peer_that_the_quorum_needs_without_an_override()
    {
        var circuits = Started("b", "c");
        Network.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal(CircuitState.Open, circuits.GetState("d"));

        Assert.Equal(CommandReply.BudgetSpent, circuits.ForceOpen(B));
        Assert.Equal(CircuitState.Closed, circuits.GetState(B));
        Assert.Equal(CircuitState.Open, circuits.GetState("d")); // The dead peer keeps its budget slot.

        Assert.Equal(CommandReply.Done, circuits.ForceOpen(B, overrideBudget: true));
        Assert.Equal((Int128)2, circuits.GetQuorum().Reached);
    }

    [Fact]
    public void An_operator_may_cut_off_a_peer_that_is_not_reached()
    {
        var circuits = Started("b", "c");
        Network.Pass(Ms(500));

        Assert.Equal(CommandReply.Done, circuits.ForceOpen("d"));
        Assert.True(circuits.GetQuorum().IsQuorumReached);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void One_of_two_concurrent_commands_is_refused_if_together_they_would_break_the_quorum()
    {
        UseThreadPool();
        for (var round = 0; round < 200; round++)
        {
            using var both = new Barrier(2);
            var circuits = Calls();
            var replies = new CommandReply[2];
            Parallel.Invoke(() => Command(0), () => Command(1));

            Assert.Equal([CommandReply.Done, CommandReply.BudgetSpent], replies.Order());
            Assert.Equal((Int128)3, circuits.GetQuorum().Reached);

            void Command(int which)
            {
                both.SignalAndWait();
                replies[which] = circuits.ForceOpen(Members[which + 1]);
            }
        }
    }

    private int _systems;

    // Adds call-only peers, which count as reachable while their circuits are closed.
    private PeerCircuits Calls()
    {
        var node = Network.Start($"node-{++_systems}", TestSettings.Of(Peer));
        node.Circuits.SetMembership(1, [node.Circuits.Self, .. Members[1..]]);
        foreach (var member in Members[1..])
            node.Circuits.AddPeer(member);
        return node.Circuits;
    }
}
