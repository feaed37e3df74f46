using System.Globalization;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>
/// Kills, hangs and cuts off three processes of RandomLoad.cs.in, and checks what they have received.
/// </summary>
internal sealed class RandomFaults(string folder, string protection, int seed)
{
    // No outage is long enough to fill these queues, so nothing may be lost.
    private const string Settings = "creto.circuit-breaker.fallback { max-queue-size = 1000000, max-queue-time = 5m, "
        + "max-queue-bytes = 256MiB, max-total-bytes = 512MiB, max-retries = 100 }";

    private const int MinCrossings = 2_000;

    private readonly Random _random = new(seed);
    private readonly List<string> _wrong = [];
    private int _processes;

    /// <param name="programs">The program of each node. The node a must be of today.</param>
    public async Task RunAsync(IReadOnlyDictionary<string, string> programs)
    {
        await using var group = new UpgradedGroup(folder, protection, Settings);
        foreach (var name in UpgradedGroup.Names)
            await group.StartAsync(name, programs[name], ++_processes);

        // The node a is never killed, so that it counts the crossings of the whole run.
        string[] faults = ["kill b", "kill c", "hang a", "hang b", "hang c", "cut a", "cut b", "cut c", "cut a"];
        _random.Shuffle(faults);
        foreach (var fault in faults.Select(text => text.Split(' ')))
        {
            await group.RunAsync("wait");
            await CauseAsync(fault[0], fault[1], group, programs[fault[1]]);
        }
        for (var crossings = 0; crossings < MinCrossings; crossings = Number(Report(group["a"])[^1]))
        {
            await group.RunAsync("wait");
            await group.RunAsync("report");
        }
        await group.RunAsync("pause");
        await CheckAsync(group);
    }

    private async Task CauseAsync(string fault, string name, UpgradedGroup group, string program)
    {
        var node = group[name];
        if (fault == "cut")
            group.Cut(name);
        else if (fault == "hang")
        {
            node.Hang();
            await group.RunAsync($"miss {name}", only: name == "a" ? "b" : "a");
            node.Resume();
        }
        else
        {
            await node.KillAsync();
            _wrong.AddRange(Wrong(node));
            await node.DisposeAsync();
            await group.StartAsync(name, program, ++_processes);
        }
    }

    private async Task CheckAsync(UpgradedGroup group)
    {
        await group.RunAsync("report");
        foreach (var name in UpgradedGroup.Names)
        {
            var sent = Report(group[name]);
            Assert.Equal((protection, seed, name, "lost 0"), (protection, seed, name, $"{sent[3]} {sent[4]}"));
            foreach (var other in UpgradedGroup.Names.Where(other => other != name))
                await group.RunAsync($"hear {sent[2]}", only: other);
        }
        _wrong.AddRange(UpgradedGroup.Names.SelectMany(name => Wrong(group[name])));
        Assert.True(_wrong.Count == 0, $"With {protection} and the seed {seed}: {string.Join('\n', _wrong.Take(20))}");
    }

    private static IEnumerable<string> Wrong(ChildProcess node) => node.Lines.Where(line => line is ['!', ..]);

    private static string[] Report(ChildProcess node) =>
        node.Lines.Last(line => line.StartsWith("> sent ", StringComparison.Ordinal)).Split(' ');

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
