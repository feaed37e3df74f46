// Runs a store with 64 shards on nine processes. This one is node-1: it starts the others, and moves shards while it
// kills some of them. See README.md.

using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using Register;

PeerId[] names = [.. Enumerable.Range(1, 9).Select(i => (PeerId)$"node-{i}")];
var self = args is ["--node", var given] ? given : "node-1";
var system = ActorSystem.Create(self, CretoConfiguration.Reference.WithText("""
    creto { quorum.fault-model = crash, circuit-breaker.request-timeout = 30s }
    akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """, "nodes").ToConfig());
var circuits = PeerCircuits.Get(system);
var shards = new ShardMap(circuits, names, count: 64);
circuits.AddPeer(circuits.Self, system.ActorOf(Props.Create(() => new Replica(shards)), "replica"));
await using var page = new LivePage(circuits);
var pageUrl = await page.StartAsync();
var address = $"{((ExtendedActorSystem)system).Provider.DefaultAddress}/user/replica,{pageUrl}";

// Each other node prints its addresses, reads the page's token and all addresses, and serves until its input ends.
if (self != "node-1")
{
    Console.WriteLine(address);
    Join(await Console.In.ReadLineAsync() ?? "");
    await Console.In.ReadToEndAsync();
    return;
}

var others = names[1..].ToDictionary(name => name, Start);
var token = RandomNumberGenerator.GetHexString(32);
var setup = string.Join(' ', [token, address, .. others.Values.Select(node => node.StandardOutput.ReadLine())]);
foreach (var node in others.Values)
    await node.StandardInput.WriteLineAsync(setup);
Join(setup);
Console.WriteLine($"The live page: {pageUrl}/circuits#token={token}");

var store = new ShardedStore(circuits, shards);
var keys = Enumerable.Range(0, 200).Select(i => $"key-{i}").ToList();
await Task.WhenAll(keys.Select(key => store.WriteAsync(key, $"value of {key}")));
await ReportAsync("With nine nodes");

await KillAsync("node-9");
await ReportAsync("Without node-9");

var moving = Enumerable.Range(0, shards.Count).Where(shard => shards[shard].IsOn("node-9")).ToList();
await Task.WhenAll(moving.Select(shard =>
    store.MoveAsync(shard, [.. shards[shard].Replicas.Select(name => name == "node-9" ? "node-4" : name)])));
await ReportAsync($"After moving {moving.Count} shards to node-4");

await KillAsync("node-8");
await ReportAsync("Without node-8 too");

await KillAsync("node-4");
try
{
    await circuits.AskQuorum<Reply>(
        new Query(shards[7], "key"), new() { Among = shards[7].Replicas, Timeout = TimeSpan.FromSeconds(1) });
}
catch (NoQuorumException e)
{
    var lost = circuits.GetGroups().Count(group => !group.IsQuorumReached);
    Console.WriteLine($"Without node-4 too, {lost} groups of node-1 are lost. For shard-7: {e.Message}");
}
await PauseAsync();

void Join(string line)
{
    var words = line.Split(' ');
    var nodes = words[1..].Select(word => word.Split(',')).ToList();
    foreach (var (name, at) in names.Zip(nodes).Where(node => node.First != circuits.Self))
        circuits.AddPeer(name, at[0]);
    page.Show(nodes.Select(at => at[1]), token: words[0]);
}

static Process Start(PeerId name) => Process.Start(
    new ProcessStartInfo("dotnet", [typeof(Replica).Assembly.Location, "--node", name.Value])
    {
        UseShellExecute = false,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

async Task KillAsync(PeerId name)
{
    others[name].Kill();
    while (circuits.FindPeer(name)!.Reach == PeerReach.Reached)
        await Task.Delay(100);
}

async Task ReportAsync(string situation)
{
    var found = await Task.WhenAll(keys.Select(async key => await store.ReadAsync(key) == $"value of {key}"));
    var groups = circuits.GetGroups();
    Console.WriteLine(
        $"{situation}, node-1 reads {found.Count(isRight => isRight)} of {keys.Count} values. "
        + $"Of its {groups.Count} groups, {groups.Count(group => group.Missing.Count > 0)} miss a member.");
    await PauseAsync();
}

async Task PauseAsync()
{
    if (!args.Contains("--pause"))
        return;
    Console.WriteLine("Press Enter to go on.");
    await Console.In.ReadLineAsync();
}
