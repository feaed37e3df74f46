using System.Globalization;
using Xunit.Abstractions;

namespace CretoAkka.EndToEnd.Tests.Samples.Raft;

/// <summary>
/// DotNext's Raft with and without the library. Both groups run side by side, so a busy machine slows both.
/// </summary>
[Collection("raft")]
public sealed class RaftTests(ITestOutputHelper output)
{
    [UnixFact]
    public async Task Three_nodes_with_circuits_commit_writes_and_a_killed_one_catches_up()
    {
        await using var group = new RaftGroup(hasCircuits: true);
        await group.StartAsync();

        await RaftFaults.KilledFollowerAsync(group);

        Assert.Contains(group.Members, member => member.Process.HasSaid("Closed -> Open"));
    }

    [UnixFact]
    [Trait("Category", "Release")]
    public async Task Raft_is_never_worse_off_with_circuits_and_replaces_a_hung_leader_sooner()
    {
        await using var without = new RaftGroup(hasCircuits: false);
        await using var with = new RaftGroup(hasCircuits: true);
        RaftGroup[] groups = [without, with];
        await Task.WhenAll(groups.Select(group => group.StartAsync()));

        var leader = await MeasureAsync("hung leader", groups, runs: 9, RaftFaults.HungLeaderAsync);
        Row[] rows =
        [
            leader,
            await MeasureAsync("hung follower", groups, runs: 3, RaftFaults.HungFollowerAsync),
            await MeasureAsync("rolling restart", groups, runs: 3, RaftFaults.RollingRestartAsync),
            await MeasureAsync("killed follower", groups, runs: 3, RaftFaults.KilledFollowerAsync),
        ];
        var healthy = await MeasureAsync("100 healthy writes", groups, runs: 11, RaftFaults.HealthyWritesAsync);

        Assert.All(rows, row => Assert.InRange(row.With, 0, row.Without + 1));
        Assert.InRange(leader.With / leader.Without, 0, 0.7);
        Assert.InRange(healthy.With / healthy.Without, 0, 1.25); // Equal groups differ by as much on a busy machine.
    }

    // With its usual timeout, DotNext gives up the snapshot on a busy machine, whether there are circuits or not.
    [UnixFact]
    [Trait("Category", "Release")]
    public async Task A_follower_that_needs_a_large_snapshot_catches_up_as_fast_with_circuits()
    {
        await using var without = new RaftGroup(hasCircuits: false, "--timeout", "00:00:10");
        await using var with = new RaftGroup(hasCircuits: true, "--timeout", "00:00:10");
        RaftGroup[] groups = [without, with];
        await Task.WhenAll(groups.Select(group => group.StartAsync()));
        await Task.WhenAll(groups.Select(RaftFaults.FillAsync));

        var row = await MeasureAsync("with a snapshot", groups, runs: 3, RaftFaults.KilledFollowerWithSnapshotAsync);

        Assert.InRange(row.With, 0, row.Without + 1);
    }

    private async Task<Row> MeasureAsync(string name, RaftGroup[] groups, int runs, Func<RaftGroup, Task<double>> fault)
    {
        var seconds = new List<double[]>();
        for (var run = 0; run < runs; run++)
        {
            await Task.WhenAll(groups.Select(group => group.SettleAsync()));
            seconds.Add(await Task.WhenAll(groups.Select(fault)));
        }
        var (without, with) = (seconds.Select(s => s[0]).Order().ToList(), seconds.Select(s => s[1]).Order().ToList());
        output.WriteLine($"| {name} | {runs} | {Cell(without)} | {Cell(with)} |");
        return new(name, without[runs / 2], with[runs / 2]);
    }

    private static string Cell(List<double> sorted) => string.Create(
        CultureInfo.InvariantCulture, $"{sorted[sorted.Count / 2]:0.00} ({sorted[0]:0.00}-{sorted[^1]:0.00})");

    /// <summary>The median cost of one fault, in seconds.</summary>
    private sealed record Row(string Fault, double Without, double With);
}

/// <summary>These tests compare durations, so no other test runs beside them.</summary>
[CollectionDefinition("raft", DisableParallelization = true)]
public sealed class RaftCollection;
