using CretoAkka.Simulation.Tests.Planted;
using Xunit.Abstractions;

namespace CretoAkka.Simulation.Tests.Scenarios;

/// <summary>Each scenario detects the bug that it was written for.</summary>
[Trait("Category", "CpuBound")]
public sealed class TrapTests(ITestOutputHelper output)
{
    private static Dictionary<string, PlantedBug> Traps => new()
    {
        {
            "timing-deadlock",
            new("a client is answered once", "CretoAkka.Pbft/Replication/ClientRequests.cs",
                "            Repeat(signed, request);", "outbox.Reject(signed, RejectReason.StaleRequest);")
        },
        {
            "slow-network",
            new("the view timer is capped", "CretoAkka.Pbft/ViewChanges/ViewTimer.cs",
                "Timeout = Timeout > TimeSpan.MaxValue / 2 ? TimeSpan.MaxValue : Timeout * 2;",
                "Timeout = _first * 2;")
        },
        {
            "one-answers-recovery",
            new("recovery stops asking after a transfer", "CretoAkka.Pbft/Replication/LostLogRecovery.cs",
                "{ Target: null } recovery)", "{ Target: null } recovery && replica.Executed == 0)")
        },
        {
            "equivocation-towards-a-partition",
            new("Q - 1 for Q", "CretoAkka.Pbft/Groups/ReplicaGroup.cs",
                "(Size + MaxFaulty + 2) / 2", "(Size + MaxFaulty) / 2")
        },
        {
            "two-faulty-primaries",
            new("nobody gives up a primary that never opens its view", "CretoAkka.Pbft/Replication/PrimaryMonitor.cs",
                "HasQuorumFor(replica.View)", "HasQuorumFor(replica.View + 1)")
        },
        {
            "state-of-several-messages",
            new("a state of several parts is not restored", "CretoAkka.Pbft/Replication/Checkpointing.cs",
                "(!replica.Execution.State.Try", "(content.Length < 16_000 && !replica.Execution.State.Try")
        },
        {
            "votes-lost-with-a-disk",
            new("a replica without its disk votes at once", "CretoAkka.Simulation/Nodes/Node.cs",
                "_disk.IsLost ? ReplicaMode.Recovering", "_disk.IsLost ? ReplicaMode.Voting")
        },
    };

    [Fact]
    [Trait("Category", "Release")]
    public void Each_scenario_catches_its_planted_bug() => Assert.All(Traps, trap =>
    {
        var broken = PatchedSources.Run(trap.Value, ScenarioTests.TextOf(trap.Key));
        output.WriteLine($"{trap}: {broken}");
        Assert.NotNull(broken);
    });

    [Fact]
    public void Each_mistake_replaces_a_text_that_occurs_once() =>
        Assert.All(Traps.Values, bug => PatchedSources.Patch(bug));

    [Fact]
    public void Every_scenario_has_its_mistake() =>
        Assert.Equal(((IEnumerable<object[]>)ScenarioTests.Names).Select(row => (string)row[0]), Traps.Keys.Order());
}
