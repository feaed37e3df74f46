using System.Globalization;
using System.Text;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// Opens a replica's store, makes one where there is none, and sets one aside that cannot be trusted.
/// </summary>
/// <param name="path">The file; others beside it begin with its name.</param>
/// <param name="owner">Whose it must be.</param>
/// <param name="mark">Whether the owner has ever voted.</param>
/// <param name="clock">Names what is set aside.</param>
internal sealed class DiskOpening(string path, DiskOwner owner, VoteMark mark, TimeProvider clock)
{
    private const int Unknown = 1;
    private const int Busy = 5;
    private const int Corrupt = 11;
    private const int NoDatabase = 26;

    private const string Consequence =
        "the replica takes the state from the others, and votes again when none of its lost votes can matter.";

    private static readonly string[] Companions = ["", "-wal", "-shm", "-journal"];

    /// <summary>Opens it.</summary>
    /// <param name="whyLost">In one sentence why what was voted before is not known; null: it is.</param>
    /// <exception cref="DiskException">Its file is another's, or cannot be used now; nothing was changed.</exception>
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
                // Cut short as it was made, before anything was voted.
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

    /// <summary>Sets aside what was open and turned out to be wrong later, and makes an empty store.</summary>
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

    // Null where the file cannot be trusted. What is wrong outside of it throws.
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
                DiskFile.PrepareForWrites(connection);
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

    // Not damaged: the votes in it count once the version that made it is back, as after a failed upgrade.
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
                + "with, or another data directory.");
    }

    // The store before the mark: a crash between them leaves an empty store of a replica that has not voted.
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

/// <summary>Whose votes are in a store.</summary>
/// <param name="Replica">The replica's name.</param>
/// <param name="PublicKey">The key that its votes were signed for: 32 bytes of Ed25519.</param>
internal sealed record DiskOwner(string Replica, byte[] PublicKey);

/// <summary>
/// A file beside a replica's private key that says that votes were signed with it. Without it a store that is gone
/// looks like one that never was, and the replica would vote again where it has voted.
/// </summary>
/// <param name="path">Where it is.</param>
/// <param name="replica">Whose it is.</param>
internal sealed class VoteMark(string path, string replica)
{
    /// <summary>Whether votes may have been signed.</summary>
    public bool IsSet => File.Exists(path);

    /// <summary>
    /// Says so from now on. When it returns its content is on the disk; the entry in its folder is as lasting as the
    /// file system makes it.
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
