// A key-value store on DotNext's Raft, whose requests pass the circuits of their peers. From the root, in three
// terminals, with the ports 5001, 5002 and 5003:
//
//   dotnet run -c Release --project src/samples/RaftNode -- --port 5001
//
// GET /status says whether a node leads. PUT /keys/NAME writes there, and GET /keys/NAME reads on any node.
// --circuits false runs the same node without CretoAkka.

using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Http;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

var builder = WebApplication.CreateSlimBuilder(args);
var flags = builder.Configuration;
var self = new Uri($"http://127.0.0.1:{flags["port"] ?? "5001"}");
var members = (flags["ports"] ?? "5001,5002,5003").Split(',').Select(p => new Uri($"http://127.0.0.1:{p}")).ToList();
var data = flags["data"] ?? Path.Combine(Path.GetTempPath(), $"raft-node-{self.Port}");
var hasCircuits = flags.GetValue("circuits", true);

builder.Logging.SetMinimumLevel(LogLevel.Error);
builder.Services.AddSingleton(new DirectoryInfo(Path.Combine(data, "snapshots")));
builder.Services.UseStateMachine<Store>(new() { Location = Path.Combine(data, "log") });
builder.Services.UseInMemoryConfigurationStorage(all => members.ForEach(member => all.Add(new UriEndPoint(member))));
builder.JoinCluster((raft, _, _) =>
{
    (raft.PublicEndPoint, raft.ColdStart, raft.ClientHandlerName) = (self, false, "raft");
    (raft.LowerElectionTimeout, raft.UpperElectionTimeout, raft.HeartbeatThreshold) = (1000, 2000, 0.1);
    if (flags.GetValue<TimeSpan?>("timeout") is { } timeout) // A snapshot must arrive within it. The default is 1 s.
        (raft.RpcTimeout, raft.RequestTimeout) = (timeout, timeout);
});
var client = builder.Services.AddHttpClient("raft");

if (hasCircuits)
{
    var settings = CretoConfiguration.Reference.WithProfile("raft").WithValue("creto.node", self.Authority);
    settings = members.Aggregate(settings, (s, m) => s.WithValue($"creto.quorum.members.\"{m.Authority}\"", "1"));
    builder.Services.AddSingleton(_ => ActorSystem.Create("raft", settings.ToConfig()));
    client.AddPeerCircuitHandler(options =>
    {
        (options.HealthCheckPath, options.CancellationFailsAfter) = ("/status", TimeSpan.FromMilliseconds(500));
        options.KindOf = request => request.Headers.GetValues("X-Raft-Message-Type").First();
        members.ForEach(options.Peers.Add);
    });
}

await using var app = builder.Build();
await app.RestoreStateAsync<Store>();
if (hasCircuits)
    app.UsePeerHints();
app.UseConsensusProtocolHandler();

app.MapGet("/status", (IRaftCluster raft, Store store) =>
    new { Leads = raft.Leader is { IsRemote: false }, store.Applied, store.Restores });
app.MapGet("/keys/{key}", (string key, Store store) =>
    store.Values.TryGetValue(key, out var value) ? Results.Bytes(value) : Results.NotFound());
app.MapPut("/keys/{key}", async (string key, HttpRequest request, IRaftCluster raft, CancellationToken token) =>
{
    using var value = new MemoryStream();
    await request.Body.CopyToAsync(value, token);
    return await ReplicateAsync(raft, new(key, value.ToArray()), token);
});
app.MapPost("/snapshot", (IRaftCluster raft, CancellationToken token) => ReplicateAsync(raft, new(null, []), token));
await app.RunAsync(self.AbsoluteUri);

static async Task<IResult> ReplicateAsync(IRaftCluster raft, Command command, CancellationToken token)
{
    try
    {
        await raft.ReplicateAsync(JsonSerializer.SerializeToUtf8Bytes(command).AsMemory(), token: token);
        return Results.NoContent();
    }
    catch (NotLeaderException)
    {
        return Results.Text("This node does not lead. Ask another one.", statusCode: 503);
    }
}

/// <summary>Sets a key. Without a key, it asks every node for a snapshot.</summary>
internal sealed record Command(string? Key, byte[] Value);

/// <summary>The replicated state.</summary>
internal sealed class Store(DirectoryInfo snapshots) : SimpleStateMachine(snapshots)
{
    private const int EntriesPerSnapshot = 100_000;

    public ConcurrentDictionary<string, byte[]> Values { get; private set; } = new(StringComparer.Ordinal);

    /// <summary>The index of the last entry that was applied.</summary>
    public long Applied { get; private set; }

    /// <summary>How often this process has read a snapshot, its own or the leader's.</summary>
    public int Restores { get; private set; }

    protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        var command = entry.TryGetPayload(out var payload) && !payload.IsEmpty && !entry.IsConfiguration
            ? JsonSerializer.Deserialize<Command>(payload.ToArray())
            : null;
        if (command?.Key is { } key)
            Values[key] = command.Value;
        Applied = entry.Index;
        return new(command is { Key: null } || entry.Index % EntriesPerSnapshot == 0);
    }

    protected override async ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token)
    {
        using var bytes = new MemoryStream();
        using var binary = new BinaryWriter(bytes);
        foreach (var (key, value) in Values)
        {
            binary.Write(key);
            binary.Write(value.Length);
            binary.Write(value);
        }
        await writer.WriteAsync(bytes.GetBuffer().AsMemory(0, (int)bytes.Length), token: token);
    }

    protected override ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
    {
        using var binary = new BinaryReader(snapshotFile.OpenRead());
        var values = new ConcurrentDictionary<string, byte[]>(StringComparer.Ordinal);
        while (binary.BaseStream.Position < binary.BaseStream.Length)
            values[binary.ReadString()] = binary.ReadBytes(binary.ReadInt32());
        (Values, Restores) = (values, Restores + 1);
        return default;
    }
}
