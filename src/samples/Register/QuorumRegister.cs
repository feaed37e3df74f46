using Akka.Actor;
using CretoAkka;

namespace Register;

/// <summary>
/// One value that every node can read and write while a majority answers, by the algorithm of Attiya, Bar-Noy and
/// Dolev. It is linearizable: a read returns the latest write that had ended, or one that was still running.
/// </summary>
/// <remarks>A write that throws <c>NoQuorumException</c> may still take effect.</remarks>
public sealed class QuorumRegister(PeerCircuits circuits)
{
    public async Task WriteAsync(string value)
    {
        var versions = await QueryAsync();
        await StoreAsync(new(versions.Max(version => version.Number) + 1, value));
    }

    public async Task<string> ReadAsync()
    {
        var versions = await QueryAsync();
        var latest = versions.Aggregate(Versioned.Later);
        // If only a minority has the latest version, the next read could miss it. So this read completes that write.
        if (versions.Exists(version => version != latest))
            await StoreAsync(latest);
        return latest.Value;
    }

    // Any majority will do, so only the fastest members are asked.
    private async Task<List<Versioned>> QueryAsync() =>
        [.. (await circuits.AskQuorum<Versioned>(new Query(), new() { Hedge = true })).Values];

    private async Task StoreAsync(Versioned version) => await circuits.AskQuorum<Stored>(new Store(version));
}

/// <summary>
/// One member's copy. It is kept in memory, so a member must not restart. A real one writes to disk before it answers.
/// </summary>
public sealed class Replica : ReceiveActor
{
    private Versioned _version = new(0, "");

    public Replica()
    {
        Receive<Query>(_ => Sender.Tell(_version));
        Receive<Store>(store =>
        {
            _version = Versioned.Later(_version, store.Version);
            Sender.Tell(new Stored());
        });
    }
}

public sealed record Versioned(long Number, string Value)
{
    /// <summary>Concurrent writes can get the same number. Their values then decide, alike on every node.</summary>
    public static Versioned Later(Versioned a, Versioned b) =>
        (a.Number == b.Number ? string.CompareOrdinal(a.Value, b.Value) > 0 : a.Number > b.Number) ? a : b;
}

public sealed record Query;

public sealed record Store(Versioned Version);

public sealed record Stored;
