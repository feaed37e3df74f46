using System.Globalization;
using System.Text;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>Opens a replica's store. Creates a missing store, and moves a damaged store aside.</summary>
/// <param name="path">The database file. Its name is the prefix of its companion files.</param>
/// <param name="owner">The expected owner.</param>
/// <param name="mark">Whether the owner has ever voted.</param>
/// <param name="clock">Provides the timestamp in the name of a store that is moved aside.</param>
internal sealed class DiskOpening(string path, DiskOwner owner, VoteMark mark, TimeProvider clock)
{
    private const int Unknown = 1;
    private const int Busy = 5;
    private const int Corrupt = 11;
    private const int NoDatabase = 26;

    private const string Consequence =
        "the replica takes the state from the others, and votes again when none of its lost votes can matter.";

    private static readonly string[] Companions = ["", "-wal", "-shm", "-journal"];

    /// <summary>Opens or creates the store.</summary>
    /// <param name="whyLost">One sentence that explains why earlier votes were lost, or null if none were.</param>
    /// <exception cref="DiskException">
    /// The store has another owner or cannot be used now. Nothing was changed.
    /// </exception>
    public ReplicaDisk Open(out string? whyLost)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        try
        {
            whyLost = null;
            if (File.Exists(path))
            {
                if (TryOpen(out var reason) is { } whole)
                {
                    mark.Set();
                    return whole;
                }
                var kept = SetAside();
                // An empty file without a vote marker means that creation was interrupted before any vote.
                if (mark.IsSet || reason != DiskFile.Empty)
                    whyLost = $"the store {path} of {owner.Replica} cannot be trusted: {reason}; it is kept as {kept}, "
                        + $"and {Consequence}";
            }
            else if (mark.IsSet)
                whyLost = $"the store {path} of {owner.Replica} is missing, though it has voted; {Consequence}";
            return Make(lostItsVotes: whyLost is not null);
        }
        catch (SqliteException e)
        {
            throw new DiskException(
                e.SqliteErrorCode == Busy
                    ? $"the store {path} is in use by another process."
                    : $"the store {path} cannot be opened: {e.Message}",
                e);
        }
    }

    /// <summary>Moves aside a store that proved damaged after opening, and creates an empty store.</summary>
    public ReplicaDisk Replace(ReplicaDisk damaged, string reason, out string whyLost)
    {
        damaged.Dispose();
        whyLost = $"the store {path} of {owner.Replica} cannot be trusted: {reason}; it is kept as {SetAside()}, and "
            + Consequence;
        try
        {
            return Make(lostItsVotes: true);
        }
        catch (SqliteException e)
        {
            throw new DiskException($"the store {path} cannot be created: {e.Message}", e);
        }
    }

    // Returns null if the file cannot be trusted. Throws for any other problem.
    private ReplicaDisk? TryOpen(out string? reason)
    {
        SqliteConnection? connection = null;
        try
        {
            connection = DiskFile.Open(path, create: false);
            RefuseLater(DiskFile.LaterVersion(connection));
            reason = DiskFile.WhyUnreadable(connection);
            if (reason is null)
            {
                var (found, madeForLoss) = DiskFile.ReadOwner(connection);
                Refuse(found);
                return new ReplicaDisk(connection, madeForLoss);
            }
        }
        catch (SqliteException e) when (e.SqliteErrorCode is Unknown or Corrupt or NoDatabase)
        {
            reason = $"it is damaged ({e.Message})";
        }
        catch (InvalidDataException e)
        {
            reason = e.Message;
        }
        catch
        {
            connection?.Dispose();
            throw;
        }
        connection?.Dispose();
        return null;
    }

    // A newer format, as after a failed upgrade, is not damage. The stored votes are valid once the newer program runs
    // again.
    private void RefuseLater(long? version)
    {
        if (version is not null)
            throw new DiskException(string.Create(
                CultureInfo.InvariantCulture,
                $"the store {path} has format {version}, written by a newer version of this program. This one reads "
                + $"format {DiskFile.Version}. Start the newer version again; nothing was changed."));
    }

    private void Refuse(DiskOwner found)
    {
        if (found.Replica != owner.Replica)
            throw new DiskException(
                $"the store {path} belongs to {found.Replica}, so {owner.Replica} must not use it.");
        if (!found.PublicKey.AsSpan().SequenceEqual(owner.PublicKey))
            throw new DiskException(
                $"the store {path} belongs to another key of {owner.Replica}; expected the key that it was created "
                + "with, or another data directory. Put back the earlier .key and .pub files; nothing was changed.");
    }

    // Create the store before the marker, so that a crash in between leaves an empty store of a replica that has not
    // voted.
    private ReplicaDisk Make(bool lostItsVotes)
    {
        var connection = DiskFile.Open(path, create: true);
        try
        {
            DiskFile.Make(connection, owner, lostItsVotes);
            DiskFile.PrepareForWrites(connection);
            mark.Set();
            return new ReplicaDisk(connection, lostItsVotes);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private string SetAside()
    {
        var suffix = clock.GetUtcNow().ToString("'.damaged-'yyyyMMdd'T'HHmmssfff", CultureInfo.InvariantCulture);
        foreach (var companion in Companions.Where(companion => File.Exists(path + companion)))
            File.Move(path + companion, path + suffix + companion);
        return path + suffix;
    }
}

/// <summary>The replica whose votes a store holds.</summary>
/// <param name="Replica">The replica's name.</param>
/// <param name="PublicKey">The 32-byte Ed25519 public key that verifies the votes.</param>
internal sealed record DiskOwner(string Replica, byte[] PublicKey);

/// <summary>
/// A marker file next to a replica's private key, which records that the key has signed votes. Without the marker, a
/// lost store would look like a first start, and the replica could vote twice for the same sequence number.
/// </summary>
/// <param name="path">The path of the marker file.</param>
/// <param name="replica">The replica's name.</param>
internal sealed class VoteMark(string path, string replica)
{
    /// <summary>Whether votes may have been signed.</summary>
    public bool IsSet => File.Exists(path);

    /// <summary>
    /// Creates the marker and flushes its content to disk. The durability of its directory entry depends on the file
    /// system.
    /// </summary>
    /// <exception cref="DiskException">It cannot be written.</exception>
    public void Set()
    {
        if (IsSet)
            return;
        try
        {
            using var file = new FileStream(path, FileMode.Create, FileAccess.Write);
            file.Write(Encoding.UTF8.GetBytes(
                $"Votes of {replica} were signed with the key beside this file, which must stay as long as the key:\n"
                + "a replica that has lost its data knows by it that it must not vote as if it were new.\n"));
            file.Flush(flushToDisk: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DiskException($"{path} cannot be written, so {replica} must not begin to vote: {e.Message}", e);
        }
    }
}
