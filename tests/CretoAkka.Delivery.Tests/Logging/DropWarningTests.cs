using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

[Trait("Rule", "queues")]
public sealed class DropWarningTests : TwoNodes
{
    private IEnumerable<string> Counts =>
        A.Warnings.Where(warning => warning.Contains(" dropped:", StringComparison.Ordinal))
            .Select(warning => warning.Split(':')[0]);

    [Fact]
    public void The_warnings_count_every_dropped_message_and_come_at_most_once_a_minute()
    {
        Start("creto.circuit-breaker.fallback.grace-period = 0s");
        A.Circuits.ForceOpen("b");
        Send(0, 3000, Bulk);
        Pass(1.1);
        Assert.Equal(["2000 messages for b were dropped"], Counts);

        Send(0, 7, Bulk);
        Pass(30);
        Send(0, 5, Bulk);
        Pass(29);
        Assert.Single(Counts);

        Pass(70);
        Assert.Equal(["2000 messages for b were dropped", "12 messages for b were dropped"], Counts);
    }

    [Theory]
    [InlineData(1, "1 message for b was dropped")]
    [InlineData(40, "40 messages for b were dropped")]
    public void Messages_that_expire_are_counted_in_a_warning(int count, string expected)
    {
        Start("creto.circuit-breaker.fallback.max-queue-time = 10s");
        CutUntilOpen();
        Send(0, count, Bulk);
        Pass(12);

        Assert.Equal([expected], Counts);
        Assert.Contains(A.Warnings, warning => warning.Contains("max-queue-time", StringComparison.Ordinal));
    }
}
