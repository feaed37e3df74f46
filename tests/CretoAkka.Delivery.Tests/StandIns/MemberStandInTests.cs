using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>The nodes a, b and c are members. The node d is a learner, and the nearest peer of a.</summary>
[Trait("Rule", "stand-ins")]
public sealed class MemberStandInTests : TwoNodes
{
    private static readonly MessageTraits Read = new() { Substitutable = true };

    public MemberStandInTests()
    {
        Start("creto.quorum.fault-model = crash", "abcd");
        A.Circuits.SetMembership(1, ["a", "b", "c"]);
        Network.Wire("a", "d").Latency = Network.Wire("d", "a").Latency = Ms(1);
        Pass(10);
    }

    [Fact]
    public void Only_a_member_stands_in_for_a_member()
    {
        B.Kill();
        Pass(3);

        Send(0, 100, Read);
        Pass(1);

        Assert.Equal(100, Network.Nodes["c"].Received.Messages.Count);
    }

    [Fact]
    public void Without_a_healthy_member_the_messages_wait_for_one()
    {
        Network.Freeze("b");
        Pass(3);
        Network.Freeze("c");
        Pass(3);

        Send(0, 2000, Read);
        Pass(40);
        Network.Freeze("b", false);
        Pass(20);

        Assert.Empty(Network.Nodes["d"].Received.Messages);
        Assert.Equal(2000, Numbers.Count());
    }

    [Fact]
    public void Any_peer_stands_in_for_one_that_is_no_member()
    {
        Network.Start("e");
        A.Circuits.AddPeer("e", VirtualNode.AddressOf("e"));
        Pass(5);

        Network.Nodes["e"].Kill();
        Pass(3);
        A.Circuits.Send("e", 2, Read);
        Pass(1);

        Assert.Contains(2, Network.Nodes["d"].Received.Messages);
    }
}
