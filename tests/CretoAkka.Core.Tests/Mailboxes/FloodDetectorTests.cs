using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Core.Tests.Mailboxes;

/// <summary>The mailbox is read once a second, and a period lasts two.</summary>
[Trait("Rule", "mailboxes")]
public sealed class FloodDetectorTests
{
    private FloodDetector _detector;
    private long _bytes = 1_000_000;
    private int _seconds;

    [Theory]
    [InlineData(100, 0, true)]
    [InlineData(99, 0, false)]
    [InlineData(1, 2048, true)]
    [InlineData(1, 2047, false)]
    public void A_peer_floods_after_three_periods_of_many_messages_or_of_a_growing_backlog(
        int added, int growth, bool floods)
    {
        Read(times: 6, added, growth);
        Assert.False(_detector.IsFlooding);

        Read(times: 1, added, growth);

        Assert.Equal(floods, _detector.IsFlooding);
    }

    [Fact]
    public void One_quiet_period_ends_a_flood_and_the_count_begins_again()
    {
        Read(times: 9, added: 100);
        Assert.True(_detector.IsFlooding);

        Read(times: 2, added: 0);
        Read(times: 4, added: 100);

        Assert.False(_detector.IsFlooding);
    }

    private void Read(int times, int added, int growth = 0)
    {
        for (var i = 0; i < times; i++)
            _detector.Update(added, _bytes += growth, TimeSpan.FromSeconds(_seconds++));
    }
}
