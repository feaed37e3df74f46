using System.Globalization;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Storage;

/// <summary>Prepared SQL statements for the record tables. Not thread-safe.</summary>
internal sealed class RecordStatements : IDisposable
{
    private readonly SqliteCommand _write;
    private readonly SqliteCommand _drop;
    private readonly SqliteConnection _connection;
    private readonly CheckpointStatements _checkpoint;

    public RecordStatements(SqliteConnection connection)
    {
        _write = Make(
            connection, "INSERT OR REPLACE INTO stored_record VALUES ($kind, $place, $content, $digest)",
            "$kind", "$place", "$content", "$digest");
        // Mirrors DurableRecord.Replaces for a checkpoint. Any other record replaces only the row with the same key.
        _drop = Make(
            connection,
            string.Create(
                CultureInfo.InvariantCulture,
                $"""
                DELETE FROM stored_record WHERE kind = {(int)RecordKind.Checkpoint}
                OR (kind IN ({(int)RecordKind.Accepted}, {(int)RecordKind.Prepared}) AND place <= $place)
                """),
            "$place");
        _connection = connection;
        _checkpoint = new(connection);
    }

    /// <summary>Makes a statement whose parameters have these names.</summary>
    public static SqliteCommand Make(SqliteConnection connection, string text, params string[] parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = text;
        foreach (var name in parameters)
            command.Parameters.Add(new SqliteParameter { ParameterName = name });
        return command;
    }

    /// <summary>Reads every record with its stored digest.</summary>
    public IEnumerable<(DurableRecord Record, byte[] Digest)> All()
    {
        var table = DiskFile.IsOfFirstRelease(_connection) ? "record" : "stored_record";
        using var all = Make(_connection, $"SELECT kind, place, content, digest FROM {table}");
        using var rows = all.ExecuteReader();
        while (rows.Read())
        {
            var kind = (RecordKind)rows.GetByte(0);
            var content = Bytes.Of(rows.GetFieldValue<byte[]>(2));
            // A checkpoint is stored in parts, unless the first release wrote it into this row.
            if (kind == RecordKind.Checkpoint && content.Length == 0)
                content = _checkpoint.Read();
            yield return (new DurableRecord(kind, rows.GetInt64(1), content), rows.GetFieldValue<byte[]>(3));
        }
    }

    /// <summary>Writes a record and drops those that it replaces.</summary>
    public void Write(DurableRecord record, byte[] digest, SqliteTransaction transaction)
    {
        (_write.Transaction, _drop.Transaction) = (transaction, transaction);
        var content = record.Content;
        if (record.Kind == RecordKind.Checkpoint)
        {
            _drop.Parameters[0].Value = record.Sequence;
            _drop.ExecuteNonQuery();
            _checkpoint.Write(content, transaction);
            content = default;
        }
        _write.Parameters[0].Value = (int)record.Kind;
        _write.Parameters[1].Value = record.Sequence;
        _write.Parameters[2].Value = content.Span.ToArray();
        _write.Parameters[3].Value = digest;
        _write.ExecuteNonQuery();
    }

    /// <summary>Discards cached state after a failed transaction.</summary>
    public void Forget() => _checkpoint.Forget();

    public void Dispose()
    {
        _write.Dispose();
        _drop.Dispose();
        _checkpoint.Dispose();
    }
}
