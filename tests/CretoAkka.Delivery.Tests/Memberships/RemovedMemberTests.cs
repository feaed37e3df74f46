using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Memberships;

[Trait("Rule", "isolation-budget")]
public sealed class RemovedMemberTests : ThreeMembers
{
    [Fact]
    public void A_removed_member_is_not_reached_until_it_is_added_again_and_answers()
    {
        Start(Members + "\ncreto.quorum.retain-record = 5s", "abc");
        for (var removal = 0; removal < 2; removal++)
        {
            C.Kill();
            A.Circuits.RemovePeer("b"); // Its frames make it a peer again, but without an address.
            A.Circuits.RemovePeer("c");
            Pass(10);
            Assert.Equal(["b", "c"], A.Circuits.GetQuorum().Missing);
            A.Circuits.Send("c", "adds it on first use");
            Assert.False(A.Circuits.GetQuorum().IsQuorumReached);

            Network.Start("c");
            Network.Introduce();
            Pass(3);
            Assert.Empty(A.Circuits.GetQuorum().Missing);
        }
    }

    [Fact]
    public void A_member_that_the_settings_remove_is_missing_and_one_that_was_never_used_is_not()
    {
        Start($"{Members}\ncreto.circuit-breaker.peers.b.address = \"{VirtualNode.AddressOf("b")}\"", "a");

        A.Circuits.UpdateSettings(A.Circuits.Settings with { Peers = A.Circuits.Settings.Peers.Clear() });
        Assert.Equal(["b"], A.Circuits.GetQuorum().Missing);

        A.Circuits.RecordSuccess("b");
        Assert.Empty(A.Circuits.GetQuorum().Missing);
    }

    [Fact]
    public void A_removed_member_that_went_on_talking_is_forgotten_before_its_end_raises_an_alert()
    {
        Network.Start("a", replica: _ => Act.Echo);
        Start(nodes: "b");
        A.Circuits.RemovePeer("b");
        Pass(70);
        B.Circuits.GetActor("a").Tell(7, B.Replica);
        Pass(1);
        Assert.Equal([7], Numbers);

        B.Kill();
        Pass(70);

        Assert.Empty(A.Circuits.GetPeers());
    }

    [Fact]
    public void A_former_member_that_went_on_talking_is_a_client_when_it_ends()
    {
        Network.Start("a", hocon: "creto.quorum.max-unknown-peers = 1", replica: _ => Act.Echo);
        A.Circuits.SetMembership(1, ["a", "b"]);
        Start(nodes: "b");
        A.Circuits.SetMembership(2, ["a"]);
        A.Circuits.RemovePeer("b");
        Pass(5);
        B.Circuits.GetActor("a").Tell(7, B.Replica);
        Pass(1);
        Assert.Equal([7], Numbers);

        B.Kill();
        Pass(5);

        Assert.True(Assert.Single(A.Circuits.GetPeers()).IsClient);
    }

    [Fact]
    public void After_a_thousand_other_removals_only_a_removed_member_is_still_remembered()
    {
        Network.Start("a", hocon: Members);
        foreach (var peer in Enumerable.Range(0, 1010).Select(i => $"other-{i}").Prepend("b"))
        {
            A.Circuits.AddPeer(peer);
            A.Circuits.RemovePeer(peer);
        }

        A.Circuits.SetMembership(2, ["a", "b", "other-0", "other-1009"]);

        Assert.Equal(["b", "other-1009"], A.Circuits.GetQuorum().Missing);
    }
}
