using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A nearly full window sends only full frames, and this never blocks a message forever.</summary>
[Trait("Rule", "failure-detection")]
public sealed class FullFrameTests() : LinkWorld(windowBytes: Window)
{
    private const int Window = 128 * 1024;
    private const int MaxInFrame = 32;

    [Fact]
    public void A_frame_that_does_not_fit_into_the_window_waits_for_room()
    {
        OpenUnacknowledged();
        SendEach(Many(200), Kilobyte);
        var full = Link.Outstanding;
        Frames.Clear();

        AcknowledgeFrames(MaxInFrame - 1); // room for one less than a frame
        Assert.Equal(full - MaxInFrame + 1, Link.Outstanding);
        AcknowledgeFrames(1);
        Assert.Equal(full, Link.Outstanding);
        Assert.Equal(MaxInFrame, Assert.Single(Frames).Messages.Length);
    }

    [Fact]
    public void A_message_that_fits_into_the_window_is_sent_at_once()
    {
        OpenUnacknowledged();
        SendEach(Many(128), Kilobyte);
        AcknowledgeFrames(10);
        Send("alone", Kilobyte);

        Assert.Equal("alone", Sent.Last());
    }

    [Fact]
    public void Small_messages_fill_the_window_to_within_one_frame()
    {
        const int FrameMessages = 128;
        OpenUnacknowledged();
        Send(Many(900), 100);
        Send(Many(900), 100);
        Assert.InRange(Link.Outstanding, Window / 100 - FrameMessages, Window / 100);
        Assert.All(
            Frames.SkipLast(1), frame => Assert.InRange(frame.Messages.Length, 900 % FrameMessages, FrameMessages));
    }

    [Fact]
    public void At_least_three_quarters_of_the_window_are_filled_without_an_acknowledgement()
    {
        OpenUnacknowledged();
        Send(Many(70), Kilobyte);
        Send(Many(130).Skip(70), Kilobyte);
        Assert.InRange(Link.Outstanding, 128 * 3 / 4, 128);
    }

    [Fact]
    public void A_critical_message_does_not_wait_for_a_full_frame()
    {
        OpenUnacknowledged();
        SendEach(Many(200), Kilobyte);
        AcknowledgeFrames(1);
        Assert.Equal("128", Sent.Last());
        Send("critical", Kilobyte, MessageClass.Critical);

        Assert.Equal("critical", Sent.Last());
    }

    [Fact]
    public void All_messages_are_sent_in_order_and_acknowledged()
    {
        OpenUnacknowledged();
        string[] all = [.. Many(500)];
        SendEach(all, Kilobyte);
        while (InTransit.Count > 0)
            AcknowledgeFrames(7);

        Assert.Equal(all, Sent);
        Assert.Equal(500, Ends.Count);
    }

    [Fact]
    public void HasRoomForAll_is_false_while_messages_wait_behind_a_full_window()
    {
        OpenUnacknowledged();
        Send(Many(255), Kilobyte);

        Assert.Equal(128, Link.Outstanding);
        Assert.False(Link.HasRoomForAll);
    }

    private void OpenUnacknowledged()
    {
        Advance();
        Welcome();
        Arrive();
        Frames.Clear();
        Pass(T / 100);
    }

    private static IEnumerable<string> Many(int count) =>
        Enumerable.Range(1, count).Select(i => string.Create(null, $"{i}"));
}
