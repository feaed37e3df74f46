using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Store;
using CretoAkka.Simulation.Engine;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>
/// Replicas return with their disk, without it, or far behind. The checkpoint interval is 4, and the window is 8.
/// </summary>
[Trait("Category", "CpuBound")]
public sealed class RecoveryTests
{
    private static readonly TimeSpan Asking = TimeSpan.FromSeconds(1);

    private static readonly ReplicaSettings Small =
        ReplicaSettings.Default with { Window = 8, CheckpointInterval = 4, FetchBatch = 4, MaxBatch = 1 };

    [Fact]
    public void A_replica_without_its_log_votes_again_two_windows_above_what_a_quorum_had_and_not_before()
    {
        var group = new SimulatedGroup(Settings(clients: 1, replica: Small));
        group.Perform(12);
        group.Wipe("node-3");
        group.Sent.Clear();
        group.RunFor(Asking);

        group.Perform(15);
        Assert.Equal(ReplicaMode.Recovering, group["node-3"].Replica!.Mode);
        group.Perform(10);
        group.AssertConverges();
        Assert.Equal(ReplicaMode.Voting, group["node-3"].Replica!.Mode);
        var sent = group.Sent.Select(signed => signed.Message).Where(message => message.Sender == "node-3").ToList();
        Assert.InRange(sent.OfType<SlotMessage>().Min(vote => vote.Sequence), 12 + 16 + 1, group.Ledger.Last);
        Assert.DoesNotContain(sent, message => message is ViewChange or NewView);
        Assert.Contains(group.Lines, line => line.EndsWith("node-3 votes again", StringComparison.Ordinal));

        group["node-4"].Stop();
        group.Perform(5);
    }

    [Fact]
    public void A_recovery_request_that_one_node_alone_answers_lets_nobody_vote()
    {
        var group = new SimulatedGroup(Settings(clients: 1, replica: Small));
        group.Perform(12);
        group.Lost = (from, _, message) => message is Stable { Nonce: not 0 } && from != "node-4";
        group.Wipe("node-3");
        group.RunFor(Asking);
        group.Perform(60);
        Assert.Equal(ReplicaMode.Recovering, group["node-3"].Replica!.Mode);

        group.Lost = (_, _, _) => false;
        group.RunFor(Asking);
        group.Perform(40);
        Assert.Equal(ReplicaMode.Voting, group["node-3"].Replica!.Mode);
    }

    [Fact]
    public void A_replica_that_crashes_while_it_recovers_goes_on_recovering()
    {
        var group = new SimulatedGroup(Settings(clients: 1, replica: Small));
        group.Perform(12);
        group.Wipe("node-3");
        group.RunFor(Asking);
        group.Perform(4);
        group.Restart("node-3");
        Assert.Equal(ReplicaMode.Recovering, group["node-3"].Replica!.Mode);

        group.Perform(40);
        group.AssertConverges();
        Assert.Equal(ReplicaMode.Voting, group["node-3"].Replica!.Mode);
    }

    [Fact]
    public void A_replica_that_was_cut_off_beyond_the_window_takes_over_the_state_and_votes_again()
    {
        var group = WithNode4Behind();
        group.AssertConverges();
        Assert.NotEqual(0, group.Ledger.Transfers);

        group["node-3"].Stop();
        group.Perform(5);
        group.AssertConverges();
    }

    [Fact]
    public void A_source_that_lies_about_the_state_costs_only_a_retry_at_another()
    {
        var group = WithNode4Behind();
        string? liar = null;
        foreach (var node in group.Nodes)
            group.Steps[node.Id] = (replica, input, now) => [.. replica.Step(input, now).Select(Falsify)];

        group.AssertConverges(TimeSpan.FromSeconds(5));
        Assert.NotNull(liar);

        // The first source that is asked lies.
        ReplicaOutput Falsify(ReplicaOutput output)
        {
            if (output is not ReplicaOutput.SendTo { Message.Message: StateChunk chunk } send
                || chunk.Sender != (liar ??= chunk.Sender))
                return output;
            var bytes = chunk.Content.Span.ToArray();
            bytes[^1] ^= 1;
            return send with
            {
                Message = SignedMessage.Sign(
                    new StateChunk(chunk.Sender, Bytes.Of(bytes)), new FastSigner(chunk.Sender))
            };
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Category", "Long")]
    public void All_replicas_may_crash_at_once_and_nothing_acknowledged_is_lost(int seed)
    {
        var group = new SimulatedGroup(Settings(seed: seed, replica: Small), Reordering);
        for (var i = 0; i < 5; i++)
        {
            var answered = group.Answered;
            group.Begin(8);
            group.RunUntil(() => group.Answered >= answered + 5);
            foreach (var node in group.Nodes)
                group.Restart(node.Id);
        }

        group.Perform(1);
        group.AssertConverges();
    }

    [Fact]
    public void A_replica_whose_state_differs_raises_the_alarm_and_takes_over_that_of_the_others()
    {
        var group = new SimulatedGroup(Settings(clients: 1, replica: Small));
        group["node-3"].Store.Apply(new KeyValueOperation.Put("wrong", default).Encode().Span);
        group.Perform(13);
        Assert.Contains(group.Rejected, r => r.Verdict == Verdict.Alarm);
        Assert.DoesNotContain(group.Rejected, r => r.Verdict == Verdict.Reject);
        group.AssertConverges();
        Assert.Equal(["node-3"], group.Replicas.Where(r => r.HasDiverged).Select(r => r.Id));
    }

    private static SimulatedGroup WithNode4Behind()
    {
        var group = new SimulatedGroup(Settings(replica: Small));
        group.CutOff.Add("node-4");
        group.Perform(30);
        group.CutOff.Clear();
        return group;
    }
}
