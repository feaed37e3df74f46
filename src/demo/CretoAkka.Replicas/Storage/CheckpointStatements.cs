using CretoAkka.Pbft.Messages;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>Prepared SQL statements for checkpoint parts. Not thread-safe.</summary>
internal sealed class CheckpointStatements : IDisposable
{
    private readonly SqliteCommand _write;
    private readonly SqliteCommand _drop;
    private readonly SqliteCommand _clear;
    private readonly SqliteCommand _all;
    private readonly SqliteCommand _one;

    // The parts on disk, or null if they are unknown.
    private CheckpointParts? _parts;

    public CheckpointStatements(SqliteConnection connection)
    {
        _write = RecordStatements.Make(
            connection, "INSERT OR REPLACE INTO checkpoint_part VALUES ($id, $next, $content)",
            "$id", "$next", "$content");
        _drop = RecordStatements.Make(connection, "DELETE FROM checkpoint_part WHERE id = $id", "$id");
        _clear = RecordStatements.Make(connection, "DELETE FROM checkpoint_part");
        _all = RecordStatements.Make(connection, "SELECT id, next, length(content) FROM checkpoint_part");
        _one = RecordStatements.Make(connection, "SELECT content FROM checkpoint_part WHERE id = $id", "$id");
    }

    /// <summary>The content of the checkpoint; empty if it has no parts.</summary>
    public Bytes Read()
    {
        var rows = new Dictionary<long, (long Next, int Length)>();
        using (var reader = _all.ExecuteReader())
            while (reader.Read())
                rows[reader.GetInt64(0)] = (reader.GetInt64(1), reader.GetInt32(2));

        var parts = new List<CheckpointPart>(rows.Count);
        var content = new MemoryStream(rows.Values.Sum(row => row.Length));
        // Visit each row at most once, because a damaged link could form a cycle.
        for (var id = 0L; rows.Remove(id, out var row); id = row.Next)
        {
            _one.Parameters[0].Value = id;
            var part = _one.ExecuteScalar() as byte[] ?? [];
            parts.Add(new(id, Digest.Of(part)));
            content.Write(part);
        }
        _parts = rows.Count == 0 ? new(parts) : null;
        return new(content.GetBuffer().AsMemory(0, (int)content.Length));
    }

    /// <summary>Writes the parts that are not on the disk yet.</summary>
    public void Write(Bytes content, SqliteTransaction transaction)
    {
        (_write.Transaction, _drop.Transaction, _clear.Transaction) = (transaction, transaction, transaction);
        if (_parts is null)
            _clear.ExecuteNonQuery();
        var change = (_parts ?? CheckpointParts.None).ChangeTo(content);
        foreach (var id in change.Dropped)
        {
            _drop.Parameters[0].Value = id;
            _drop.ExecuteNonQuery();
        }
        foreach (var part in change.Written)
        {
            _write.Parameters[0].Value = part.Id;
            _write.Parameters[1].Value = part.Next;
            _write.Parameters[2].Value = content.Read(part.At, new byte[part.Length]).ToArray();
            _write.ExecuteNonQuery();
        }
        _parts = change.After;
    }

    /// <summary>Call after a failed transaction, so that the next checkpoint is written in full.</summary>
    public void Forget() => _parts = null;

    public void Dispose()
    {
        _write.Dispose();
        _drop.Dispose();
        _clear.Dispose();
        _all.Dispose();
        _one.Dispose();
    }
}
