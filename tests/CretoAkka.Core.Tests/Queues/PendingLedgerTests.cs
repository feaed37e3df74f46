using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

[Trait("Rule", "queues")]
public class PendingLedgerTests
{
    private static readonly PendingLedger Some = new()
    {
        Accepted = 57,
        Refused = 1,
        Queued = 2,
        InFlight = 3,
        Delivered = 4,
        Superseded = 5,
        Expired = 6,
        Overflowed = 7,
        Forwarded = 8,
        Exhausted = 9,
        Removed = 10,
        ShutDown = 3,
    };

    [Fact]
    public void Two_ledgers_add_up_field_by_field()
    {
        var twice = Some + Some;

        Assert.True(Some.Balances && twice.Balances);
        Assert.Equal((2, 4, 6), (twice.Refused, twice.Queued, twice.InFlight));
        Assert.Equal(
            [8L, 10, 12, 14, 16, 18, 20, 6],
            Enum.GetValues<PendingOutcome>().Select(outcome => twice[outcome]));
    }
}
