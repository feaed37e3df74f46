using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Memberships;

/// <summary>Members fail while the mode of their circuits lets everything pass.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class SilentMemberTests : ThreeMembers
{
    [Theory]
    [InlineData("observe-only")]
    [InlineData("off")]
    [InlineData("automatic")]
    public void Dead_members_are_not_heard_until_they_acknowledge_again_although_their_circuits_are_closed(string mode)
    {
        Start($"{Members}\ncreto.circuit-breaker.mode = {mode}", "abc");
        B.Kill();
        C.Kill();
        Pass(10);
        if (mode == "automatic")
            _ = (A.Circuits.ForceClose("b"), A.Circuits.ForceClose("c"));
        Send(7, 1);

        Pass(30, () => Assert.False(A.Circuits.GetQuorum().IsQuorumReached));
        Assert.Equal((CircuitState.Closed, PeerReach.NotHeard), (State, A.Circuits.FindPeer("b")!.Reach));

        Network.Start("b");
        Pass(2);
        Assert.Equal(["c"], A.Circuits.GetQuorum().Missing);
        Assert.Equal([7], Numbers);
    }

    [Fact]
    public void A_member_that_only_gets_calls_counts_as_reached_while_they_fail()
    {
        Start($"{Members}\ncreto.circuit-breaker.mode = observe-only", "a");

        Fail("b", times: 20);

        Assert.Equal(PeerReach.Reached, A.Circuits.FindPeer("b")!.Reach);
    }
}
