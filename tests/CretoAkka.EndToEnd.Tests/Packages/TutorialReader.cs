using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>Works through the code blocks of the tutorial in order, beside a clone and with free ports.</summary>
internal sealed class TutorialReader(PackageFeed feed) : IAsyncDisposable
{
    private const string Page = "docs/tutorial.md";
    private const int MaxTrials = 10;

    private readonly Queue<Fence> _fences = new(Pages.FencesOf(Page));
    private readonly Dictionary<string, ChildProcess> _nodes = [];
    private readonly NodeFiles _ports = new();
    private readonly string _root = Path.GetDirectoryName(feed.Clone)!;
    private string _folder = Path.GetDirectoryName(feed.Clone)!;

    public IReadOnlyDictionary<string, ChildProcess> Nodes => _nodes;

    /// <summary>The output of the last completed command.</summary>
    public string LastOutput { get; private set; } = "";

    public bool IsAtEnd => _fences.Count == 0;

    /// <summary>Saves the files and runs the commands, up to the next block of output.</summary>
    public async Task FollowAsync()
    {
        while (_fences.TryPeek(out var fence) && fence.Language != "text")
        {
            var lines = _ports.WithFreePorts(_fences.Dequeue().Text).Split('\n');
            if (fence.Language != "sh")
            {
                await File.WriteAllLinesAsync(Path.Combine(_root, lines[0].Split(' ')[1]), lines);
                continue;
            }
            foreach (var line in lines)
                await RunAsync([.. line.Split(' ').Select(word => word.Trim('"'))]);
        }
    }

    /// <summary>Types a line of the page into node-1, once all running nodes can vote.</summary>
    public async Task TypeAsync(string line)
    {
        // A proposal has 10 s, and on a busy machine a node needs longer to start. So other keys go first, until every
        // node has logged a decision.
        var first = _nodes["node-1"];
        for (var key = 0; !_nodes.Values.All(node => node.HasSaid("Decided")); key++)
        {
            Assert.True(key < MaxTrials, first.AllOutput);
            var seen = first.Lines.Count;
            await first.TypeAsync($"trial-{key} value");
            await first.ThatAsync(
                () => first.HasSaid("No decision", seen) || _nodes.Values.All(node => node.HasSaid("Decided")),
                "ends a trial");
        }
        await first.TypeAsync(Quoted(line));
    }

    /// <summary>Waits until each of these nodes has printed the next block of output, in any order.</summary>
    public async Task SeesAsync(params string[] nodes)
    {
        foreach (var shown in NextOutput())
        {
            // On a busy machine, a timeout can open the circuit before the end of the connection does.
            var parts = shown.Split(["...", "ConnectionLost"], StringSplitOptions.None).Select(Regex.Escape);
            var pattern = new Regex($"^{string.Join(".*", parts)}$", RegexOptions.None, Await.Limit);
            foreach (var node in nodes)
                await _nodes[node].ThatAsync(() => _nodes[node].Lines.Any(pattern.IsMatch), $"says '{shown}'");
        }
    }

    /// <summary>Waits until an address of the page serves the next block of output.</summary>
    public async Task SeesInBrowserAsync(string address)
    {
        var (shown, url) = (NextOutput(), new Uri(_ports.WithFreePorts(Quoted(address))));
        using var http = new HttpClient();
        await Await.ThatAsync(
            async () => shown.All((await http.GetStringAsync(url)).Split('\n').Contains),
            $"{address} has {string.Join(" and ", shown)}", Await.Limit);
    }

    public async Task StopAsync(string node)
    {
        if (!OperatingSystem.IsWindows())
        {
            _nodes[node].Terminate();
            await _nodes[node].ExitAsync();
            Assert.True(_nodes[node].HasSaid("Remoting shut down"), _nodes[node].AllOutput);
        }
        await _nodes[node].DisposeAsync();
        _nodes.Remove(node);
    }

    public async Task StopAllAsync()
    {
        foreach (var node in _nodes.Keys.ToList())
            await StopAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
            await node.DisposeAsync();
        _ports.Dispose();
    }

    private async Task RunAsync(string[] words)
    {
        switch (words)
        {
            case ["cd", var folder]:
                _folder = Path.GetFullPath(folder, _folder);
                break;
            case ["rm", var file]:
                File.Delete(Assert.Single(Directory.GetFiles(_folder, file)));
                break;
            case ["dotnet", "run", "--no-build", var node, ..]:
                _nodes.Add(node, Command.StartDotNet(_folder, words[1..]));
                break;
            case ["dotnet", "new", _, "-o", var project, ..]:
                await Command.DotNetAsync(_folder, words[1..]);
                await WorkOfflineAsync(project);
                break;
            default:
                Assert.Equal("dotnet", words[0]);
                LastOutput = await Command.DotNetAsync(_folder, words[1..]);
                break;
        }
    }

    // The solution has not restored the template's coverlet, so this machine does not have it.
    private async Task WorkOfflineAsync(string name)
    {
        var path = Path.Combine(_folder, name, $"{name}.csproj");
        var project = XDocument.Load(path);
        project.Descendants().Where(item => item.Attribute("Include")?.Value == "coverlet.collector").Remove();
        await File.WriteAllTextAsync(path, project.ToString());
    }

    private string[] NextOutput()
    {
        var fence = _fences.Dequeue();
        Assert.Equal("text", fence.Language);
        return fence.Text.Split('\n');
    }

    private static string Quoted(string text)
    {
        Assert.Contains($"`{text}`", WorkingCopy.Read(Page), StringComparison.Ordinal);
        return text;
    }
}
