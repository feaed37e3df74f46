using System.Globalization;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>
/// Three processes of RollingUpgrade.cs.in or RandomLoad.cs.in, and what each name has sent and received so far.
/// </summary>
internal sealed class UpgradedGroup : IAsyncDisposable
{
    public static readonly string[] Names = ["a", "b", "c"];

    private readonly string _folder;
    private readonly Dictionary<string, ChildProcess> _running = [];
    private readonly Dictionary<string, TcpProxy> _proxies =
        Names.ToDictionary(name => name, _ => new TcpProxy(NodeFiles.FreePort()));

    private readonly Dictionary<string, int> _sent = [];
    private readonly Dictionary<(string From, string To), List<int>> _received = [];

    /// <param name="folder">Gets the settings, the keys and the circuits' memory.</param>
    /// <param name="protection">"plain", "keys" or "tls".</param>
    /// <param name="settings">More settings for all nodes.</param>
    public UpgradedGroup(string folder, string protection, string settings = "")
    {
        _folder = folder;
        using var authority = new Authority(folder);
        var scheme = protection == "tls" ? "akka.ssl.tcp" : "akka.tcp";
        var peers = string.Concat(
            from name in Names
            let address = $"{scheme}://{name}@127.0.0.1:{_proxies[name].Port}/user/replica"
            select $"creto.circuit-breaker.peers.{name}.address = \"{address}\"\n");
        foreach (var name in Names)
        {
            var tls = protection == "tls"
                ? $"include \"tls\"\n{authority.Issue(name, "127.0.0.1")}\n{authority.Trust}"
                : "";
            File.WriteAllText(Path.Combine(folder, $"{name}.conf"), $$"""
                {{tls}}
                {{peers}}
                {{settings}}
                akka.remote.dot-netty.tcp { port = {{_proxies[name].Target}}, public-port = {{_proxies[name].Port}} }
                creto.memory.directory = "{{folder.Replace('\\', '/')}}/{{name}}"
                """);
        }
        if (protection == "keys")
            File.WriteAllText(Path.Combine(folder, "keys"), "");
    }

    public ChildProcess this[string name] => _running[name];

    /// <summary>
    /// Ends the connections that other nodes have dialled to a node, and loses their bytes in transit.
    /// </summary>
    public void Cut(string name) => _proxies[name].CloseOpenConnections();

    public int SentBy(string name) => _sent.GetValueOrDefault(name);

    public IReadOnlyList<int> Received(string from, string to) => _received.GetValueOrDefault((from, to), []);

    public async Task<ChildProcess> StartAsync(string name, string program, int? seed = null)
    {
        var node = _running[name] = Command.StartDotNet(_folder, [program, name, $"{seed ?? SentBy(name)}", _folder]);
        await node.SaysAsync("started, and");
        return node;
    }

    /// <summary>Lets all nodes, or only one, run a command.</summary>
    public Task RunAsync(string command, string? only = null) =>
        Task.WhenAll((only is null ? _running.Values.ToList() : [this[only]]).Select(node => RunAsync(node, command)));

    private static async Task RunAsync(ChildProcess node, string command)
    {
        var before = Done(node);
        await node.TypeAsync(command);
        await node.ThatAsync(() => Done(node) > before, $"the end of '{command}'");
    }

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
        foreach (var proxy in _proxies.Values)
            proxy.Dispose();
    }

    private static int Done(ChildProcess node) => node.Lines.Count(line => line == "done");

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
