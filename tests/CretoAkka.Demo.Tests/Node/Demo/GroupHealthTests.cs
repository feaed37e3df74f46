using CretoAkka.Node.Demo;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using static CretoAkka.Replicas.Actors.ReplicaProtocol;

namespace CretoAkka.Node.Tests.Demo;

public sealed class GroupHealthTests
{
    private static readonly ReplicaStatus Fourth =
        new("node-4", ReplicaMode.Voting, View: 1, 5, Digest.Of([1]), Digest.Of([1]));

    [Fact]
    public void Four_replicas_that_vote_in_one_view_are_healthy() =>
        Assert.Equal("all replicas are healthy", TextWith(Fourth));

    [Theory]
    [InlineData(2, false, ReplicaMode.Voting)]
    [InlineData(1, false, ReplicaMode.Voting)]
    [InlineData(0, true, ReplicaMode.Voting)]
    [InlineData(1, true, ReplicaMode.Recovering)]
    public void A_replica_that_does_not_vote_in_the_view_of_the_others_is_named(
        long view, bool inView, ReplicaMode mode) =>
        Assert.Equal(
            "view 1 lacks the votes of node-4", TextWith(Fourth with { View = view, InView = inView, Mode = mode }));

    [Fact]
    public void A_replica_that_does_not_answer_is_named() =>
        Assert.Equal("view 1 lacks the votes of node-4", TextWith());

    private static string TextWith(params ReplicaStatus[] fourth) =>
        new GroupHealth([.. Cluster.Names.Take(3).Select(name => Fourth with { Replica = name }), .. fourth]).Text;
}
