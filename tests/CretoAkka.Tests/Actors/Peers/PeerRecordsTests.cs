using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Tests.Peers;

[Trait("Rule", "peers")]
public class PeerRecordsTests
{
    private static readonly TimeSpan Retain = TimeSpan.FromSeconds(10);
    private static readonly CircuitRecord Record =
        new(Circuit.Create(new CircuitPolicy()), default, OutageRecord.Empty);

    [Fact]
    public void A_record_is_restored_once_and_only_before_it_expires()
    {
        var records = new PeerRecords(Retain, maxCount: 10);
        records.Keep("a", Record, TimeSpan.Zero);
        records.Keep("b", Record, TimeSpan.Zero);

        Assert.Same(Record, records.Remove("a", Retain - TimeSpan.FromTicks(1)));
        Assert.Null(records.Remove("a", Retain - TimeSpan.FromTicks(1)));
        Assert.Null(records.Remove("b", Retain));
    }

    [Fact]
    public void Records_of_a_hundred_thousand_removed_peers_stay_within_the_limit()
    {
        var records = new PeerRecords(Retain, maxCount: 10);
        for (var i = 0; i < 100_000; i++)
        {
            records.Keep($"peer-{i % 1000}", Record, TimeSpan.Zero);
            if (i % 3 == 0)
                records.Remove($"peer-{i % 1000}", TimeSpan.Zero);
            Assert.InRange(PrivateField.CountOf(records, "_records"), 0, 10);
        }
        records.Keep("last", Record, 2 * Retain);
        Assert.Equal(1, PrivateField.CountOf(records, "_records"));
    }

    [Fact]
    public void The_latest_record_of_a_peer_is_the_one_that_counts()
    {
        var (records, later) = (new PeerRecords(Retain, maxCount: 2), Record with { });
        records.Keep("a", Record, TimeSpan.Zero);
        records.Keep("a", later, TimeSpan.FromSeconds(5));
        records.Keep("b", Record, Retain);

        Assert.Same(later, records.Remove("a", Retain));
    }
}
