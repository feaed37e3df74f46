using CretoAkka.Pbft.Messages;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;

namespace CretoAkka.Simulation.Tests.Groups;

[Trait("Category", "CpuBound")]
public sealed class FaultyGroupTests
{
    [Theory]
    [InlineData(4, "node-3")]
    [InlineData(7, "node-3,node-6")]
    public void F_silent_replicas_stop_nothing(int n, string silent)
    {
        var group = new SimulatedGroup(Settings(n));
        foreach (var node in silent.Split(','))
            group[node].Stop();
        group.Perform(20);
        group.AssertConverges();
    }

    [Theory]
    [InlineData(4, "node-3,node-4")]
    [InlineData(7, "node-3,node-6,node-7")]
    public void With_more_than_f_silent_replicas_nothing_is_executed(int n, string silent)
    {
        var group = new SimulatedGroup(Settings(n));
        foreach (var node in silent.Split(','))
            group[node].Stop();
        AssertExecutesNothing(group);
    }

    [Fact]
    public void A_replica_that_was_cut_off_fetches_what_it_missed_and_votes_again()
    {
        var group = new SimulatedGroup(Settings());
        group.CutOff.Add("node-4");
        group.Perform(100);
        Assert.Equal(0, group["node-4"].Replica!.Executed);

        group.CutOff.Clear();
        group.AssertConverges();
        group["node-3"].Stop();
        group.Perform(5);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_replica_restarted_empty_catches_up_within_a_second_while_nothing_else_happens()
    {
        var group = new SimulatedGroup(Settings());
        group.Perform(200);
        group.Wipe("node-2");
        var (replica, last) = (group["node-2"].Replica!, group.Ledger.Last);

        // One peer can supply everything before a second peer has sent its status.
        group.RunUntil(() => replica.Executed == last && replica.ExecutedElsewhere == last, TimeSpan.FromSeconds(1));
        group.AssertConverges(TimeSpan.Zero);
    }

    [Fact]
    public void A_recovering_replica_does_not_count_for_a_quorum()
    {
        var group = new SimulatedGroup(Settings());
        group.Wipe("node-4");
        group["node-3"].Stop();
        AssertExecutesNothing(group);
    }

    [Fact]
    public void A_recovering_and_a_silent_replica_of_seven_leave_a_quorum()
    {
        var group = new SimulatedGroup(Settings(7), Reordering);
        group.Perform(10);
        group.Wipe("node-7");
        group["node-6"].Stop();
        group.Perform(10);
        group.AssertConverges();
    }

    [Fact]
    public void A_client_whose_replies_are_lost_is_served_from_the_cache_and_executed_once()
    {
        var group = new SimulatedGroup(Settings(clients: 1)) { Lost = (_, _, message) => message is Reply };
        group.Begin(1);
        group.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal((1, 0), (group.Ledger.Last, group.Answered));

        group.Lost = (_, _, _) => false;
        group.RunUntil(() => group.Answered == 1);
        group.AssertConverges();
        Assert.Equal(1, group.Ledger.Last);
    }

    private static void AssertExecutesNothing(SimulatedGroup group)
    {
        group.Begin(1);
        group.RunFor(TimeSpan.FromSeconds(10));
        Assert.Contains(group.Sent, sent => sent.Message is Prepare);
        Assert.Equal(0, group.Answered);
        Assert.All(group.Replicas, replica => Assert.Equal(0, replica.Executed));
    }
}
