using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Xunit.Abstractions;

namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>Three processes of the sample ActorRaft lose their leader, with and without the library.</summary>
[Collection("raft")]
[Trait("Category", "Release")]
[UnsupportedOSPlatform("windows")]
public sealed class ActorRaftTests(ITestOutputHelper output)
{
    private const int Runs = 5;

    [UnixFact]
    public Task A_killed_leader_is_replaced_sooner_with_circuits() =>
        CompareAsync("killed", leader => leader.Signal(PosixSignal.SIGKILL), allowance: TimeSpan.Zero);

    [UnixFact]
    public Task A_leader_that_stops_in_order_is_replaced_sooner_with_circuits() =>
        CompareAsync("stopped", leader => leader.Terminate(), allowance: TimeSpan.Zero);

    // A busy machine lengthens the timeouts of the circuits, and the election timer then decides on both sides.
    [UnixFact]
    public Task A_frozen_leader_is_replaced_at_least_about_as_soon_with_circuits() =>
        CompareAsync("frozen", leader => leader.Hang(), allowance: Seconds(1));

    private static async Task<TimeSpan> PauseAsync(Action<ChildProcess> fault, params string[] options)
    {
        var ports = string.Join(',', Enumerable.Range(0, 3).Select(_ => NodeFiles.FreePort()));
        await using ChildProcess first = Start("node-1"), second = Start("node-2"), third = Start("node-3");
        ChildProcess[] members = [first, second, third];
        await Task.WhenAll(members.Select(member => member.SaysAsync("term")));
        await NextToCommitAsync(members, commits: 100);
        var leader = await NextToCommitAsync(members, commits: 1);

        var began = Stopwatch.GetTimestamp();
        fault(leader);
        await NextToCommitAsync([.. members.Except([leader])], commits: 1);
        return Stopwatch.GetElapsedTime(began);

        ChildProcess Start(string name) => BuiltSample.Start("ActorRaft", ["member", name, ports, .. options]);
    }

    private static async Task<ChildProcess> NextToCommitAsync(ChildProcess[] members, int commits)
    {
        var before = members.ToDictionary(member => member, Count);
        await Await.ThatAsync(() => Array.Exists(members, HasCommitted), "a member commits");
        return Array.Find(members, HasCommitted)!;

        bool HasCommitted(ChildProcess member) => Count(member) >= before[member] + commits;

        static int Count(ChildProcess member) =>
            member.Lines.Count(line => line.StartsWith("committed", StringComparison.Ordinal));
    }

    private static string Cell(List<TimeSpan> sorted) =>
        $"{sorted[Runs / 2].TotalSeconds:0.00} ({sorted[0].TotalSeconds:0.00}-{sorted[^1].TotalSeconds:0.00})";

    private async Task CompareAsync(string name, Action<ChildProcess> fault, TimeSpan allowance)
    {
        List<TimeSpan> plain = [], circuits = [];
        for (var run = 0; run < Runs; run++)
        {
            plain.Add(await PauseAsync(fault, "--plain"));
            circuits.Add(await PauseAsync(fault));
        }
        plain.Sort();
        circuits.Sort();
        output.WriteLine($"| {name} | {Cell(plain)} | {Cell(circuits)} |");

        Assert.InRange(circuits[Runs / 2], TimeSpan.Zero, plain[Runs / 2] + allowance);
    }
}
