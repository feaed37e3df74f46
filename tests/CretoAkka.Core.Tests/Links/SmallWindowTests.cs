namespace CretoAkka.Core.Tests.Links;

/// <summary>A window that is smaller than a frame.</summary>
[Trait("Rule", "failure-detection")]
public sealed class SmallWindowTests() : LinkWorld(windowMessages: 8, windowBytes: 1024)
{
    [Fact]
    public void Sending_resumes_when_a_quarter_of_the_window_is_free()
    {
        Welcomed();
        SendEach(["1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "13", "14"]);
        Assert.Equal(8, Link.Outstanding);

        AcknowledgeFrames(1);
        Assert.Equal(7, Link.Outstanding);
        AcknowledgeFrames(1);
        Assert.Equal(8, Link.Outstanding);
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
        Acknowledge();
        Acknowledge();

        Send(["a", "b"], bytes: 512);
        Assert.True(Link.HasRoomForAll);
        Acknowledge();

        Send("large", bytes: 2000);
        Assert.True(Link.HasRoomForAll);
        Send("more");
        Assert.False(Link.HasRoomForAll);
    }

    private void Welcomed()
    {
        Advance();
        Welcome();
        Arrive();
    }
}
