namespace CretoAkka.Replicas.Storage;

/// <summary>The tables of a store.</summary>
/// <remarks>
/// In the first release's schema, <c>record</c> is a table that holds a whole checkpoint in one row. The current schema
/// splits a checkpoint into parts, and <c>record</c> is a view with the same columns. The format version is the same.
/// The column <c>place</c> holds the sequence number.
/// </remarks>
internal static class DiskTables
{
    /// <summary>Creates the first release's schema.</summary>
    public const string OfFirstRelease = """
        CREATE TABLE owner (replica TEXT NOT NULL, public_key BLOB NOT NULL, lost_its_votes INTEGER NOT NULL);
        CREATE TABLE record (
            kind INTEGER NOT NULL, place INTEGER NOT NULL, content BLOB NOT NULL, digest BLOB NOT NULL,
            PRIMARY KEY (kind, place)) WITHOUT ROWID;
        """;

    /// <summary>Whether <c>record</c> is still a table.</summary>
    public const string IsOfFirstRelease =
        "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name = 'record'";

    /// <summary>Migrates the first release's schema without rewriting any record.</summary>
    /// <remarks>
    /// Kind 4 is a checkpoint. Its first part has id 0, each part links to the next, and the last part links to 0. A
    /// checkpoint written by the first release is in a single row of <c>stored_record</c>.
    /// </remarks>
    public const string PutCheckpointsInParts = """
        ALTER TABLE record RENAME TO stored_record;
        CREATE TABLE checkpoint_part (id INTEGER PRIMARY KEY, next INTEGER NOT NULL, content BLOB NOT NULL);
        CREATE VIEW record AS SELECT kind, place, CASE kind WHEN 4 THEN CAST(content || coalesce((
            WITH RECURSIVE chain(id, number) AS (
                SELECT 0, 0
                UNION ALL
                SELECT next, number + 1 FROM chain JOIN checkpoint_part USING (id) WHERE next <> 0
                LIMIT (SELECT count(*) FROM checkpoint_part))
            SELECT group_concat(part, '') FROM (
                SELECT content AS part FROM chain JOIN checkpoint_part USING (id) ORDER BY number)), '') AS BLOB)
            ELSE content END AS content, digest FROM stored_record;
        CREATE TRIGGER record_is_written INSTEAD OF INSERT ON record BEGIN
            DELETE FROM checkpoint_part WHERE NEW.kind = 4;
            INSERT OR REPLACE INTO stored_record VALUES (NEW.kind, NEW.place, NEW.content, NEW.digest);
        END;
        CREATE TRIGGER record_is_dropped INSTEAD OF DELETE ON record BEGIN
            DELETE FROM checkpoint_part WHERE OLD.kind = 4;
            DELETE FROM stored_record WHERE kind = OLD.kind AND place = OLD.place;
        END;
        """;
}
