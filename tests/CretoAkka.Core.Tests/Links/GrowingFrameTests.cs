using CretoAkka.Core.Circuits;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>Frames that hold 4 messages at first and 10 at most, in a window that holds 16 at first.</summary>
[Trait("Rule", "failure-detection")]
public sealed class GrowingFrameTests() : LinkWorld(
    windowBytes: 160,
    session: SessionPolicy.Default with { WindowMaxBytes = 640, FrameBytes = 40, FrameMaxBytes = 100 })
{
    private int _sent;

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 8)]
    [InlineData(4, 10)]
    public void A_frame_grows_by_the_same_factor_as_the_window_up_to_its_limit(int windows, int messages)
    {
        Deliver(windows);

        Assert.Equal(messages, SendWindow());
    }

    [Theory]
    [InlineData(1, "....")]
    [InlineData(2, "+.+.")]
    [InlineData(4, "++.+.")]
    public void On_a_fast_link_a_burst_of_frames_is_acknowledged_after_half_a_window_and_at_its_end(
        int windows, string followed)
    {
        Deliver(windows);
        Frames.Clear();

        Send(Enumerable.Range(0, 50).Select(i => $"burst {i}"));

        Assert.Equal(followed, string.Concat(Frames.Select(frame => frame.IsFollowed ? '+' : '.')));
    }

    [Fact]
    public void Large_messages_do_not_share_an_acknowledgement()
    {
        Deliver(windows: 4);
        Frames.Clear();

        Send(["one", "two"], bytes: 100);

        Assert.Equal([false, false], Frames.Select(frame => frame.IsFollowed));
    }

    [Fact]
    public void A_frame_shrinks_when_the_peer_gets_slow()
    {
        Deliver(windows: 4);
        Send(Enumerable.Range(0, 27).Select(i => $"slow {i}"));
        AcknowledgeFrames(1);
        Pass(T / 2);
        AcknowledgeFrames(0);
        Acknowledge();

        Assert.Equal(4, SendWindow());
    }

    [Fact]
    public void A_probe_frame_is_limited_to_the_initial_frame_size()
    {
        Deliver(windows: 4);
        Step(CircuitInput.Quarantine());
        Command(CircuitInput.ReleaseQuarantine());
        Send(Enumerable.Range(0, 16).Select(i => $"waiting {i}"));

        Answer();

        Assert.Equal(4, Frames[^1].Messages.Length);
    }

    [Fact]
    public void A_frame_keeps_its_size_during_a_rest()
    {
        Deliver(windows: 4);
        Pass(T / 2);
        Acknowledge();

        Assert.Equal(10, SendWindow());
    }

    private void Deliver(int windows)
    {
        Advance();
        Welcome();
        for (var i = 0; i < windows; i++)
        {
            SendWindow();
            Acknowledge();
        }
    }

    // Returns the number of messages in the first frame.
    private int SendWindow()
    {
        var before = Frames.Count;
        Send(Enumerable.Range(0, 16).Select(_ => $"{++_sent}"));
        return Frames[before].Messages.Length;
    }
}
