using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Memberships;

/// <summary>The leader a has joined the group while the member b was away.</summary>
[Trait("Rule", "peers")]
public sealed class UnknownLeaderTests : TwoNodes
{
    [Fact]
    public void With_the_profile_raft_a_member_answers_a_leader_that_it_does_not_know()
    {
        Replicate(CretoConfiguration.Reference.WithProfile("raft"));

        Assert.Equal(["entry"], A.Received.Messages);
    }

    [Fact]
    public void By_default_the_leader_is_refused_and_the_warning_names_the_situation_and_the_setting()
    {
        Replicate(CretoConfiguration.Reference);

        Assert.Empty(A.Received.Messages);
        var warning = Assert.Single(B.Warnings, line => line.Contains("max-unknown-peers", StringComparison.Ordinal));
        Assert.Contains("joined while this node was away", warning, StringComparison.Ordinal);
    }

    private void Replicate(CretoConfiguration settings)
    {
        Network.Start("b", settings.ToSettings(), replica: _ => Act.Echo).Circuits.SetMembership(1, ["b", "c", "d"]);
        Network.Start("a", settings.ToSettings()).Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        A.Circuits.GetActor("b").Tell("entry", A.Replica);
        Pass(1);
    }
}
