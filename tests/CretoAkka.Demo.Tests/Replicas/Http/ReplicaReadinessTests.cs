using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Http;

public sealed class ReplicaReadinessTests
{
    [Theory]
    [InlineData(ReplicaMode.Voting, 0, 0, null)]
    [InlineData(ReplicaMode.Voting, 100, 164, null)]
    [InlineData(
        ReplicaMode.Voting, 100, 165, "node-1 is at sequence number 100, and others at 165. It is catching up.")]
    [InlineData(ReplicaMode.Voting, 165, 100, null)]
    [InlineData(
        ReplicaMode.Recovering, 100, 100,
        "node-1 has lost its data, so it does not vote until none of its lost votes can matter. At most f replicas "
        + "may lose their data at once.")]
    public void A_replica_is_ready_if_it_votes_and_is_at_most_a_checkpoint_behind(
        ReplicaMode mode, long executed, long elsewhere, string? whyNot) =>
        Assert.Equal(
            whyNot, ReplicaReadiness.WhyNot("node-1", new ReplicaProtocol.ReplicaProgress(mode, executed, elsewhere)));

    [Fact]
    public void A_replica_that_does_not_answer_is_not_ready() =>
        Assert.Equal("the replica of node-1 does not answer.", ReplicaReadiness.WhyNot("node-1", null));
}
