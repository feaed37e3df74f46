using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Engine;
using Xunit.Abstractions;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;
using SimulatedNode = CretoAkka.Simulation.Nodes.Node;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>
/// Injects random faults from the seed in the test's name. Afterwards every request is answered, and all replicas have
/// the same state.
/// </summary>
[Trait("Category", "Release")]
[Trait("Category", "CpuBound")]
public sealed class GroupProperties(ITestOutputHelper output)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly ReplicaSettings Small = ReplicaSettings.Default with
    {
        Window = 8, CheckpointInterval = 4, FetchBatch = 4, MaxBatch = 2, MaxInFlight = 3,
    };

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 30)];

    public static TheoryData<int, int> Runs => new() { { 4, 1 }, { 4, 2 }, { 4, 3 }, { 4, 4 }, { 4, 5 }, { 7, 101 } };

    [Theory, MemberData(nameof(Runs))]
    public void Loss_delay_reordering_and_duplication_neither_stop_nor_divide_the_replicas(int n, int seed)
    {
        var group = Lossy(n, seed, ReplicaSettings.Default);
        group.Perform(30);
        group.AssertConverges();
        Assert.DoesNotContain(group.Rejected, r => r.Verdict != Verdict.Ignore);
    }

    [Theory, MemberData(nameof(Runs))]
    public void Replicas_that_come_and_go_neither_stop_nor_divide_the_rest(int n, int seed)
    {
        var (group, dice) =
            (Lossy(n, seed, ReplicaSettings.Default with { Window = 8, FetchBatch = 4 }), new Dice((ulong)seed));
        group.Begin(40);
        for (var i = 0; i < 20; i++)
        {
            // Only the last f lose their disks, or too many would not vote.
            var victim = group.Nodes[^dice.Between(1, (n - 1) / 3)];
            group.CutOff.Clear();
            if (dice.Below(3) == 0)
                group.CutOff.Add(victim.Id);
            else if (victim.IsUp)
                victim.Stop();
            else
                group.Wipe(victim.Id);
            group.RunFor(TimeSpan.FromMilliseconds(dice.Between(50, 2_000)));
        }

        group.CutOff.Clear();
        group.Perform(1);
        group.AssertConverges();
    }

    [Theory, MemberData(nameof(Runs))]
    public void Crashes_lost_disks_and_partitions_neither_divide_the_replicas_nor_stop_them_for_good(int n, int seed)
    {
        var (group, dice) = (Lossy(n, seed, Small), new Dice((ulong)seed));
        var recovering = new HashSet<SimulatedNode>();
        group.Begin(60);
        for (var i = 0; i < 40; i++)
        {
            CutOffSome(group, dice);
            recovering.RemoveWhere(node => node.Replica?.Mode == ReplicaMode.Voting);
            if (dice.Chance(0.5))
                Strike(group, dice, recovering);
            group.RunFor(TimeSpan.FromMilliseconds(dice.Between(20, 3_000)));
        }

        group.CutOff.Clear();
        foreach (var node in group.Nodes)
            node.Restart();
        group.Perform(5, Hour);
        group.AssertConverges();
        Assert.DoesNotContain(group.Rejected, r => r.Verdict != Verdict.Ignore);
        Assert.NotEqual(0, group.Ledger.ViewChanges);
        Assert.NotEqual(0, group.Ledger.Transfers);
    }

    [Fact]
    public void The_replicas_survive_loss_restarts_and_partitions_with_further_seeds()
    {
        var (ofFour, ofSeven) = (Enumerable.Range(6, 15), Enumerable.Range(102, 7));
        foreach (var (n, seed) in ofFour.Select(seed => (4, seed)).Concat(ofSeven.Select(seed => (7, seed))))
        {
            output.WriteLine($"{n} replicas, seed {seed}");
            Loss_delay_reordering_and_duplication_neither_stop_nor_divide_the_replicas(n, seed);
            Replicas_that_come_and_go_neither_stop_nor_divide_the_rest(n, seed);
            Crashes_lost_disks_and_partitions_neither_divide_the_replicas_nor_stop_them_for_good(n, seed);
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Twins_under_one_key_neither_divide_the_others_nor_stop_them(int seed)
    {
        var (twin, dice) = ($"node-{1 + (seed % 2)}", new Dice((ulong)seed));
        var group = new SimulatedGroup(Settings(seed: seed, replica: Small), Reordering, $"0s for ever twins {twin}");
        group.Begin(30);
        for (var i = 0; i < 20; i++)
        {
            CutOffSome(group, dice);
            if (dice.Of(group.Nodes).Id is var node && node != twin && dice.Below(3) == 0)
                group.Restart(node);
            group.RunFor(TimeSpan.FromMilliseconds(dice.Between(20, 2_000)));
        }

        group.CutOff.Clear();
        group.Perform(5, Hour);
        group.AssertConverges();
        Assert.DoesNotContain(
            group.Rejected, r => r is { Authenticated: true, Verdict: not Verdict.Ignore } && r.Signer != twin);
    }

    [Theory, MemberData(nameof(Seeds))]
    public void A_primary_that_tells_different_things_to_different_backups_cannot_divide_them_and_is_replaced(int seed)
    {
        var group = new SimulatedGroup(Settings(seed: seed), Reordering, "0s for ever equivocate node-1");
        group.Perform(10);
        group.AssertConverges();
        Assert.True(
            group.Sent.Exists(sent => sent.Message is Committed)
                || group.Rejected.Exists(r => r is { Signer: "node-1", Verdict: Verdict.Reject }),
            "No backup was deceived and had to fetch, and none noticed a lie.");
        Assert.All(group.Replicas, replica => Assert.NotEqual(0, replica.View));
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Damaged_bytes_are_refused_and_stop_nothing(int seed)
    {
        var (group, dice) = (new SimulatedGroup(Settings(seed: seed), Reordering), new Dice((ulong)seed));
        group["node-4"].Stop();
        foreach (var node in group.Nodes)
        {
            group.Steps[node.Id] = (replica, input, now) => input is ReplicaInput.Receive received
                ? [.. replica.Step(Damage(received.Message, dice), now), .. replica.Step(input, now)]
                : replica.Step(input, now);
        }

        group.Perform(10);
        group.AssertConverges();
        Assert.Contains(group.Rejected, r => r.Reason == RejectReason.Malformed);
        Assert.Contains(group.Rejected, r => r.Reason == RejectReason.BadSignature);
        Assert.DoesNotContain(group.Rejected, r => r is { Authenticated: true, Verdict: Verdict.Reject });
    }

    // Loses 15 % of the messages, and repeats 15 % after the next message. This happens above the sessions, which would
    // hide both faults.
    private static SimulatedGroup Lossy(int n, int seed, ReplicaSettings settings)
    {
        const double share = 0.15;
        var dice = new Dice(~(ulong)seed);
        var group = new SimulatedGroup(Settings(n, seed: seed, replica: settings), Reordering)
        {
            Lost = (_, _, _) => dice.Chance(share)
        };
        foreach (var node in group.Nodes)
        {
            ReplicaInput? last = null;
            group.Steps[node.Id] = (replica, input, now) =>
            {
                if (input is not ReplicaInput.Receive)
                    return replica.Step(input, now);
                (var again, last) = (last, input);
                return again is not null && dice.Chance(share)
                    ? [.. replica.Step(input, now), .. replica.Step(again, now)]
                    : replica.Step(input, now);
            };
        }
        return group;
    }

    private static void CutOffSome(SimulatedGroup group, Dice dice)
    {
        group.CutOff.Clear();
        if (dice.Below(3) == 0)
            group.CutOff.UnionWith(group.Nodes.Where(_ => dice.Chance(0.5)).Select(node => node.Id));
    }

    // A replica without its disk counts as faulty, so at most f recover at a time.
    private static void Strike(SimulatedGroup group, Dice dice, HashSet<SimulatedNode> recovering)
    {
        var node = dice.Of(group.Nodes);
        if (node.IsUp && dice.Chance(0.5))
            node.Stop();
        else if (!node.IsUp
            && dice.Below(3) == 0
            && recovering.Count < (group.Nodes.Count - 1) / 3
            && recovering.Add(node))
            group.Wipe(node.Id);
        else
            group.Restart(node.Id);
    }

    private static ReplicaInput.ReceiveFrame Damage(SignedMessage message, Dice dice)
    {
        var bytes = message.Encoded.Span.ToArray();
        bytes[dice.Below(bytes.Length)] ^= (byte)dice.Between(1, 255);
        return new(bytes);
    }
}
