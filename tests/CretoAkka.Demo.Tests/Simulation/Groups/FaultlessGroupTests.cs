using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;

namespace CretoAkka.Simulation.Tests.Groups;

public sealed class FaultlessGroupTests
{
    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    public void An_operation_takes_the_messages_of_the_protocol_and_no_more(int n)
    {
        const int operations = 20;
        // A STATUS that crosses an operation makes a replica fetch it, so none is due during the test.
        var group = new SimulatedGroup(Settings(
            n, clients: 1, replica: ReplicaSettings.Default with { StatusInterval = TimeSpan.FromMinutes(1) }));
        for (var i = 0; i < operations; i++)
        {
            group.Perform(1);
            group.AssertConverges();
        }

        // The number of STATUS messages depends on time, not on work.
        var expected = new Dictionary<MessageKind, int>
        {
            [MessageKind.PrePrepare] = operations * (n - 1),
            [MessageKind.Prepare] = operations * (n - 1) * (n - 1),
            [MessageKind.Commit] = operations * n * (n - 1),
            [MessageKind.Reply] = operations * n,
        };
        Assert.Equal(
            expected,
            group.Sent.Select(sent => sent.Message.Kind).Where(kind => kind != MessageKind.Status)
                .CountBy(kind => kind).ToDictionary());
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(10)]
    [InlineData(13)]
    public void A_group_of_any_size_agrees_and_accuses_nobody(int n)
    {
        var group = new SimulatedGroup(Settings(n));
        group.Perform(n == 4 ? 30 : 10);
        group.AssertConverges();
        Assert.Equal(n, group.Replicas.Count());
        Assert.Equal(group.Answered, group.Ledger.Commits);
        Assert.DoesNotContain(group.Rejected, r => r.Verdict != Verdict.Ignore);
    }

    [Fact]
    public void Requests_share_a_batch_while_a_proposal_is_in_flight()
    {
        var group = new SimulatedGroup(
            Settings(clients: 20, replica: ReplicaSettings.Default with { MaxInFlight = 1, MaxBatch = 8 }));
        group.Perform(10);
        group.AssertConverges();
        Assert.Equal(200, group.Ledger.Commits);
        Assert.InRange(group.Ledger.Last, 200 / 8, 200 / 4);
    }
}
