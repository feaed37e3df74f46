using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A window that is smaller than a frame.</summary>
[Trait("Decision", "D18")]
public sealed class SmallWindowTests() : LinkWorld(windowMessages: 8, windowBytes: 1024)
{
    [Fact]
    public void Sending_resumes_when_a_quarter_of_the_window_is_free()
    {
        Welcomed();
        Send(["1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "13", "14"]);
        Assert.Equal(8, Link.Outstanding);

        Acknowledge(highest: 1);
        Assert.Equal(7, Link.Outstanding);
        Acknowledge(highest: 2);
        Assert.Equal(8, Link.Outstanding);
    }

    [Fact]
    [Trait("Decision", "D15")]
    public void A_lost_bulk_message_that_fills_the_window_is_resent_before_waiting_messages()
    {
        Welcomed();
        Send("bulk", bytes: 2000, MessageClass.Bulk);
        Send("vote", bytes: 500);
        Pass(T / 2); // a marker after it
        Acknowledge(highest: 1, missing: new NumberRange(1, 1));
        Assert.Equal(["bulk", "bulk"], Sent);

        Pass(T / 2);
        Acknowledge(highest: 1);
        Assert.Equal(["bulk", "bulk", "vote"], Sent);
    }

    [Fact]
    [Trait("Decision", "D15")]
    public void Messages_that_wait_for_room_leave_once_a_lost_bulk_message_has_arrived()
    {
        Welcomed();
        Send("bulk", bytes: 800, MessageClass.Bulk);
        Send(["a", "b", "c"], bytes: 100);
        Assert.Equal(["bulk"], Sent);

        Pass(T / 2);
        Acknowledge(highest: 1, missing: new NumberRange(1, 1));
        Acknowledge(highest: 1);
        Assert.Equal(["bulk", "bulk", "a", "b", "c"], Sent);
    }

    [Fact]
    public void HasRoomForAll_is_true_while_no_message_has_to_wait()
    {
        Assert.False(Link.HasRoomForAll);
        Welcomed();
        Send(["1", "2", "3", "4", "5", "6", "7", "8"]);
        Assert.True(Link.HasRoomForAll);
        Send("9");
        Assert.False(Link.HasRoomForAll);
        Acknowledge(highest: 8);
        Acknowledge(highest: 9);

        Send(["a", "b"], bytes: 512);
        Assert.True(Link.HasRoomForAll);
        Acknowledge(highest: 11);

        Send("large", bytes: 2000);
        Assert.True(Link.HasRoomForAll);
        Send("more");
        Assert.False(Link.HasRoomForAll);
    }

    private void Welcomed()
    {
        Advance();
        Welcome();
    }
}
