using System.Security.Cryptography;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Storage;
using Microsoft.Data.Sqlite;

namespace CretoAkka.Replicas.Tests.Storage;

/// <summary>
/// Checkpoints are written incrementally and atomically, and those of the first release still open.
/// </summary>
[Trait("Category", "Long")]
public sealed class CheckpointsOnDiskTests : IDisposable
{
    private static readonly DiskOwner Owner = new("node-1", new byte[32]);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    private string File => _directory["data/votes.db"];

    [Fact]
    public void The_bytes_written_for_a_checkpoint_do_not_grow_with_the_store()
    {
        long Written(int size)
        {
            var state = Random(size);
            using (var disk = Open())
                disk.Begin().Write([Checkpoint(64, state)]);
            // SQLite begins a new log when the store is opened again.
            using var again = Open();
            var life = again.Begin();
            var before = LengthOfLog();
            for (var write = 0; write < 64; write++)
                state = Insert(state, size / 64 * write);
            life.Write([Checkpoint(128, state)]);
            return LengthOfLog() - before;
        }

        var (small, large) = (Written(500_000), Written(5_000_000));

        Assert.InRange(small, 64 * 4096, 64 * 16_000);
        Assert.InRange(large, small / 2, small * 3 / 2);
    }

    [Fact]
    public void A_crash_in_the_middle_of_a_checkpoint_leaves_the_one_before_as_a_whole()
    {
        var (before, state) = (0L, Random(200_000));
        using (var disk = Open())
        {
            var life = disk.Begin();
            life.Write([Checkpoint(64, state), Accepted(65), Accepted(128), Accepted(129)]);
            before = LengthOfLog();
            for (var write = 0; write < 10; write++)
                state = Insert(state, 20_000 * write);
            life.Write([Checkpoint(128, state)]);
            Killed.Copy(File, _directory["killed.db"]);
        }
        var log = System.IO.File.ReadAllBytes(WriteAheadLog.Of(_directory["killed.db"]));

        var ends = new Dictionary<string, int>();
        for (var length = before; length <= log.Length; length += 2060)
        {
            System.IO.File.Copy(_directory["killed.db"], File, overwrite: true);
            System.IO.File.WriteAllBytes(WriteAheadLog.Of(File), log[..(int)length]);
            using var disk = Open();
            var records = string.Join(", ", disk.Begin().Records.Select(r => $"{r.Kind} {r.Sequence}").Order());
            ends[records] = ends.GetValueOrDefault(records) + 1;
        }

        Assert.Equal(
            ["Accepted 128, Accepted 129, Accepted 65, Checkpoint 64", "Accepted 129, Checkpoint 128"], ends.Keys);
        Assert.InRange(ends.Values.First(), 10, int.MaxValue);
    }

    [Fact]
    public void A_store_of_the_first_release_opens_whole_and_goes_on()
    {
        var (checkpoint, accepted) = (Checkpoint(64, Random(300_000)), Accepted(65));
        using (Open()) { }
        System.IO.File.Delete(File);
        using (var released = Connect())
        {
            FirstRelease.Make(released);
            FirstRelease.Write(released, checkpoint);
            FirstRelease.Write(released, accepted);
        }

        var next = Checkpoint(128, Random(300_100));
        using (var disk = Open())
        {
            var life = disk.Begin();
            Assert.Equal([accepted, checkpoint], life.Records.OrderBy(record => record.Kind));
            life.Write([next]);
        }

        using var again = Open();
        Assert.Equal([next], again.Begin().Records);
    }

    [Fact]
    public void A_part_that_is_damaged_missing_or_in_a_circle_is_found()
    {
        string[] damages =
        [
            "UPDATE checkpoint_part SET content = x'00' WHERE id = 3", "DELETE FROM checkpoint_part WHERE id = 3",
            "UPDATE checkpoint_part SET next = 2 WHERE id = 3", "DELETE FROM checkpoint_part",
        ];
        foreach (var damage in damages)
        {
            using (var disk = Open())
                disk.Begin().Write([Checkpoint(64, Random(50_000))]);
            using (var connection = Connect())
                FirstRelease.Run(connection, damage);

            using var damaged = Open();
            var found = Assert.Throws<InvalidDataException>(damaged.Begin);
            Assert.Equal("its Checkpoint record of sequence number 64 is damaged", found.Message);
            damaged.Dispose();
            System.IO.File.Delete(File);
        }
    }

    private long LengthOfLog() => new FileInfo(WriteAheadLog.Of(File)) is { Exists: true } log ? log.Length : 0;

    private ReplicaDisk Open() => new DiskOpening(
        File, Owner, new VoteMark(_directory["node-1.voted"], "node-1"), TimeProvider.System).Open(out _);

    private SqliteConnection Connect()
    {
        var connection = new SqliteConnection($"Data Source={File};Pooling=false");
        connection.Open();
        return connection;
    }

    private static DurableRecord Checkpoint(long sequence, byte[] state) =>
        new(RecordKind.Checkpoint, sequence, Bytes.Of(state));

    private static DurableRecord Accepted(long sequence) => new(RecordKind.Accepted, sequence, Bytes.Of([1, 0, 2]));

    private static byte[] Insert(byte[] state, int at) => [.. state[..at], .. Random(100), .. state[at..]];

    private static byte[] Random(int size)
    {
        var content = new byte[size];
        new Random(size).NextBytes(content);
        return content;
    }

    /// <summary>The SQL statements of the first release. Do not change them.</summary>
    private static class FirstRelease
    {
        public static void Make(SqliteConnection connection) => Run(connection, """
            CREATE TABLE owner (replica TEXT NOT NULL, public_key BLOB NOT NULL, lost_its_votes INTEGER NOT NULL);
            CREATE TABLE record (
                kind INTEGER NOT NULL, place INTEGER NOT NULL, content BLOB NOT NULL, digest BLOB NOT NULL,
                PRIMARY KEY (kind, place)) WITHOUT ROWID;
            PRAGMA application_id = 1346520660; PRAGMA user_version = 1;
            INSERT INTO owner VALUES ('node-1', zeroblob(32), 0);
            """);

        public static void Write(SqliteConnection connection, DurableRecord record)
        {
            if (record.Kind == RecordKind.Checkpoint)
                Run(
                    connection, "DELETE FROM record WHERE kind = 4\nOR (kind IN (1, 2) AND place <= $place)",
                    ("$place", record.Sequence));
            Run(
                connection, "INSERT OR REPLACE INTO record VALUES ($kind, $place, $content, $digest)",
                ("$kind", (int)record.Kind), ("$place", record.Sequence), ("$content", record.Content.Span.ToArray()),
                ("$digest", DigestOf(record)));
        }

        public static void Run(
            SqliteConnection connection, string statement, params (string Name, object Value)[] parameters)
        {
            using var command = connection.CreateCommand();
            command.CommandText = statement;
            foreach (var (name, value) in parameters)
                command.Parameters.AddWithValue(name, value);
            command.ExecuteNonQuery();
        }

        private static byte[] DigestOf(DurableRecord record)
        {
            byte[] sequence = [.. BitConverter.GetBytes(record.Sequence).Reverse()];
            return SHA256.HashData([(byte)record.Kind, .. sequence, .. record.Content.Span]);
        }
    }
}
