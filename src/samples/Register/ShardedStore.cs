using CretoAkka;
using CretoAkka.Quorums;

namespace Register;

/// <summary>
/// Values that every node can read and write while a majority of their shard's replicas answers. Each key is a register
/// by the algorithm of Attiya, Bar-Noy and Dolev. It is linearizable, also while its shard moves: a read returns the
/// latest write that had ended, or one that was still running.
/// </summary>
/// <remarks>A write that throws <c>NoQuorumException</c> may still take effect.</remarks>
public class ShardedStore(PeerCircuits circuits, ShardMap shards)
{
    private readonly Hints _hints = new();

    public async Task WriteAsync(string key, string value)
    {
        var versions = await QueryAsync(key);
        await StoreAsync(new(key, versions.Max(version => version.Number) + 1, value));
    }

    public async Task<string> ReadAsync(string key)
    {
        var versions = await QueryAsync(key);
        var latest = versions.Aggregate(Versioned.Later);
        // If only a minority has the latest version, the next read could miss it. So this read completes that write.
        if (versions.Exists(version => version != latest))
            await StoreAsync(latest);
        return latest.Value;
    }

    /// <summary>Moves a shard to other replicas, while reads and writes go on.</summary>
    /// <remarks>
    /// Only one node may move a shard, and one move at a time. A real store lets a consensus group decide its moves. If
    /// a move fails, the next one finishes it first.
    /// </remarks>
    public async Task MoveAsync(int shard, PeerId[] replicas)
    {
        if (shards[shard].NextReplicas is not null)
            await FinishMoveAsync(shard);
        Announce(shards[shard] with { Epoch = shards[shard].Epoch + 1, NextReplicas = replicas });
        await FinishMoveAsync(shard);
    }

    /// <summary>While a shard moves, each step needs a majority of both its old and its new replicas.</summary>
    protected virtual AskQuorumOptions<Reply> QuorumOf(Placement shard) =>
        new() { Among = shard.Replicas, AndAmong = shard.NextReplicas };

    // The query tells a majority of the old replicas of the move. So a write that does not know of the move is either
    // in their replies, or is repeated with both majorities.
    private async Task FinishMoveAsync(int shard)
    {
        var replies = await AskAsync(shard, placement => new Query(placement, Key: null));
        Versioned[] all = [.. replies.SelectMany(reply => reply.Versions).Distinct()];
        await AskAsync(shard, placement => new Store(placement, all));
        Announce(new(shard, shards[shard].Epoch + 1, shards[shard].NextReplicas!, NextReplicas: null));
    }

    private void Announce(Placement placement)
    {
        shards.Learn(placement);
        circuits.Broadcast(placement);
    }

    private async Task<List<Versioned>> QueryAsync(string key) =>
        (await AskAsync(shards.ShardOf(key), placement => new Query(placement, key)))
            .ConvertAll(reply => reply.Versions.FirstOrDefault(new Versioned(key, 0, "")));

    private Task<List<Reply>> StoreAsync(Versioned version) =>
        AskAsync(shards.ShardOf(version.Key), placement => new Store(placement, [version]));

    // Asks again if a replica knows that the shard has moved on.
    private async Task<List<Reply>> AskAsync(int shard, Func<Placement, object> createRequest)
    {
        while (true)
        {
            var placement = shards[shard];
            var request = createRequest(placement);
            // Any majority will do for a query, so only the fastest replicas are asked.
            var options = QuorumOf(placement) with { Hedge = request is Query, OnAnswer = RepairAfter(request) };
            var replies = await circuits.AskQuorum(request, options);
            var newest = replies.Values.Select(reply => reply.Placement).MaxBy(known => known.Epoch)!;
            if (newest.Epoch == placement.Epoch)
                return [.. replies.Values];
            shards.Learn(newest);
        }
    }

    // A replica that misses a write gets a hint. When it answers anything again, it gets what it has missed.
    private Action<PeerId, object?> RepairAfter(object request) => (replica, reply) =>
    {
        if (reply is Reply)
            Repair(replica);
        else if (request is Store missed)
            _hints.Add(replica, missed.Versions);
    };

    // Nobody waits for a repair. If it fails, its versions become hints again.
    private void Repair(PeerId replica)
    {
        foreach (var missed in _hints.Take(replica).GroupBy(version => shards[shards.ShardOf(version.Key)]))
        {
            var store = new Store(missed.Key, [.. missed]);
            if (missed.Key.IsOn(replica))
                _ = circuits.AskQuorum<Reply>(store, new() { Among = [replica], OnAnswer = RepairAfter(store) });
        }
    }
}
