using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Storage;

namespace CretoAkka.Replicas.Tests.Storage;

/// <summary>Recovery of a replica's store after a killed process, a power failure or disk corruption.</summary>
[Trait("Category", "Long")]
public sealed class WriteAheadLogTests : IDisposable
{
    private const int Header = 32;
    private const int Frame = 24 + 4096;
    private const int Transactions = 12;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_flipped_bit_in_the_middle_of_the_log_is_damage_wherever_it_is()
    {
        var (_, ends) = Write("node-1");
        var store = _directory["node-1/killed.db"];
        var log = File.ReadAllBytes(WriteAheadLog.Of(store));
        var random = new Random(1);
        // Every field of the headers, and some of the pages.
        var frames = Enumerable.Range(0, (int)((ends[^3] - Header) / Frame)).Select(i => Header + (i * Frame)).ToList();
        var offsets = frames.SelectMany(frame => Enumerable.Range(0, 24).Select(i => frame + i))
            .Concat(frames.Select(frame => frame + 24 + random.Next(4096))).Concat(Enumerable.Range(0, Header));

        foreach (var offset in offsets)
        {
            var damaged = (byte[])log.Clone();
            damaged[offset] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(WriteAheadLog.Of(store), damaged);

            Assert.True(WriteAheadLog.WhyDamaged(store) is not null, $"byte {offset} is damaged, and nobody says so");
        }
    }

    [Fact]
    public void A_replica_whose_log_is_damaged_has_lost_its_votes_and_the_log_is_kept()
    {
        var (_, ends) = Write("node-1");
        var store = _directory["node-1/killed.db"];
        var log = File.ReadAllBytes(WriteAheadLog.Of(store));
        log[ends[3] + 1000] ^= 1;
        File.WriteAllBytes(WriteAheadLog.Of(store), log);

        using var disk = Open("node-1", out var lost);

        Assert.Contains(
            "cannot be trusted: its write-ahead log is damaged before frame ", lost, StringComparison.Ordinal);
        Assert.True(disk.Begin().HasLostItsVotes);
        var kept = Assert.Single(Directory.GetFiles(_directory["node-1"], "killed.db.damaged-*-wal"));
        Assert.Equal(log, File.ReadAllBytes(kept));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)] // The log is reused, so the missing pages hold data of older transactions.
    public void A_last_transaction_with_pages_missing_in_any_order_costs_no_replica_of_a_group_its_votes(bool used)
    {
        var random = new Random(2);
        var group = Enumerable.Range(1, 4).Select(number => $"node-{number}")
            .ToDictionary(name => name, name => Write(name, used));
        for (var failure = 0; failure < 10; failure++)
        {
            foreach (var (replica, (before, ends)) in group)
            {
                var (store, killed) = (_directory[replica + "/torn.db"], _directory[replica + "/killed.db"]);
                var log = File.ReadAllBytes(WriteAheadLog.Of(killed));
                LoseSectors(log, before, ends[^2], random, size: failure % 2 == 0 ? 4096 : 512);
                File.Copy(killed, store, overwrite: true);
                File.WriteAllBytes(WriteAheadLog.Of(store), log);

                using var disk = Opening(replica, store).Open(out var lost);

                Assert.Null(lost);
                var life = disk.Begin();
                Assert.False(life.HasLostItsVotes);
                Assert.InRange(life.Records.Count, Transactions - 1, Transactions);
            }
        }
    }

    [Fact]
    public void The_records_of_a_killed_process_are_recovered()
    {
        Write("node-1");

        using var disk = Open("node-1", out var lost);

        Assert.Null(lost);
        Assert.Equal(Transactions, disk.Begin().Records.Count);
    }

    // Sectors of the last transaction that did not reach the disk keep their old content.
    private static void LoseSectors(byte[] log, byte[] before, long from, Random random, int size)
    {
        for (var sector = from / size * size; sector < log.Length; sector += size)
        {
            if (random.Next(3) != 0)
                continue;
            var (start, end) = (Math.Max(sector, from), Math.Min(sector + size, log.Length));
            for (var i = start; i < end; i++)
                log[i] = i < before.Length ? before[i] : (byte)0;
        }
    }

    // Returns the log before the last transaction, and where each transaction ends.
    private (byte[] Before, List<long> Ends) Write(string replica, bool used = false)
    {
        Directory.CreateDirectory(_directory[replica]);
        var (open, killed) = (_directory[replica + "/votes.db"], _directory[replica + "/killed.db"]);
        using var disk = Opening(replica, open).Open(out _);
        var life = disk.Begin();
        // SQLite begins the log again from its start after 1,000 pages.
        for (var written = 0; used && written < 1100; written += 60)
            life.Write([Record(1, 60 * 4096)]);
        var (before, ends) = (Array.Empty<byte>(), new List<long>());
        for (var sequence = 1; sequence <= Transactions; sequence++)
        {
            before = Log();
            life.Write([Record(sequence, sequence * 1500)]);
            ends.Add(EndOf(before, Log(), ends));
        }
        Killed.Copy(open, killed);
        return (before, ends);

        byte[] Log() => File.Exists(WriteAheadLog.Of(open)) ? File.ReadAllBytes(WriteAheadLog.Of(open)) : [];
    }

    private static long EndOf(byte[] before, byte[] after, List<long> ends)
    {
        var last = after.Length - 1;
        while (last >= 0 && last < before.Length && before[last] == after[last])
            last--;
        var start = ends.Count == 0 ? Header : ends[^1];
        return start + ((last - start + Frame) / Frame * Frame);
    }

    private ReplicaDisk Open(string replica, out string? lost) =>
        Opening(replica, _directory[replica + "/killed.db"]).Open(out lost);

    private DiskOpening Opening(string replica, string file) => new(
        file, new DiskOwner(replica, new byte[32]), new VoteMark(_directory[replica + "/voted"], replica),
        TimeProvider.System);

    private static DurableRecord Record(int sequence, int size)
    {
        var content = new byte[size];
        new Random(sequence).NextBytes(content);
        return new(RecordKind.Accepted, sequence, Bytes.Of(content));
    }
}
