using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Storage;

namespace CretoAkka.Replicas.Actors;

/// <summary>Restores each incarnation of a replica from its store. Not thread-safe.</summary>
internal sealed class DurableReplica : IDisposable
{
    private readonly ReplicaGroup _group;
    private readonly ReplicaSettings _settings;
    private readonly ISigner _signer;
    private readonly IVerifier _verifier;
    private readonly ReplicaDisk _disk;
    private readonly Action<Exception> _onFailure;
    private readonly Action _onRecovered;
    private ReplicaLife? _first;

    private DurableReplica(
        ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier, ReplicaDisk disk,
        Action<Exception> onFailure, Action onRecovered)
    {
        (_group, _settings, _signer, _verifier, _disk) = (group, settings, signer, verifier, disk);
        (_onFailure, _onRecovered) = (onFailure, onRecovered);
        _first = Begin();
    }

    /// <summary>Opens and reads the store. A damaged store is moved aside.</summary>
    /// <param name="opening">Opens or replaces the store.</param>
    /// <param name="group">The replica group.</param>
    /// <param name="settings">The replica's settings.</param>
    /// <param name="signer">Signs the replica's messages.</param>
    /// <param name="verifier">Verifies the signatures of replicas and clients.</param>
    /// <param name="onFailure">Called when the store can no longer be written or read.</param>
    /// <param name="onRecovered">Called when the replica resumes voting.</param>
    /// <param name="whyLost">One sentence that explains why earlier votes were lost, or null if none were.</param>
    /// <exception cref="DiskException">The store cannot be used, or was written with other members or keys.</exception>
    public static DurableReplica Open(
        DiskOpening opening, ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier,
        Action<Exception> onFailure, Action onRecovered, out string? whyLost)
    {
        var disk = opening.Open(out whyLost);
        try
        {
            return new(group, settings, signer, verifier, disk, onFailure, onRecovered);
        }
        catch (InvalidDataException e)
        {
            disk = opening.Replace(disk, e.Message, out whyLost);
            return new(group, settings, signer, verifier, disk, onFailure, onRecovered);
        }
    }

    /// <summary>Starts the next incarnation. The previous incarnation must have stopped.</summary>
    public ReplicaLife Next()
    {
        try
        {
            return Interlocked.Exchange(ref _first, null) ?? Begin();
        }
        catch (Exception e)
        {
            _onFailure(e);
            throw;
        }
    }

    /// <summary>Closes the store. An incarnation that is still running can no longer write.</summary>
    public void Dispose() => _disk.Dispose();

    private ReplicaLife Begin()
    {
        var life = _disk.Begin();
        var settings = _settings with
        {
            Mode = life.HasLostItsVotes ? ReplicaMode.Recovering : ReplicaMode.Voting,
            Incarnation = Random.Shared.NextInt64(1, long.MaxValue),
        };
        try
        {
            var replica = Replica.Restore(_group, settings, _signer, _verifier, new KeyValueStore(), life.Records);
            return new(replica, life) { OnFailure = _onFailure, OnRecovered = _onRecovered };
        }
        catch (InvalidDataException e)
        {
            // Every record has matched its checksum, so the disk is not at fault.
            _disk.Dispose();
            throw new DiskException(
                $"the store {_disk.Path} is intact, but its votes do not match these members and keys. Put back the "
                + "earlier replica.members and .pub files, and start again; nothing was changed.",
                e);
        }
    }
}

/// <summary>One incarnation of a replica, and the store that it writes to.</summary>
/// <param name="Replica">The replica. Only its actor may use it.</param>
/// <param name="Disk">The store. If null, nothing is persisted, so the replica must restart in recovery mode.</param>
internal sealed record ReplicaLife(Replica Replica, DiskLife? Disk = null)
{
    /// <summary>Called when a write fails. The replica has stopped and must not continue.</summary>
    public Action<Exception> OnFailure { get; init; } = static _ => { };

    /// <summary>Called when a replica that lost its log resumes voting.</summary>
    public Action OnRecovered { get; init; } = static () => { };
}
