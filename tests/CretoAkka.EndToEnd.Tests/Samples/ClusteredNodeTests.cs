namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>Three processes of the sample that takes its peers from an Akka.Cluster.</summary>
[Trait("Rule", "peers")]
public sealed class ClusteredNodeTests : IAsyncLifetime
{
    private readonly int[] _ports = [NodeFiles.FreePort(), NodeFiles.FreePort(), NodeFiles.FreePort()];
    private readonly ChildProcess[] _nodes = new ChildProcess[3];

    public Task InitializeAsync()
    {
        for (var i = 0; i < _nodes.Length; i++)
            Start(i, _ports);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
    }

    [UnixFact]
    public Task All_nodes_hear_each_other_after_each_step_of_a_rolling_restart() => RollAsync();

    [UnixFact]
    public async Task A_cluster_changes_to_sockets_one_node_at_a_time_and_restarts_on_them()
    {
        // Only the socket transport warns about log-transport, so the warning proves that it is in use.
        const string Sockets = """
            akka.remote.dot-netty.tcp { transport-class = "CretoAkka.Sockets.SocketTransport, CretoAkka.Sockets", log-transport = on }
            """;

        await RollAsync("--hocon", Sockets);
        await RollAsync("--hocon", Sockets);

        Assert.All(_nodes, node => Assert.True(node.HasSaid("has no effect on this transport")));
    }

    private async Task RollAsync(params string[] arguments)
    {
        await AllHearEachOtherAsync();

        for (var i = 0; i < _nodes.Length; i++)
        {
            _nodes[i].Interrupt();
            Assert.Equal(0, await _nodes[i].ExitAsync());
            await _nodes[i].DisposeAsync();
            Restart(i, arguments);
            await AllHearEachOtherAsync();
            Assert.DoesNotContain(_nodes.SelectMany(node => node.Lines), IsAdviceToRestart);
            Assert.DoesNotContain(
                _nodes.SelectMany(node => node.Lines),
                line => line.Contains("max-unknown-peers", StringComparison.Ordinal));
        }
    }

    [UnixFact]
    public async Task No_restart_is_advised_for_a_node_that_has_crashed_and_is_back()
    {
        await AllHearEachOtherAsync();

        await _nodes[2].DisposeAsync();
        Restart(2);

        await _nodes[2].SaysAsync("Welcome from");
        await AllHearEachOtherAsync();
        Assert.DoesNotContain(_nodes.SelectMany(node => node.Lines), IsAdviceToRestart);
    }

    private static bool IsAdviceToRestart(string line) =>
        line.Contains("must restart", StringComparison.Ordinal)
        || line.Contains("Restart that", StringComparison.Ordinal);

    // Omit the node from its own seeds. On a busy machine, the first seed could time out and form its own cluster.
    private void Restart(int index, params string[] arguments) =>
        Start(index, _ports.Where(port => port != _ports[index]), arguments);

    private void Start(int index, IEnumerable<int> seeds, params string[] arguments) =>
        _nodes[index] = BuiltSample.Start(
            "ClusteredNode",
            [
                "--node", $"node-{index + 1}", "--port", $"{_ports[index]}",
                "--seeds", string.Join(',', seeds), .. arguments
            ]);

    private async Task AllHearEachOtherAsync()
    {
        var seen = _nodes.Select(node => node.Lines.Count).ToList();
        foreach (var (index, node) in _nodes.Index())
        foreach (var other in Enumerable.Range(0, _nodes.Length).Where(other => other != index))
        {
            await node.ThatAsync(
                () => node.Lines.Skip(seen[index])
                    .Any(line => line.StartsWith($"node-{other + 1} says", StringComparison.Ordinal)),
                $"hears node-{other + 1}");
        }
    }
}
