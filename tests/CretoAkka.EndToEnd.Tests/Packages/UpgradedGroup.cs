using System.Globalization;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>Three processes of RollingUpgrade.cs.in, and what each name has sent and received so far.</summary>
internal sealed class UpgradedGroup : IAsyncDisposable
{
    public static readonly string[] Names = ["a", "b", "c"];

    private readonly string _folder;
    private readonly Dictionary<string, ChildProcess> _running = [];
    private readonly Dictionary<string, int> _sent = [];
    private readonly Dictionary<(string From, string To), List<int>> _received = [];

    /// <param name="folder">Gets the settings, the keys and the circuits' memory.</param>
    /// <param name="protection">"plain", "keys" or "tls".</param>
    public UpgradedGroup(string folder, string protection)
    {
        _folder = folder;
        using var authority = new Authority(folder);
        var scheme = protection == "tls" ? "akka.ssl.tcp" : "akka.tcp";
        var peers = string.Concat(
            from name in Names
            let address = $"{scheme}://{name}@127.0.0.1:{NodeFiles.FreePort()}/user/replica"
            select $"creto.circuit-breaker.peers.{name}.address = \"{address}\"\n");
        foreach (var name in Names)
        {
            var tls = protection == "tls"
                ? $"include \"tls\"\n{authority.Issue(name, "127.0.0.1")}\n{authority.Trust}"
                : "";
            File.WriteAllText(
                Path.Combine(folder, $"{name}.conf"),
                $"{tls}\n{peers}\ncreto.memory.directory = \"{folder.Replace('\\', '/')}/{name}\"");
        }
        if (protection == "keys")
            File.WriteAllText(Path.Combine(folder, "keys"), "");
    }

    public int SentBy(string name) => _sent.GetValueOrDefault(name);

    public IReadOnlyList<int> Received(string from, string to) => _received.GetValueOrDefault((from, to), []);

    public async Task<ChildProcess> StartAsync(string name, string program)
    {
        var node = _running[name] = Command.StartDotNet(_folder, [program, name, $"{SentBy(name)}", _folder]);
        await node.SaysAsync("started, and");
        return node;
    }

    /// <summary>Lets all nodes run a command.</summary>
    public Task RunAsync(string command) => Task.WhenAll(_running.Values.Select(async node =>
    {
        var before = Done(node);
        await node.TypeAsync(command);
        await node.ThatAsync(() => Done(node) > before, $"the end of '{command}'");
    }));

    public async Task StopAsync(string name)
    {
        _running.Remove(name, out var running);
        await using var node = running!;
        await node.TypeAsync("stop");
        Assert.True(await node.ExitAsync() == 0, node.AllOutput);
        foreach (var words in node.Lines.Select(line => line.Split(' ')))
        {
            if (words is ["next", var next])
                _sent[name] = Number(next);
            if (words is [">", var from, var first, var count])
                _received[(from, name)] = [.. Received(from, name), .. Enumerable.Range(Number(first), Number(count))];
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _running.Values)
            await node.DisposeAsync();
    }

    private static int Done(ChildProcess node) => node.Lines.Count(line => line == "done");

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
