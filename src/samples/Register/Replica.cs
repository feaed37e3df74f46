using Akka.Actor;
using CretoAkka;

namespace Register;

/// <summary>
/// One node's copies of its shards. They are kept in memory, so a node must not restart. A real replica writes to disk
/// before it answers.
/// </summary>
public sealed class Replica : ReceiveActor
{
    private readonly Dictionary<int, Dictionary<string, Versioned>> _copies = [];
    private readonly ShardMap _shards;

    public Replica(ShardMap shards)
    {
        _shards = shards;
        Receive<Placement>(placement => Open(placement));
        Receive<Query>(query =>
        {
            var (placement, copy) = Open(query.Placement);
            Sender.Tell(new Reply(placement, query.Key switch
            {
                null => [.. copy.Values],
                var key => copy.TryGetValue(key, out var version) ? [version] : [],
            }));
        });
        Receive<Store>(store =>
        {
            var (placement, copy) = Open(store.Placement);
            foreach (var version in store.Versions)
                copy[version.Key] = Versioned.Later(version, copy.GetValueOrDefault(version.Key, version));
            Sender.Tell(new Reply(placement, []));
        });
    }

    // Returns the newest placement of a shard, and this node's copy. The copy of a shard that has left is deleted.
    private (Placement, Dictionary<string, Versioned>) Open(Placement told)
    {
        var placement = _shards.Learn(told);
        var copy = _copies[told.Shard] = _copies.GetValueOrDefault(told.Shard) ?? [];
        if (!placement.IsOn(PeerCircuits.Get(Context.System).Self))
            _copies.Remove(told.Shard);
        return (placement, copy);
    }
}

public sealed record Versioned(string Key, long Number, string Value)
{
    /// <summary>Concurrent writes can get the same number. Their values then decide, alike on every node.</summary>
    public static Versioned Later(Versioned a, Versioned b) =>
        (a.Number == b.Number ? string.CompareOrdinal(a.Value, b.Value) > 0 : a.Number > b.Number) ? a : b;
}

/// <summary>Asks for the version of one key, or without a key for the whole shard.</summary>
public sealed record Query(Placement Placement, string? Key);

public sealed record Store(Placement Placement, Versioned[] Versions);

/// <summary>The answer to a query or a store, with the newest placement that the replica knows.</summary>
public sealed record Reply(Placement Placement, Versioned[] Versions);
