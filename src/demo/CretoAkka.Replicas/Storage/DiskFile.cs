using System.Globalization;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace CretoAkka.Replicas.Storage;

/// <summary>Opens, creates and validates the SQLite file of a store.</summary>
/// <remarks>
/// Uses a write-ahead log with <c>synchronous = FULL</c>, so a commit is one append and one fsync. The lock is held as
/// long as the file is open, so that no other process votes from the same store.
/// </remarks>
internal static class DiskFile
{
    /// <summary>The version of the storage format.</summary>
    public const int Version = 1;

    /// <summary>The reason reported for a file without any committed transaction.</summary>
    public const string Empty = "it is empty";

    // The SQLite application id that identifies a store: "PBFT" in ASCII.
    private const int Application = 0x50424654;

    // SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE
    private const int KeepsLogOnClose = 1006;

    /// <summary>
    /// Opens and locks the file. Closing it does not modify it until <see cref="PrepareForWrites"/> has been called.
    /// </summary>
    /// <exception cref="SqliteException">The file cannot be opened or is not a database.</exception>
    public static SqliteConnection Open(string path, bool create)
    {
        var hasLog = File.Exists(WriteAheadLog.Of(path));
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = create ? SqliteOpenMode.ReadWriteCreate : SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = 1,
        }.ToString());
        try
        {
            connection.Open();
            KeepLogOnClose(connection, hasLog);
            // On macOS, a plain fsync leaves the data in the drive's cache. Other systems ignore fullfsync.
            Run(connection, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA fullfsync = ON; BEGIN IMMEDIATE; COMMIT;");
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Atomically creates an empty store in an empty file.</summary>
    public static void Make(SqliteConnection connection, DiskOwner owner, bool lostItsVotes)
    {
        using var transaction = connection.BeginTransaction();
        Run(connection, DiskTables.OfFirstRelease);
        Run(connection, string.Create(
            CultureInfo.InvariantCulture, $"PRAGMA application_id = {Application}; PRAGMA user_version = {Version};"));
        using var insert = connection.CreateCommand();
        insert.CommandText = "INSERT INTO owner VALUES ($replica, $key, $lost)";
        insert.Parameters.AddWithValue("$replica", owner.Replica);
        insert.Parameters.AddWithValue("$key", owner.PublicKey);
        insert.Parameters.AddWithValue("$lost", lostItsVotes);
        insert.ExecuteNonQuery();
        transaction.Commit();
    }

    /// <summary>
    /// Configures an intact store for fast, durable commits, and migrates its schema to store checkpoints in parts.
    /// </summary>
    public static void PrepareForWrites(SqliteConnection connection)
    {
        Run(connection, "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;");
        if (IsOfFirstRelease(connection))
            Run(connection, $"BEGIN; {DiskTables.PutCheckpointsInParts} COMMIT;");
        KeepLogOnClose(connection, false);
    }

    /// <summary>Returns whether the store still has the first release's schema.</summary>
    public static bool IsOfFirstRelease(SqliteConnection connection) =>
        Ask(connection, DiskTables.IsOfFirstRelease) is 1L;

    /// <summary>Returns the store's format version if it is newer than this program's, otherwise null.</summary>
    public static long? LaterVersion(SqliteConnection connection) =>
        IsStore(connection) && Ask(connection, "PRAGMA user_version") is long version and > Version ? version : null;

    /// <summary>Returns why the file is not an intact store of this format version, or null if it is.</summary>
    public static string? WhyUnreadable(SqliteConnection connection)
    {
        if (WriteAheadLog.WhyDamaged(connection.DataSource) is { } damage)
            return damage;
        if (!IsStore(connection))
            return Ask(connection, "SELECT count(*) FROM sqlite_master") is 0L ? Empty : "it is not a replica store";
        if (Ask(connection, "PRAGMA user_version") is not (long)Version and var version)
            return string.Create(
                CultureInfo.InvariantCulture, $"it has format {version}, but this program reads format {Version}");
        return Ask(connection, "PRAGMA quick_check") is "ok" ? null : "its pages are damaged";
    }

    /// <summary>Reads the store's owner, and whether the store was created after a loss of votes.</summary>
    public static (DiskOwner Owner, bool LostItsVotes) ReadOwner(SqliteConnection connection)
    {
        using var select = connection.CreateCommand();
        select.CommandText = "SELECT replica, public_key, lost_its_votes FROM owner";
        using var row = select.ExecuteReader();
        if (!row.Read())
            throw new InvalidDataException("the name of its replica is missing");
        return (new DiskOwner(row.GetString(0), row.GetFieldValue<byte[]>(1)), row.GetBoolean(2));
    }

    private static bool IsStore(SqliteConnection connection) =>
        Ask(connection, "PRAGMA application_id") is (long)Application;

    // By default, SQLite merges the write-ahead log into the database on close, and deletes the log.
    private static void KeepLogOnClose(SqliteConnection connection, bool keep) =>
        raw.sqlite3_db_config(connection.Handle!, KeepsLogOnClose, keep ? 1 : 0, out _);

    private static object? Ask(SqliteConnection connection, string question)
    {
        using var command = connection.CreateCommand();
        command.CommandText = question;
        return command.ExecuteScalar();
    }

    private static void Run(SqliteConnection connection, string statements)
    {
        using var command = connection.CreateCommand();
        command.CommandText = statements;
        command.ExecuteNonQuery();
    }
}
