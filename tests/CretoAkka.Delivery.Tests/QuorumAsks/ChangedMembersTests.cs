using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>The settings of node a replace its third member.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class ChangedMembersTests : TwoNodes
{
    [Fact]
    public async Task The_reference_of_a_removed_member_refuses_an_Ask_until_the_member_is_back()
    {
        Network.Start("a", Group(0));
        Network.Start("m0", replica: _ => Act.Echo);
        A.Circuits.UpdateSettings(Group(1));

        var removed = A.Circuits.GetActor("m0");

        await Assert.ThrowsAsync<MessageRefusedException>(() => removed.Ask<string>("one", Timeout.InfiniteTimeSpan));
        Assert.Null(A.Circuits.FindPeer("m0"));
        Assert.Throws<PeerLimitException>(() => A.Circuits.GetActor("never known"));
        A.Circuits.AddPeer("m0", VirtualNode.AddressOf("m0"));
        var answer = removed.Ask<string>("two", Timeout.InfiniteTimeSpan);
        Network.PassUntil(() => answer.IsCompleted, Seconds(5));
        Assert.Equal("two", await answer);
    }

    [Fact]
    public async Task A_reader_that_sees_new_members_sees_their_addresses_too()
    {
        UseThreadPool();
        var circuits = Network.Start("a", Group(0)).Circuits;
        var groups = Enumerable.Range(1, 100).Select(Group).ToList();

        var changes = Task.Run(() => groups.ForEach(group => circuits.UpdateSettings(group)));
        while (!changes.IsCompleted)
        {
            var epoch = circuits.GetQuorum().Membership!.Epoch;
            var address = circuits.FindPeer($"m{epoch}")?.Address;
            Assert.True(address is not null || circuits.GetQuorum().Membership!.Epoch > epoch);
        }
        await changes;
    }

    [Fact]
    public void A_node_that_the_members_lack_starts_only_as_a_learner_and_can_then_be_promoted()
    {
        const string Others = "creto.quorum { fault-model = crash, members { b = 1, c = 1, d = 1 } }";
        var refusal = Assert.ThrowsAny<Exception>(() => Network.Start("a", hocon: Others));
        Assert.Contains("creto.quorum.learner = on", refusal.Message, StringComparison.Ordinal);

        Network.Start("a", hocon: $"{Others}\ncreto {{ node = a, quorum.learner = on }}");
        Network.Settle();
        Assert.Equal(0, A.Circuits.GetQuorum().Membership!.WeightOf("a"));
        Assert.Empty(A.Warnings);

        A.Circuits.UpdateSettings(Group(1));
        Assert.Equal(1, A.Circuits.GetQuorum().Membership!.WeightOf("a"));
    }

    private static CretoSettings Group(int epoch) => CretoConfiguration.Reference.WithText(
        $$"""
        creto.node = a
        creto.quorum { fault-model = crash, epoch = {{epoch}}, members { a = 1, b = 1, m{{epoch}} = 1 } }
        creto.circuit-breaker.peers.m{{epoch}}.address = "{{VirtualNode.AddressOf($"m{epoch}")}}"
        """,
        "group").ToSettings();
}
