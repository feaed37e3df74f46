using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Node.Tests.Process;

/// <summary>The configuration file changes while the replica process runs.</summary>
[Collection("process")]
[Trait("Rule", "settings")]
[Trait("Category", "Release")]
public sealed class SettingsProcessTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_replica_follows_its_file_and_says_what_changed_or_what_is_wrong()
    {
        new ClusterFiles(4, FreePorts.One(), FreePorts.One()).Write(_directory.Path);
        var file = _directory["node-1.conf"];
        await using var node = CretoTool.Start("replica", "--config", file);
        await node.UrlAsync();

        await File.AppendAllTextAsync(file, "creto.dashboard.allow-control = perhaps\n");
        await SaysAsync(node, "The changed settings are refused, and the settings in force stay: ");
        await File.AppendAllTextAsync(file, "creto { dashboard.allow-control = off, circuit-breaker.timeout = 9s }\n");
        await SaysAsync(node, "Settings changed: creto.circuit-breaker.timeout 5s -> 9s");
    }

    private static async Task SaysAsync(ChildProcess node, string what)
    {
        await Await.ThatAsync(() => HasSaid() || node.HasExited, $"the process says '{what}'");
        Assert.True(HasSaid(), node.AllOutput);

        bool HasSaid() => node.Error.Any(line => line.Contains(what, StringComparison.Ordinal));
    }
}
