using System.Globalization;
using System.Security.Cryptography;
using CretoAkka.Pbft.Durability;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// The durable records of one replica in a database of SQLite: what they are about as the key, and beside the content
/// its digest, for SQLite does not notice a flipped bit in it. Thread-safe.
/// </summary>
/// <remarks>
/// Not noticed: an older copy that is put back in its place, a write-ahead log that is cut off, for both are whole; nor
/// damage to the last transaction of the log, which looks as if the power had failed before it was written.
/// Whoever puts back a copy must take the store away instead: the replica then starts as one that has lost it.
/// </remarks>
internal sealed class ReplicaDisk : IDisposable
{
    private readonly Lock _lock = new();
    private readonly SqliteConnection _connection;
    private readonly RecordStatements _statements;
    private readonly bool _madeForLoss;
    private long _life;
    private bool _closed;

    /// <summary>Takes over an open store that is whole.</summary>
    internal ReplicaDisk(SqliteConnection connection, bool madeForLoss)
    {
        (_connection, _madeForLoss) = (connection, madeForLoss);
        _statements = new RecordStatements(connection);
    }

    /// <summary>Begins the next life of the replica, and ends the one before.</summary>
    /// <exception cref="InvalidDataException">A record is not what was written, or cannot be read.</exception>
    public DiskLife Begin()
    {
        lock (_lock)
        {
            var records = ReadAll();
            var saysItself = records.Exists(record => record.Kind == RecordKind.Recovery);
            return new DiskLife(this, ++_life, records, _madeForLoss && !saysItself);
        }
    }

    /// <summary>Ends the last life and closes the file, its log taken up into it.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_closed)
                return;
            _closed = true;
            _statements.Dispose();
            _connection.Dispose();
        }
    }

    internal void Write(DiskLife life, IEnumerable<DurableRecord> records)
    {
        lock (_lock)
        {
            if (_closed || life.Number != _life)
                throw new DiskException("the replica's store was closed, or serves its next life.");
            try
            {
                using var transaction = _connection.BeginTransaction();
                foreach (var record in records)
                    _statements.Write(record, DigestOf(record), transaction);
                transaction.Commit();
            }
            catch (SqliteException e)
            {
                _statements.Forget();
                throw new DiskException($"the store {_connection.DataSource} cannot be written: {e.Message}", e);
            }
        }
    }

    private List<DurableRecord> ReadAll()
    {
        try
        {
            return [.. _statements.All().Select(Check)];
        }
        catch (SqliteException e)
        {
            throw new InvalidDataException($"its records cannot be read ({e.Message})", e);
        }
    }

    private static DurableRecord Check((DurableRecord Record, byte[] Digest) read)
    {
        if (!DigestOf(read.Record).AsSpan().SequenceEqual(read.Digest))
            throw new InvalidDataException(string.Create(
                CultureInfo.InvariantCulture,
                $"its {read.Record.Kind} record of place {read.Record.Place} is damaged"));
        return read.Record;
    }

    private static byte[] DigestOf(DurableRecord record)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> key = stackalloc byte[1 + sizeof(long)];
        key[0] = (byte)record.Kind;
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(key[1..], record.Place);
        hash.AppendData(key);
        hash.AppendData(record.Content.Span);
        return hash.GetHashAndReset();
    }
}

/// <summary>A replica's store cannot be used as things are; the message says why, in one sentence.</summary>
internal sealed class DiskException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// What one life of a replica has of its disk: what earlier lives wrote, and the right to write. It ends when the next
/// one begins: what it still had to write was never acted on, and would replace what the next one relies on.
/// Thread-safe.
/// </summary>
internal sealed class DiskLife
{
    private readonly ReplicaDisk _disk;

    internal DiskLife(ReplicaDisk disk, long number, IReadOnlyCollection<DurableRecord> records, bool lostItsVotes) =>
        (_disk, Number, Records, HasLostItsVotes) = (disk, number, records, lostItsVotes);

    /// <summary>What earlier lives wrote and did not replace.</summary>
    public IReadOnlyCollection<DurableRecord> Records { get; }

    /// <summary>
    /// Whether votes may have been sent that are not among the records, and no record says so yet: then the replica
    /// must start as one that recovers.
    /// </summary>
    public bool HasLostItsVotes { get; }

    internal long Number { get; }

    /// <summary>Writes records in one transaction. When it returns they outlive a loss of power.</summary>
    /// <exception cref="DiskException">They are not written, or the life is over.</exception>
    public void Write(IReadOnlyCollection<DurableRecord> records) => _disk.Write(this, records);
}
