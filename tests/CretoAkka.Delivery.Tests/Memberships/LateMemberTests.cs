using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Memberships;

/// <summary>The member b starts after the others, so that their first pings reach no process.</summary>
[Trait("Rule", "open-period")]
public sealed class LateMemberTests : ThreeMembers
{
    [Theory]
    [InlineData(true, 3.05)]
    [InlineData(true, 9.05)]
    [InlineData(true, 12)]
    [InlineData(true, 18)]
    [InlineData(false, 3.1)]
    [InlineData(false, 9.1)]
    [InlineData(false, 13.1)]
    [InlineData(false, 46)]
    public void A_member_that_starts_late_is_answered_at_once_and_stays_connected(bool isRaft, double delay)
    {
        StartMember("a", isRaft, _ => Act.Echo);
        StartMember("c", isRaft);
        Pass(delay);
        var trips = A.EventsOf<CircuitOpened>().Count;

        StartMember("b", isRaft);
        B.Circuits.GetActor("a").Tell(7, B.Replica);
        Pass(0.3);

        Assert.Equal([7], Numbers);
        Pass(12);
        Assert.Equal((CircuitState.Closed, trips), (State, A.EventsOf<CircuitOpened>().Count));
    }

    [Fact]
    public void A_half_open_circuit_finds_a_member_that_starts_and_says_nothing()
    {
        StartMember("a", isRaft: true);
        StartMember("c", isRaft: true);
        Send(7, 1);
        Pass(14);
        Assert.Equal(CircuitState.HalfOpen, State);

        Network.Start("b");
        Pass(0.8);

        Assert.Equal([7], Numbers);
        Assert.Equal(CircuitState.Closed, State);
    }

    [Theory]
    [InlineData(3.1)]
    [InlineData(20.1)]
    [InlineData(48.1)]
    public void A_member_is_reached_as_soon_as_it_gets_its_new_address(double delay)
    {
        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("old"));
        Network.Start("b");
        Send(7, 1);
        Pass(delay);

        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b"));
        Pass(0.1);

        Assert.Equal([7], Numbers);
    }

    private void StartMember(string name, bool isRaft, Func<VirtualNode, Props>? target = null)
    {
        var layers = isRaft ? CretoConfiguration.Reference.WithProfile("raft") : CretoConfiguration.Reference;
        var node = Network.Start(name, layers.WithText(Members, "the test").ToSettings(), replica: target);
        foreach (var other in "abc".Select(member => $"{member}").Where(member => member != name))
            node.Circuits.AddPeer(other, VirtualNode.AddressOf(other));
    }
}
