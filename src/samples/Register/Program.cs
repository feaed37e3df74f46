// Runs a store with 64 shards on nine processes. This one is node-1: it starts the others, and moves shards while it
// kills some of them. From the root of the repository:
//
//   dotnet run -c Release --project src/samples/Register

using System.Diagnostics;
using Akka.Actor;
using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using Register;

PeerId[] names = [.. Enumerable.Range(1, 9).Select(i => (PeerId)$"node-{i}")];
var system = ActorSystem.Create(args.FirstOrDefault("node-1"), CretoConfiguration.Reference.WithText("""
    creto { quorum.fault-model = crash, circuit-breaker.request-timeout = 30s }
    akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """, "nodes").ToConfig());
var circuits = PeerCircuits.Get(system);
var shards = new ShardMap(circuits, names, count: 64);
circuits.AddPeer(circuits.Self, system.ActorOf(Props.Create(() => new Replica(shards)), "replica"));
var address = $"{((ExtendedActorSystem)system).Provider.DefaultAddress}/user/replica";

// Each other node prints its address, reads all addresses, and serves until its input ends.
if (args.Length > 0)
{
    Console.WriteLine(address);
    AddPeers(await Console.In.ReadLineAsync() ?? "");
    await Console.In.ReadToEndAsync();
    return;
}

var others = names[1..].ToDictionary(name => name, Start);
var addresses = string.Join(' ', others.Values.Select(node => node.StandardOutput.ReadLine()).Prepend(address));
foreach (var node in others.Values)
    await node.StandardInput.WriteLineAsync(addresses);
AddPeers(addresses);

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

void AddPeers(string line)
{
    foreach (var (name, at) in names.Zip(line.Split(' ')).Where(node => node.First != circuits.Self))
        circuits.AddPeer(name, at);
}

static Process Start(PeerId name) => Process.Start(
    new ProcessStartInfo("dotnet", [typeof(Replica).Assembly.Location, name.Value])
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
}
