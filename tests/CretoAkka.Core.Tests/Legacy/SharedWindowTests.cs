using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>All classes share one window, which is smaller than a frame here.</summary>
[Trait("Decision", "D15")]
public sealed class SharedWindowTests() : UnorderedLinkWorld(windowMessages: 8, windowBytes: 1024)
{
    [Fact]
    public void A_lost_bulk_message_that_fills_the_window_is_resent_before_waiting_messages()
    {
        Advance();
        Welcome();
        Send("bulk", bytes: 2000, MessageClass.Bulk);
        Send("vote", bytes: 500);
        Pass(T / 2); // A marker follows the message.
        Acknowledge(highest: 1, missing: new NumberRange(1, 1));
        Assert.Equal(["bulk", "bulk"], Sent);

        Pass(T / 2);
        Acknowledge(highest: 1);
        Assert.Equal(["bulk", "bulk", "vote"], Sent);
    }

    [Fact]
    public void Messages_that_wait_for_room_leave_once_a_lost_bulk_message_has_arrived()
    {
        Advance();
        Welcome();
        Send("bulk", bytes: 800, MessageClass.Bulk);
        Send(["a", "b", "c"], bytes: 100);
        Assert.Equal(["bulk"], Sent);

        Pass(T / 2);
        Acknowledge(highest: 1, missing: new NumberRange(1, 1));
        Acknowledge(highest: 1);
        Assert.Equal(["bulk", "bulk", "a", "b", "c"], Sent);
    }
}
