using System.Globalization;

namespace CretoAkka.Node.Tests.Process;

[Collection("process")]
[Trait("Rule", "detours")]
[Trait("Category", "Release")]
public sealed class CutLinkTests
{
    // The experiment judges the gaps too, but a test cannot rely on real time.
    [SignalFact]
    public async Task Between_real_processes_only_a_detour_delivers_across_a_cut_link()
    {
        using var folder = new TemporaryDirectory();
        await using var experiment = CretoTool.Start("experiment", "cut-link", "--quick", "--out", folder.Path);
        await experiment.ExitAsync();

        var table = Path.Combine(folder.Path, "cut-link.csv");
        Assert.True(File.Exists(table), experiment.AllOutput);
        var missing = (await File.ReadAllLinesAsync(table))
            .Where(line => line.Contains("missing", StringComparison.Ordinal))
            .Select(line => line.Split(',')[1..4].Select(cell => int.Parse(cell, CultureInfo.InvariantCulture) > 0));
        Assert.Equal([[true, true, false], [true, true, false]], missing);
    }
}
