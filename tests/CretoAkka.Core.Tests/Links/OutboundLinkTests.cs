using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>What a link sends and when, without an actor, a wire or a clock.</summary>
[Trait("Rule", "failure-detection")]
public sealed class OutboundLinkTests : LinkWorld
{
    [Fact]
    public void No_frame_is_sent_before_a_ping_has_opened_the_session()
    {
        Send("a");
        Assert.Empty(Frames);
        Assert.Equal(Link.Nonce, Assert.Single(Hellos).Nonce);

        Welcome();
        var frame = Assert.Single(Frames);
        Assert.Equal(["a"], Sent);
        Assert.Equal((Link.Nonce, Process), (frame.Nonce, frame.To));
        Assert.True(frame.Marker > 0, "what goes out on an idle link carries a marker");
    }

    [Fact]
    public void An_acknowledged_message_ends_as_delivered()
    {
        Send("a");
        Welcome();

        Assert.Equal(AckVerdict.Accepted, Acknowledge());
        Assert.Equal(PendingOutcome.Delivered, Ends["a"]);
        Assert.Equal(0, Link.Outstanding);
    }

    [Fact]
    public void A_silent_peer_opens_the_circuit_within_two_timeouts_and_is_then_pinged()
    {
        Send("a");
        Welcome();
        Pass(2 * T);
        Assert.Equal(CircuitState.Open, Circuit.State);

        var before = Hellos.Count;
        Pass(2 * T);
        Assert.True(Hellos.Count > before, "an open peer is pinged");
    }

    [Fact]
    public void A_pause_of_this_process_is_not_a_failure_of_the_peer()
    {
        Send("a");
        Welcome();
        StandStill(10 * T);
        Advance();

        Assert.Equal((CircuitState.Closed, 1L), (Circuit.State, Ignored));
    }

    [Theory]
    [Trait("Rule", "local-pauses")]
    [InlineData(false, CircuitState.Open, 1)]
    [InlineData(true, CircuitState.Closed, 6)]
    public void Only_under_a_debugger_does_every_pause_excuse_a_silent_peer(
        bool isDebugging, CircuitState state, long excused)
    {
        IsDebugging = isDebugging;
        Send("a");
        Welcome();
        for (var i = 0; i < 6; i++)
        {
            StandStill(2 * T);
            Advance();
        }

        Assert.Equal((state, excused), (Circuit.State, Ignored));
    }

    [Fact]
    public void Unacknowledged_messages_are_resent_in_a_new_session_after_the_peer_restarts()
    {
        Send("a");
        Welcome();
        var nonce = Link.Nonce;
        Assert.Equal(AckVerdict.OtherIncarnation, AcknowledgeAs(Process + 1));
        Assert.NotEqual(nonce, Link.Nonce);

        Welcome(Process + 1);
        Assert.Equal(["a", "a"], Sent);
        Assert.Equal(Process + 1, Frames[^1].To);
    }

    [Fact]
    public void Acknowledging_an_unsent_message_is_a_failure_that_the_next_ping_does_not_clear()
    {
        Send("a");
        Welcome();
        Assert.Equal(AckVerdict.Malformed, AcknowledgeUnsent());
        Assert.False(Link.IsEstablished);
        Assert.Equal(1, Circuit.FailureRuns.Session);

        Welcome();
        Assert.True(Link.IsEstablished);
        Assert.Equal(1, Circuit.FailureRuns.Session);
    }

    [Fact]
    public void After_a_pause_of_this_process_an_open_peer_is_pinged_at_once()
    {
        Trip();
        Pass(T);
        Link.NextDue(Now, besides: Now);
        var pings = Hellos.Count;
        StandStill(T / 2);
        Advance();

        Assert.Equal(pings + 1, Hellos.Count);
    }

    [Fact]
    public void Each_probe_that_fails_doubles_the_interval_between_pings_up_to_the_open_timeout() =>
        Assert.Equal([2, 4, 8, 16, 30, 30], IntervalsAfter(LostProbe));

    [Fact]
    [Trait("Rule", "open-period")]
    public void Each_probe_that_a_report_fails_doubles_the_wait_up_to_eight_intervals() =>
        Assert.Equal([1, 2, 4, 8, 8, 8], IntervalsAfter(() => CircuitInput.ReportFailure()));

    private List<double> IntervalsAfter(Func<CircuitInput> failure)
    {
        Trip();
        List<double> intervals = [];
        for (var i = 0; i < 6; i++)
        {
            Command(CircuitInput.Answer(Circuit.Generation, TimeSpan.Zero));
            Command(failure());
            intervals.Add((Link.NextDue(Now)!.Value - Now).TotalSeconds);
        }
        return intervals;
    }
}
