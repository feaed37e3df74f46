using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace CretoAkka.EndToEnd.Tests.Samples;

/// <summary>
/// Three processes of the cluster sample are replaced one by one, each at a new port, while they send numbers.
/// </summary>
[Trait("Rule", "peers")]
[UnsupportedOSPlatform("windows")]
public sealed class RollingDeploymentTests : IAsyncLifetime
{
    private const PosixSignal SigKill = PosixSignal.SIGKILL;
    private const PosixSignal SigTerm = PosixSignal.SIGTERM;
    private const string Resolver = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster";

    private static readonly int[] Members = [1, 2, 3];

    private readonly TemporaryDirectory _folder = new();
    private readonly List<ChildProcess> _started = [];
    private readonly Dictionary<int, (ChildProcess Process, int Port)> _nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var process in _started)
            await process.DisposeAsync();
        _folder.Dispose();
    }

    [UnixFact]
    [Trait("Category", "Release")]
    public Task Stopped_members_get_what_was_sent_meanwhile_without_downing() => DeployAsync(SigTerm, downs: false);

    [UnixFact]
    [Trait("Category", "Release")]
    public Task Stopped_members_get_what_was_sent_meanwhile_with_downing() => DeployAsync(SigTerm, downs: true);

    [UnixFact]
    public Task Killed_members_get_what_was_sent_meanwhile_without_downing() => DeployAsync(SigKill, downs: false);

    [UnixFact]
    [Trait("Category", "Release")]
    public Task Killed_members_get_what_was_sent_meanwhile_with_downing() => DeployAsync(SigKill, downs: true);

    [UnixFact]
    public async Task An_orderly_rollout_under_load_loses_and_repeats_nothing()
    {
        var program = await BusyClusteredNode.BuildAsync(_folder);
        var old = Members.ToDictionary(member => member, member => Start(member, downs: false, program));
        await Task.WhenAll(old.Values.Select(process => process.SaysAsync("sent ")));

        foreach (var member in Members)
        {
            var others = Members.Except([member]).ToArray();
            old[member].Signal(SigTerm);
            await old[member].ExitAsync();
            await FreshNumberAsync(others[0], others[1], skip: 20 * BusyClusteredNode.GreetingsPerSecond);
            await Start(member, downs: false, program).SaysAsync("is Healthy");
        }

        foreach (var sender in Members)
        foreach (var receiver in Members.Except([sender]))
        {
            await _nodes[sender].Process.SaysAsync("sent ");
            int[] sent = [.. SentBy(old[sender]), .. SentBy(_nodes[sender].Process)];
            int[] Received() => [.. Numbers(sender, old[receiver]), .. Numbers(sender, receiver)];
            await _nodes[receiver].Process.ThatAsync(() => Received().Length >= sent.Length, "catches up");
            Assert.Equal(sent, Received()[..sent.Length]);
        }
    }

    private static IEnumerable<int> SentBy(ChildProcess process) => Enumerable.Range(1, int.Parse(
        process.Lines.Last(line => line.StartsWith("sent ", StringComparison.Ordinal))["sent ".Length..],
        CultureInfo.InvariantCulture));

    private async Task DeployAsync(PosixSignal signal, bool downs)
    {
        foreach (var member in Members)
            await StartAsync(member, downs, "Up");
        Assert.Equal(downs, _nodes[1].Process.HasSaid("Akka.Cluster downs members"));

        foreach (var member in Members)
        {
            var others = Members.Except([member]).ToArray();
            _nodes[member].Process.Signal(signal);
            await _nodes[member].Process.ExitAsync();
            var missed = await Task.WhenAll(
                FreshNumberAsync(others[0], others[1]), FreshNumberAsync(others[1], others[0]));

            await StartAsync(member, downs, signal == SigKill && !downs ? "WeaklyUp" : "Up");

            foreach (var (sender, number) in others.Zip(missed))
            {
                await _nodes[member].Process.ThatAsync(
                    () => Numbers(sender, member).Max() > number, "gets newer numbers");
                var numbers = Numbers(sender, member);
                Assert.Contains(number, numbers);
                Assert.Equal(Enumerable.Range(numbers[0], numbers.Count), numbers);
            }
        }
        AssertNoGapWithinAProcess();
    }

    // A sender's new process counts from 1 again, so only one step back is allowed.
    private void AssertNoGapWithinAProcess()
    {
        foreach (var numbers in _started.SelectMany(process => Members.Select(sender => Numbers(sender, process))))
            Assert.InRange(numbers.Zip(numbers.Skip(1)).Count(pair => pair.Second != pair.First + 1), 0, 1);
    }

    // Waits until the cluster has given the new process a status, and it and the others hear each other.
    private async Task StartAsync(int member, bool downs, string status)
    {
        var process = Start(member, downs, "ClusteredNode");
        var (port, others) = (_nodes[member].Port, _nodes.Keys.Except([member]));
        await process.ThatAsync(
            () => _started.Exists(leader => leader.HasSaid($":{port}] to [{status}]")), $"is {status}");
        await Task.WhenAll(
            others.SelectMany(other => new[] { FreshNumberAsync(member, other), FreshNumberAsync(other, member) }));
    }

    private ChildProcess Start(int member, bool downs, string program)
    {
        var port = NodeFiles.FreePort();
        var others = _nodes.Keys.Except([member]).ToList();
        var seeds = others.Select(other => _nodes[other].Port).DefaultIfEmpty(port);
        var hocon = $$"""
            akka.cluster {
              downing-provider-class = "{{(downs ? Resolver : "")}}", split-brain-resolver.stable-after = 7s
              gossip-interval = 200ms, leader-actions-interval = 200ms, allow-weakly-up-members = 1s
            }
            """;
        var process = BuiltSample.Start(
            program,
            "--node", $"node-{member}", "--port", $"{port}", "--seeds", string.Join(',', seeds), "--hocon", hocon);
        _started.Add(process);
        _nodes[member] = (process, port);
        return process;
    }

    // Returns a number that was sent after this call. The very next one to arrive may have been on its way already.
    private async Task<int> FreshNumberAsync(int sender, int receiver, int skip = 1)
    {
        var index = Numbers(sender, receiver).Count + skip;
        await _nodes[receiver].Process.ThatAsync(() => Numbers(sender, receiver).Count > index, $"hears node-{sender}");
        return Numbers(sender, receiver)[index];
    }

    private List<int> Numbers(int sender, int receiver) => Numbers(sender, _nodes[receiver].Process);

    private static List<int> Numbers(int sender, ChildProcess receiver) =>
    [
        .. receiver.Lines.Where(line => line.StartsWith($"node-{sender} says ", StringComparison.Ordinal))
            .Select(line => int.Parse(line.Split(' ')[2], CultureInfo.InvariantCulture)),
    ];
}
