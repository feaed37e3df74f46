using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>After a new connection, a link learns which messages were lost before it sends new ones.</summary>
[Trait("Decision", "D18")]
public sealed class LossReportTests : UnorderedLinkWorld
{
    public LossReportTests()
    {
        Advance();
        Welcome();
        Acknowledge(0);
        Trace();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_a_reconnect_lost_messages_are_detected_and_resent_before_new_messages(int connections)
    {
        Send("lost");
        for (var i = 0; i < connections; i++)
            Link.Reconnected(Now);
        Send("next");
        Assert.Equal(["lost"], Sent);
        Assert.Equal(2, Frames[^1].Marker);

        Acknowledge(0);
        Assert.Equal(["lost", "lost", "next"], Sent);
    }

    [Fact]
    public void A_backlog_does_not_wake_a_link_that_awaits_a_loss_report()
    {
        IsUp = false;
        Send(Enumerable.Range(0, 500).Select(i => $"{i}"));
        BeginPace();
        IsUp = true;
        Advance();
        Pass(T / 20);
        Assert.InRange(Sent.Count(), 1, 499);
        Link.Reconnected(Now);
        Advance();

        Assert.True(Link.NextDue(Now) - Now > T / 10);
    }

    [Fact]
    public void A_lost_part_of_a_bulk_message_is_no_failure_of_the_session()
    {
        JoinsParts = true;
        Send("state", bytes: 30_000, MessageClass.Bulk);
        Acknowledge(1);
        Pass(T / 5);
        Acknowledge(1);

        Assert.Contains("bulk lost", Trace(), StringComparison.Ordinal);
        Assert.Equal(0, Circuit.FailureRuns.Longest);
    }
}
