using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Engine;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>Primary failures, as the clients see them.</summary>
public sealed class ViewChangeTests
{
    [Theory]
    [InlineData(4, 1)]
    [InlineData(7, 2)]
    public void Silent_primaries_in_a_row_are_passed_over_and_their_clients_are_served(int n, int silent)
    {
        var group = new SimulatedGroup(Settings(n));
        group.Perform(10);
        foreach (var node in group.Nodes.Take(silent))
            node.Stop();
        group.Perform(10, silent * TimeSpan.FromSeconds(10));
        group.AssertConverges();
        Assert.All(group.Replicas, r => Assert.Equal((silent, true), (r.View, r.InView)));
    }

    [Fact]
    public void A_primary_that_restarts_empty_orders_nothing_and_is_replaced()
    {
        var group = new SimulatedGroup(Settings());
        group.Perform(10);
        group.Wipe("node-1");
        group.Sent.Clear();
        group.Perform(10);
        group.AssertConverges();
        Assert.All(group.Replicas, r => Assert.Equal((1, true), (r.View, r.InView)));
        Assert.Equal(
            ["node-2"], group.Sent.Where(sent => sent.Message is PrePrepare).Select(sent => sent.Signer).Distinct());
    }

    [Fact]
    public void A_batch_that_one_replica_alone_has_executed_survives_the_primary()
    {
        var group = new SimulatedGroup(Settings()) { Lost = (_, to, message) => message is Commit && to != "node-4" };
        group.Begin(1);
        group.RunUntil(() => group.Ledger.Last > 0);
        Assert.Equal(["node-4"], group.Replicas.Where(r => r.Executed > 0).Select(r => r.Id));

        group.Lost = (_, _, _) => false;
        group["node-1"].Stop();
        group.Perform(5);
        group.AssertConverges();
    }

    [Theory]
    [InlineData(MessageKind.Complaint)]
    [InlineData(MessageKind.ViewChange)]
    [InlineData(MessageKind.NewView)]
    [InlineData(MessageKind.PrePrepare)]
    [InlineData(MessageKind.Prepare)]
    [InlineData(MessageKind.Commit)]
    [InlineData(MessageKind.Status)]
    public void The_loss_of_the_first_three_copies_of_each_message_of_a_kind_is_no_deadlock(MessageKind kind)
    {
        var group = new SimulatedGroup(Settings());
        group["node-1"].Stop();
        var copies = new Dictionary<(string From, string To, long View, long Sequence), int>();
        group.Lost = (from, to, message) =>
        {
            var key = message is SlotMessage m ? (from, to, m.View, m.Sequence) : (from, to, 0, 0);
            return message.Kind == kind && (copies[key] = copies.GetValueOrDefault(key) + 1) <= 3;
        };
        group.Perform(3);
        group.AssertConverges();
    }

    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    public void After_each_backup_has_been_cut_off_in_turn_all_replicas_vote_in_the_same_view(int n)
    {
        var group = new SimulatedGroup(Settings(n));
        foreach (var node in group.Nodes.Reverse())
        {
            MakeComplain(group, node.Id);
            group.Perform(3);
            group.AssertConverges();
        }
    }

    [Fact]
    public void A_complaint_that_reaches_only_one_replica_moves_all_replicas_or_none()
    {
        var group = new SimulatedGroup(Settings());
        MakeComplain(group, "node-3");
        var lie = SignedMessage.Sign(new Complaint("node-4", 1), new FastSigner("node-4"));
        group["node-4"].Stop();
        group.Steps["node-3"] = (replica, input, now) =>
            [.. replica.Step(new ReplicaInput.Receive(lie), now), .. replica.Step(input, now)];

        group.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(group.Replicas, r => Assert.Equal((1, true), (r.View, r.InView)));
    }

    // The replica hears of requests, but of nothing else, until its view timer has expired.
    private static void MakeComplain(SimulatedGroup group, string id)
    {
        group.Lost = (_, to, message) => to == id && message is not (Request or PrePrepare);
        group.Perform(1);
        group.RunFor(TimeSpan.FromSeconds(20));
        group.Lost = (_, _, _) => false;
    }

    [Fact]
    public void A_request_that_only_one_backup_hears_of_is_executed()
    {
        // The gateway has the fifth address.
        var group = new SimulatedGroup(
            Settings(clients: 1),
            "0s for ever cut node-5 node-1",
            "0s for ever cut node-5 node-2",
            "0s for ever cut node-5 node-4");
        group.RunFor(TimeSpan.Zero);
        group.Perform(3);
        group.AssertConverges();
        Assert.Equal(0, group.Ledger.ViewChanges);
    }
}
