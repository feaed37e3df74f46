using CretoAkka.Simulation.Runs;

namespace CretoAkka.Simulation.Tests.Scenarios;

/// <summary>
/// Each known pitfall has a scenario file and a golden trace. After an intended change, delete the golden file and run
/// again: the test recreates the file, and fails once so that you review it.
/// </summary>
[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class ScenarioTests
{
    private static readonly string Folder = WorkingCopy.PathOf("tests/CretoAkka.Demo.Tests/Simulation/Scenarios");

    /// <summary>The text of a scenario.</summary>
    internal static string TextOf(string name) => File.ReadAllText(Path.Combine(Folder, $"{name}.txt"));

    public static TheoryData<string> Names =>
        [.. Directory.EnumerateFiles(Folder, "*.txt").Select(path => Path.GetFileNameWithoutExtension(path)).Order()];

    [Theory, MemberData(nameof(Names))]
    public void A_scenario_passes_and_matches_its_golden_trace(string name)
    {
        var run = Scenario.Parse(TextOf(name)).Run();
        var told = string.Concat(run.Lines.Append($"hash {run.Hash}").Select(line => $"{line}\n"));
        var golden = Path.Combine(Folder, $"{name}.golden");
        if (!File.Exists(golden))
        {
            File.WriteAllText(golden, told);
            Assert.Fail($"{name}.golden was not there and is now: read it.");
        }

        Assert.Null(run.Violation);
        Assert.Equal(File.ReadAllText(golden), told);
    }

    [Fact]
    public void A_line_that_says_nothing_is_refused() =>
        Assert.Throws<FormatException>(() => Scenario.Parse("replicas 4\nlunch 12\n"));
}
