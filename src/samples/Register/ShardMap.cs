using CretoAkka;

namespace Register;

/// <summary>Where the shards are, as far as this node knows. Thread-safe.</summary>
public sealed class ShardMap
{
    private readonly Lock _lock = new();
    private readonly PeerCircuits _circuits;
    private readonly Placement[] _shards;

    /// <summary>Puts each shard on three neighbouring nodes.</summary>
    public ShardMap(PeerCircuits circuits, PeerId[] nodes, int count)
    {
        (_circuits, _shards) = (circuits, new Placement[count]);
        for (var shard = 0; shard < count; shard++)
            Set(new(shard, Epoch: 0, [.. Enumerable.Range(shard, 3).Select(i => nodes[i % nodes.Length])], null));
    }

    public int Count => _shards.Length;

    public Placement this[int shard]
    {
        get
        {
            lock (_lock)
                return _shards[shard];
        }
    }

    // The hash code of a string differs between processes.
    public int ShardOf(string key) => (int)(key.Aggregate(0u, (hash, c) => (hash * 31) + c) % Count);

    /// <summary>Records a placement, unless a newer one is known. Returns the newest.</summary>
    public Placement Learn(Placement placement)
    {
        lock (_lock)
        {
            if (placement.Epoch > _shards[placement.Shard].Epoch)
                Set(placement);
            return _shards[placement.Shard];
        }
    }

    // The node's health and alerts follow the shards of which it has a replica.
    private void Set(Placement placement)
    {
        _shards[placement.Shard] = placement;
        SetGroup($"shard-{placement.Shard}", placement.Replicas);
        SetGroup($"shard-{placement.Shard}-next", placement.NextReplicas);

        void SetGroup(string name, PeerId[]? replicas)
        {
            if (replicas is not null && placement.IsOn(_circuits.Self))
                _circuits.SetGroup(name, replicas);
            else
                _circuits.RemoveGroup(name);
        }
    }
}

/// <summary>The replicas of a shard, and during a move its next ones. A later placement has a higher epoch.</summary>
public sealed record Placement(int Shard, long Epoch, PeerId[] Replicas, PeerId[]? NextReplicas)
{
    public bool IsOn(PeerId node) => Replicas.Contains(node) || NextReplicas?.Contains(node) is true;
}
