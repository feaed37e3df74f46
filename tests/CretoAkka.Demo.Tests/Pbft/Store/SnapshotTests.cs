using System.Text;
using CretoAkka.Pbft.Checkpoints;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Tests.Store;

public sealed class SnapshotTests
{
    [Theory]
    [InlineData(40)]
    [InlineData(KeyValueLimits.Value)]
    public void Snapshots_of_many_pages_keep_the_released_format_and_never_change(int maxValue)
    {
        var (random, store) = (new Random(1), new KeyValueStore());
        var model = new SortedDictionary<string, Bytes>(StringComparer.Ordinal);
        string[] prefixes = ["k", "é", "\uFFFD", "😀"]; // The last two sort differently in UTF-8 and UTF-16.
        List<(Bytes Expected, Bytes Actual)> snapshots = [];
        for (var i = 1; i <= 3000; i++)
        {
            var (key, value) = ($"{prefixes[i % 4]}{random.Next(300)}", new byte[random.Next(maxValue + 1)]);
            random.NextBytes(value);
            var found = KeyValueResult.TryDecode(store.Apply(new KeyValueOperation.Get(key).Encode().Span).Span);
            Assert.Equal(model.GetValueOrDefault(key), found?.Value);
            Put(store, key, model[key] = new(value));
            if (i % 1000 != 0)
                continue;
            snapshots.Add((Encode(model), store.Snapshot()));
            Assert.Equal(Digest.Of(snapshots[^1].Expected.Span), store.Digest());
            Assert.True((store = new()).TryRestore(snapshots[^1].Expected));
        }

        Assert.All(snapshots, pair => Assert.Equal(pair.Expected, pair.Actual));
        Assert.All(snapshots, pair => Assert.Equal(StateTree.Of(pair.Expected).Root, StateTree.Of(pair.Actual).Root));
    }

    [Fact]
    public void A_checkpoint_does_not_copy_the_store()
    {
        var store = new KeyValueStore();
        for (var i = 0; i < 1000; i++)
            Put(store, $"{i}", new(new byte[8000]));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var tree = StateTree.Of(new ReplicatedState(store).Snapshot());

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, tree.Content.Length / 10);
    }

    private static void Put(KeyValueStore store, string key, Bytes value) =>
        store.Apply(new KeyValueOperation.Put(key, value).Encode().Span);

    private static Bytes Encode(SortedDictionary<string, Bytes> entries)
    {
        var writer = new ByteWriter();
        writer.Number(entries.Count);
        foreach (var (key, value) in entries)
        {
            writer.Block(new(Encoding.UTF8.GetBytes(key)), KeyValueLimits.Key);
            writer.Block(value, KeyValueLimits.Value);
        }
        return writer.Take();
    }
}
