using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Storage;

namespace CretoAkka.Replicas.Tests.Storage;

/// <summary>A checkpoint's rows hold its bytes in order, and a small change rewrites only a few rows.</summary>
[Trait("Category", "Long")]
public sealed class CheckpointPartsTests
{
    private readonly Dictionary<long, (long Next, byte[] Content)> _rows = [];
    private CheckpointParts _parts = CheckpointParts.None;

    [Fact]
    public void After_any_change_the_rows_are_the_new_content()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            _rows.Clear();
            _parts = CheckpointParts.None;
            var content = Content(random, random.Next(100_000));
            Store(content);
            for (var change = 0; change < 10; change++)
            {
                content = Change(content, random);
                Store(content);
            }
        }
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(16_000_000)]
    public void One_write_in_a_store_of_any_size_changes_a_few_rows(int size)
    {
        var random = new Random(size);
        var content = Content(random, size);
        Store(content);
        var most = 0;
        for (var write = 0; write < 10; write++)
        {
            var at = random.Next(size);
            // The first bytes are the checkpoint's sequence number and its proof.
            content = [.. Content(random, 400), .. content[400..at], .. Content(random, 100), .. content[at..]];
            most = Math.Max(most, Store(content));
        }
        Assert.InRange(most, 2, 8);
    }

    [Fact]
    public void Equal_values_under_many_keys_are_not_written_again()
    {
        byte[] Values(int keys) => [.. Enumerable.Range(0, keys)
            .SelectMany(key => BitConverter.GetBytes(key * 7919L).Concat(new byte[8192]))];
        var content = Values(1000);
        Store(content);

        content[500 * 8200] ^= 1;

        Assert.InRange(Store(content), 1, 4);
        Assert.InRange(Store(Values(1001)), 1, 12);
    }

    // Returns how many rows were written.
    private int Store(byte[] content)
    {
        var change = _parts.ChangeTo(Bytes.Of(content));
        foreach (var id in change.Dropped)
            Assert.True(_rows.Remove(id));
        foreach (var part in change.Written)
            _rows[part.Id] = (part.Next, content[part.At..(part.At + part.Length)]);
        _parts = change.After;

        var (read, rows) = (new List<byte>(content.Length), 0);
        for (var id = 0L; _rows.TryGetValue(id, out var row) && (id != 0 || rows == 0); id = row.Next, rows++)
            read.AddRange(row.Content);
        Assert.Equal(_rows.Count, rows);
        Assert.True(content.AsSpan().SequenceEqual([.. read]));
        return change.Written.Count;
    }

    private static byte[] Change(byte[] content, Random random)
    {
        var (from, to) = (random.Next(content.Length + 1), random.Next(content.Length + 1));
        (from, to) = (Math.Min(from, to), Math.Max(from, to));
        return random.Next(5) switch
        {
            0 => [.. content[..from], .. Content(random, random.Next(20_000)), .. content[from..]],
            1 => [.. content[..from], .. content[to..]],
            2 => [.. content[to..], .. content[from..to], .. content[..from]],
            3 => [.. content[..from], .. content[from..to], .. content[from..to], .. content[to..]],
            _ => content,
        };
    }

    // Half of it random, half of it zeros.
    private static byte[] Content(Random random, int size)
    {
        var content = new byte[size];
        for (var at = 0; at < size; at += 10_000)
            if (size < 1000 || random.Next(2) == 0)
                random.NextBytes(content.AsSpan(at, Math.Min(10_000, size - at)));
        return content;
    }
}
