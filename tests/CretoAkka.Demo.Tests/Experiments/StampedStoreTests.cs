using CretoAkka.Experiments.Agreement;
using CretoAkka.Experiments.Measures;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Experiments.Tests;

public sealed class StampedStoreTests
{
    [Fact]
    public void A_stamped_store_answers_like_a_plain_store_and_logs_only_experiment_requests()
    {
        var (log, plain) = (new ArrivalLog(), new KeyValueStore());
        var store = new StampedStore(log);
        var vote = new Vote(7, 3, TimeSpan.FromSeconds(5));
        byte[][] operations =
        [
            new KeyValueOperation.Put("k", Bytes.Of(vote.Bytes)).Encode().Span.ToArray(),
            new KeyValueOperation.Put("k", Bytes.Of([1])).Encode().Span.ToArray(),
            new KeyValueOperation.Get("k").Encode().Span.ToArray(),
            [9, 9],
        ];

        foreach (var operation in operations)
            Assert.Equal(plain.Apply(operation).Span.ToArray(), store.Apply(operation).Span.ToArray());

        Assert.Equal(plain.Digest(), store.Digest());
        Assert.Equal((7, 3L, vote.Stamp), Only(log));
    }

    private static (int Key, long Version, TimeSpan Stamp) Only(ArrivalLog log)
    {
        var file = Path.GetTempFileName();
        try
        {
            var arrival = Assert.Single(ArrivalLog.Read(file, log.Write(file)));
            return (arrival.Key, arrival.Version, arrival.Stamp);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
