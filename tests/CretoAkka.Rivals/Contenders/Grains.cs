using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Placement;

namespace CretoAkka.Rivals.Contenders;

/// <summary>
/// Orleans, with a silo for each node and a grain on each follower. The leader calls from its silo, past any gateway.
/// </summary>
internal sealed class Grains(Cluster cluster) : Contender
{
    private static readonly GrainAppend Greeting = new(Term, EntryLog.Greeting, []);

    private IReplicaGrain[] _followers = [];

    public override async Task FollowAsync(int node, EntryLog log) =>
        await (await StartSiloAsync(node, log)).GetGrain<IReplicaGrain>(node).AppendAsync(Greeting);

    public override async Task LeadAsync()
    {
        var grains = await StartSiloAsync(0, new());
        _followers = [.. cluster.Followers().Select(node => grains.GetGrain<IReplicaGrain>(node))];
        await Task.WhenAll(_followers.Select(follower => follower.AppendAsync(Greeting).AsTask()));
    }

    public override Task RunAsync(Rounds rounds) => rounds.Start(index =>
    {
        var append = new GrainAppend(Term, index, rounds.Entry);
        foreach (var follower in _followers)
            _ = CallAsync(follower, append, rounds);
    });

    // A call that fails leaves its round open, so the run times out.
    private static async Task CallAsync(IReplicaGrain follower, GrainAppend append, Rounds rounds) =>
        rounds.OnReply((await follower.AppendAsync(append)).Index);

    private async Task<IGrainFactory> StartSiloAsync(int node, EntryLog log)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        var firstSilo = new IPEndPoint(IPAddress.Loopback, cluster.Ports[1]);
        builder.UseOrleans(silo => silo.UseLocalhostClustering(cluster.Ports[node], gatewayPort: 0, firstSilo));
        builder.Services.AddSingleton(log);
        var host = builder.Build();
        await host.StartAsync();
        return host.Services.GetRequiredService<IGrainFactory>();
    }
}

[GenerateSerializer]
[Immutable]
internal sealed record GrainAppend(long Term, long Index, byte[] Entry);

[GenerateSerializer]
[Immutable]
internal sealed record GrainAppended(long Term, long Index);

internal interface IReplicaGrain : IGrainWithIntegerKey
{
    ValueTask<GrainAppended> AppendAsync(GrainAppend append);
}

[PreferLocalPlacement]
internal sealed class ReplicaGrain(EntryLog log) : Grain, IReplicaGrain
{
    public ValueTask<GrainAppended> AppendAsync(GrainAppend append)
    {
        log.Add(append.Index, append.Entry.Length);
        return ValueTask.FromResult(new GrainAppended(append.Term, append.Index));
    }
}
