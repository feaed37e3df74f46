using System.Globalization;
using System.Security.Cryptography;
using CretoAkka.Pbft.Durability;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>
/// Stores one replica's durable records in SQLite, keyed by kind and sequence number. Each record has a digest, because
/// SQLite does not detect flipped bits in the content. Thread-safe.
/// </summary>
/// <remarks>
/// A restored older copy and a truncated write-ahead log go undetected, because both are consistent. So does damage to
/// the log's last transaction, which looks like a power failure during the write. Never restore a backup. Remove the
/// store instead, so that the replica starts in recovery mode.
/// </remarks>
internal sealed class ReplicaDisk : IDisposable
{
    private readonly Lock _lock = new();
    private readonly SqliteConnection _connection;
    private readonly RecordStatements _statements;
    private readonly bool _madeForLoss;
    private long _life;
    private bool _isPrepared;
    private bool _closed;

    /// <summary>Takes ownership of an open, intact store. No file changes before the first write.</summary>
    internal ReplicaDisk(SqliteConnection connection, bool madeForLoss)
    {
        (_connection, _madeForLoss) = (connection, madeForLoss);
        _statements = new RecordStatements(connection);
        Path = connection.DataSource;
    }

    /// <summary>The database file.</summary>
    public string Path { get; }

    /// <summary>Starts the replica's next incarnation and revokes the previous one's write access.</summary>
    /// <exception cref="InvalidDataException">A record is corrupt or unreadable.</exception>
    public DiskLife Begin()
    {
        lock (_lock)
        {
            var records = ReadAll();
            var saysItself = records.Exists(record => record.Kind == RecordKind.Recovery);
            return new DiskLife(this, ++_life, records, _madeForLoss && !saysItself);
        }
    }

    /// <summary>Revokes write access and closes the file. After a write, this merges the write-ahead log.</summary>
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
                if (!_isPrepared)
                    DiskFile.PrepareForWrites(_connection);
                _isPrepared = true;
                using var transaction = _connection.BeginTransaction();
                foreach (var record in records)
                    _statements.Write(record, DigestOf(record), transaction);
                transaction.Commit();
            }
            catch (SqliteException e)
            {
                _statements.Forget();
                throw new DiskException($"the store {Path} cannot be written: {e.Message}", e);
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
                $"its {read.Record.Kind} record of sequence number {read.Record.Sequence} is damaged"));
        return read.Record;
    }

    private static byte[] DigestOf(DurableRecord record)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> key = stackalloc byte[1 + sizeof(long)];
        key[0] = (byte)record.Kind;
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(key[1..], record.Sequence);
        hash.AppendData(key);
        foreach (var segment in record.Content.Segments)
            hash.AppendData(segment.Span);
        return hash.GetHashAndReset();
    }
}

/// <summary>A replica's store cannot be used. The message gives the reason in one sentence.</summary>
internal sealed class DiskException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// One incarnation's access to the store: the records of earlier incarnations, and the right to write. That right ends
/// when the next incarnation starts, because pending writes were never acted on and would overwrite records that the
/// next incarnation relies on. Thread-safe.
/// </summary>
internal sealed class DiskLife
{
    private readonly ReplicaDisk _disk;

    internal DiskLife(ReplicaDisk disk, long number, IReadOnlyCollection<DurableRecord> records, bool lostItsVotes) =>
        (_disk, Number, Records, HasLostItsVotes) = (disk, number, records, lostItsVotes);

    /// <summary>The records that earlier incarnations wrote and did not replace.</summary>
    public IReadOnlyCollection<DurableRecord> Records { get; }

    /// <summary>
    /// Whether sent votes may be missing from the records, and no recovery record exists yet. If so, the replica must
    /// start in recovery mode.
    /// </summary>
    public bool HasLostItsVotes { get; }

    internal long Number { get; }

    /// <summary>Writes records in one transaction. Once this method returns, they survive a power failure.</summary>
    /// <exception cref="DiskException">The write failed, or this incarnation has ended.</exception>
    public void Write(IReadOnlyCollection<DurableRecord> records) => _disk.Write(this, records);
}
