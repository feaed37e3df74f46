using CretoAkka.Delivery.Tests.Support;
using Recipes;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>An actor of node a restarts, and declares the members again.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class RepeatedEpochTests : ThreeMembers
{
    public RepeatedEpochTests()
    {
        Start("creto.quorum.fault-model = crash", "a");
        A.Circuits.SetMembership(5, ["a", "b", "c"]);
    }

    [Fact]
    public void Declaring_the_epoch_in_force_with_the_same_members_does_nothing()
    {
        var settings = A.Circuits.Settings;
        var members = settings.Quorum.Members.Add("a", 1).Add("b", 1).Add("c", 1);

        A.Circuits.SetMembership(5, ["c", "b", "a"]);
        A.Circuits.UpdateSettings(settings with { Quorum = settings.Quorum with { Epoch = 5, Members = members } });
        Network.Settle();

        Assert.Single(A.EventsOf<MembershipChanged>());
    }

    [Theory]
    [InlineData(4, "abc", 1)]
    [InlineData(5, "ab", 1)]
    [InlineData(5, "abd", 1)]
    [InlineData(5, "abcd", 1)]
    [InlineData(5, "abc", 2)]
    public void An_older_epoch_or_other_members_under_the_same_one_are_refused(long epoch, string names, long weight)
    {
        var before = A.Circuits.GetQuorum().Membership;
        var weights = names.ToDictionary(name => new PeerId($"{name}"), _ => weight);

        Assert.Throws<ArgumentException>(() => A.Circuits.SetMembership(epoch, weights));

        Assert.Same(before, A.Circuits.GetQuorum().Membership);
    }

    [Fact]
    public void The_listing_for_Raft_goes_on_after_a_restart_of_its_actor()
    {
        foreach (var voters in new[] { "abcd", "abc" })
        {
            var addresses = voters.Select(name => $"{name}").ToDictionary(name => (PeerId)name, VirtualNode.AddressOf);

            new RaftPeers(A.Circuits).OnConfiguration(addresses, [.. addresses.Keys]);

            Assert.Equal(voters.Length, A.Circuits.GetQuorum().Membership!.Weights.Count);
        }
    }
}
