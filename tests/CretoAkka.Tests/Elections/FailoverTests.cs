using Xunit.Abstractions;

namespace CretoAkka.Tests.Elections;

/// <summary>How soon the sample's Raft replaces its leader, beside rivals on plain Tells.</summary>
/// <remarks><see cref="LongFailoverTests"/> prints the table of docs/performance.md.</remarks>
[Trait("Rule", "advice")]
[Trait("Category", "CpuBound")]
[Trait("Category", "Long")]
public class FailoverTests(ITestOutputHelper output)
{
    private static readonly RaftSetup Guide = new(Seed: 0);
    private static readonly RaftSetup Timer = Guide with { Kind = RaftKind.Plain };
    private static readonly RaftSetup Tuned = Guide with { Kind = RaftKind.PlainWatchingConnections };
    private static readonly RaftSetup ShortTimer = Tuned with { ElectionTimeout = Ms(300) };

    protected virtual int Runs => 3;

    [Fact]
    public void Advice_replaces_a_killed_leader_about_as_soon_as_watching_its_connection_does()
    {
        var pauses = Compare(raft => raft.Kill(raft.Leader));

        Assert.InRange(pauses.Guide, 0, pauses.Timer / 3);
        Assert.InRange(pauses.Guide, 0, pauses.Tuned + 0.2);
    }

    [Fact]
    public void Advice_replaces_a_leader_that_stops_in_order_sooner_than_the_timer_does()
    {
        var pauses = Compare(raft => raft.Stop(raft.Leader));

        Assert.InRange(pauses.Guide, 0, pauses.Timer / 2);
    }

    [Fact]
    public void Advice_replaces_a_hung_leader_sooner_than_any_rival_with_the_same_timer()
    {
        var pauses = Compare(Hang);

        Assert.InRange(pauses.Guide, pauses.ShortTimer, 0.8 * Math.Min(pauses.Timer, pauses.Tuned));
    }

    [Fact]
    public void Advice_gains_less_but_costs_nothing_once_the_leader_has_paused_twice()
    {
        var pauses = Compare(Hang, before: raft =>
        {
            for (var pause = 0; pause < 2; pause++)
            {
                raft.Pause(raft.Leader, 700);
                raft.Pass(10_000);
            }
        });

        Assert.InRange(pauses.Guide, MedianPause(Guide, Hang), pauses.Timer + 0.2);
    }

    [Fact]
    public void A_pause_of_600_ms_replaces_the_leader_only_with_the_short_timer()
    {
        int[] runs = [.. ((RaftSetup[])[Timer, Tuned, ShortTimer, Guide]).Select(RunsWithElection)];
        output.WriteLine($"Runs with an election: {string.Join(", ", runs)}");

        Assert.Equal([false, false, true, false], runs.Select(count => count > 0));

        int RunsWithElection(RaftSetup setup) => Enumerable.Range(1, Runs).Count(seed =>
        {
            using var raft = new VirtualRaft(setup with { Seed = seed });
            raft.Pause(raft.Leader, 600);
            raft.Pass(2000);
            return raft.Elections > 0;
        });
    }

    private static void Hang(VirtualRaft raft) => raft.Network.Nodes[raft.Leader].IsPaused = true;

    private (double Timer, double Tuned, double ShortTimer, double Guide) Compare(
        Action<VirtualRaft> fault, Action<VirtualRaft>? before = null) => (
        MedianPause(Timer, fault, before), MedianPause(Tuned, fault, before),
        MedianPause(ShortTimer, fault, before), MedianPause(Guide, fault, before));

    private double MedianPause(RaftSetup setup, Action<VirtualRaft> fault, Action<VirtualRaft>? before = null)
    {
        var pauses = Enumerable.Range(1, Runs).Select(seed =>
        {
            using var raft = new VirtualRaft(setup with { Seed = seed });
            before?.Invoke(raft);
            var began = raft.Network.Now;
            fault(raft);
            raft.PassUntilCommit();
            return (raft.Network.Now - began).TotalSeconds;
        }).Order().ToList();
        output.WriteLine($"{setup.Kind}, timer of {setup.ElectionTimeout.TotalSeconds} s: "
            + $"{pauses[Runs / 2]:0.00} ({pauses[0]:0.00}-{pauses[^1]:0.00})");
        return pauses[Runs / 2];
    }
}

/// <summary>The same tests with fifty seeds.</summary>
/// <remarks>A subclass with a trait of its own inherits none.</remarks>
[Trait("Rule", "advice")]
[Trait("Category", "CpuBound")]
[Trait("Category", "Release")]
public sealed class LongFailoverTests(ITestOutputHelper output) : FailoverTests(output)
{
    protected override int Runs => 50;
}
