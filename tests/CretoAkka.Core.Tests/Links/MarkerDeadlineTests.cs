using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// A peer that makes progress is alive. The timeout is one second. Times count from the last call of Mark.
/// </summary>
[Trait("Rule", "failure-detection")]
public sealed class MarkerDeadlineTests : LinkWorld
{
    private TimeSpan _start;

    [Theory]
    [InlineData(0.1, 1.7)]
    [InlineData(0.9, 1.3)]
    public void A_marker_fails_one_timeout_after_the_peer_sent_its_last_progress(double roundTrip, double expected)
    {
        Open(roundTrip);
        Mark(messages: 1);
        Pass(0.8 * T);
        AcknowledgeFrames(1);

        Assert.Equal(expected, UntilFailure(), 0.011);
    }

    [Fact]
    public void An_acknowledgement_without_news_does_not_postpone_a_marker()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 1);
        Pass(0.8 * T);
        AcknowledgeFrames(0);

        Assert.Equal(1, UntilFailure(), 0.011);
    }

    [Fact]
    public void A_replayed_report_of_progress_in_the_backlog_postpones_a_marker_only_once()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 1);
        var report = PeersAck(frames: 0) with { WaitingMarker = Link.Progress.LastMarker, BacklogProgress = 1 };

        Assert.Equal(1.4, UntilFailure(everyHalfSecond: () => Take(report)), 0.011);
    }

    [Fact]
    public void Progress_postpones_a_marker_for_at_most_the_longest_timeout()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 10);

        Assert.Equal(4, UntilFailure(everyHalfSecond: () => AcknowledgeFrames(1)), 0.011);
    }

    [Fact]
    public void A_peer_that_confirms_messages_but_never_answers_a_marker_makes_the_link_forget_all_but_8192()
    {
        Open(roundTrip: 0.1);
        (Peer.NeedsConfirmation, Peer.Target.IsPaused) = (true, true);
        var answered = PeersAck().Marker;
        Send("first");
        Acknowledge();

        for (var i = 0; i < 7000; i++)
        {
            Send($"{i}");
            Pass(T / 5);
            Arrive();
            Peer.Process(1, Now);
            Take(PeersAck() with
            {
                Marker = answered,
                WaitingMarker = Frames.FindLast(frame => frame.Marker > 0)!.Marker
            });
        }

        Assert.Equal((Link.Progress.LastMarker - answered - 8192, 0), (Ignored, Circuit.FailureRuns.Session));
    }

    [Fact]
    public void Messages_of_the_peer_postpone_a_marker_for_at_most_the_request_timeout()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 0);

        Assert.Equal(2, UntilFailure(everyHalfSecond: () => Link.OnPeerData(Now)), 0.011);
    }

    [Fact]
    public void A_late_answer_to_one_marker_postpones_the_later_ones()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 0);
        Pass(1.1 * T);
        AcknowledgeFrames(1);
        Pass(0.4 * T);

        Assert.Equal(1, Circuit.FailureRuns.Session);
    }

    [Fact]
    public void A_timely_answer_to_one_marker_does_not_postpone_the_later_ones()
    {
        Open(roundTrip: 0.1);
        Mark(messages: 0);
        Pass(0.9 * T);
        AcknowledgeFrames(1);

        Assert.InRange(UntilFailure(), 1.05, 1.2);
    }

    [Theory]
    [InlineData(2 * Kilobyte, 1.4)]
    [InlineData((2 * Kilobyte) + 1, 1.7)]
    public void Only_a_marker_with_at_most_4_KiB_ahead_of_it_shows_that_the_round_trip_has_grown(
        int bytes, double expected)
    {
        Open(roundTrip: 0.1);
        Send("urgent", 2 * Kilobyte, MessageClass.Critical);
        Send("vote", bytes);
        Mark(messages: 0);
        StandStill(0.4 * T);
        Acknowledge();
        Mark(messages: 0); // Otherwise the next message would carry a marker.
        Lose();
        Mark(messages: 1);
        Pass(0.8 * T);
        AcknowledgeFrames(1);

        Assert.Equal(expected, UntilFailure(), 0.011);
    }

    [Fact]
    public void Progress_in_two_streams_postpones_a_marker_like_progress_in_one()
    {
        Open(roundTrip: 0.1);
        Send("urgent", of: MessageClass.Critical);
        Mark(messages: 1);
        Pass(0.8 * T);
        AcknowledgeFrames(2);

        Assert.Equal(1.7, UntilFailure(), 0.011);
    }

    private void Open(double roundTrip)
    {
        ApplySettings(Policy with { MaxTimeout = 4 * T, MaxWaitBehindData = 2 * T });
        Advance();
        Welcome();
        StandStill(roundTrip * T);
        Acknowledge();
    }

    // Sends each message in its own frame, and then a marker.
    private void Mark(int messages)
    {
        SendEach(Many(messages));
        Link.Reconnected(Now);
        Advance();
        _start = Now;
    }

    private double UntilFailure(Action? everyHalfSecond = null)
    {
        for (var step = 1; Circuit.FailureRuns.Session == 0; step++)
        {
            Pass(T / 100);
            if (step % 50 == 0)
                everyHalfSecond?.Invoke();
        }
        return (Now - _start).TotalSeconds;
    }
}
