using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Engine;
using static CretoAkka.Simulation.Tests.Groups.SimulatedGroup;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>
/// State transfer to lagging replicas when the state has several parts: three values and three results of 8 KB.
/// </summary>
[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class LargeStateTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(3);

    [Fact]
    public void A_replica_far_behind_gets_the_state_in_several_parts()
    {
        var group = WithNode4Behind();
        group.AssertConverges();

        Assert.NotEqual(0, group.Ledger.Transfers);
        Assert.Contains(group.Sent, sent => sent.Message is StateChunk { Content.Length: MessageLimits.Chunk });
    }

    [Fact]
    public void A_replica_far_behind_catches_up_while_the_others_go_on()
    {
        var group = WithNode4Behind();
        var before = group.Ledger.Last;
        group.Begin(150);

        group.RunUntil(() => group.Ledger.Last > before && Lag(group) <= 4, Soon);
        Assert.InRange(group.Ledger.Last - before, 1, (3 * 150) - 30);
        group["node-3"].Stop();
        group.Perform(5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_source_that_lies_about_parts_costs_only_a_retry_at_others(int liar)
    {
        var group = WithNode4Behind();
        var sources = new List<string>();
        foreach (var node in group.Nodes)
            group.Steps[node.Id] = (replica, input, now) => [.. replica.Step(input, now).Select(Falsify)];

        group.AssertConverges(Soon);
        Assert.Contains(group.Rejected, r => r.Signer == sources[liar] && r.Reason == RejectReason.Unrequested);
        Assert.DoesNotContain(group.Rejected, r => r is { Verdict: Verdict.Reject, Authenticated: true });

        // Sources are numbered in the order in which they send their first part.
        ReplicaOutput Falsify(ReplicaOutput output)
        {
            if (output is not ReplicaOutput.SendTo { Message.Message: StateChunk part } send)
                return output;
            if (!sources.Contains(part.Sender))
                sources.Add(part.Sender);
            return sources.IndexOf(part.Sender) == liar ? send with { Message = Damage(part) } : output;
        }
    }

    private static SimulatedGroup WithNode4Behind()
    {
        var settings = Settings(
            replica: ReplicaSettings.Default with { Window = 32, CheckpointInterval = 16, MaxBatch = 1 });
        var group = new SimulatedGroup(settings with { Clients = settings.Clients with { ValueBytes = 8_000 } });
        group.CutOff.Add("node-4");
        group.Perform(40);
        group.CutOff.Clear();
        return group;
    }

    private static long Lag(SimulatedGroup group) => group.Ledger.Last - group["node-4"].Replica!.Executed;

    private static SignedMessage Damage(StateChunk part)
    {
        var bytes = part.Content.Span.ToArray();
        bytes[^1] ^= 1;
        return SignedMessage.Sign(part with { Content = Bytes.Of(bytes) }, new FastSigner(part.Sender));
    }
}
