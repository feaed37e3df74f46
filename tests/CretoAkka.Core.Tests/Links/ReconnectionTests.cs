using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A link whose connection, session or peer goes away and comes back.</summary>
[Trait("Rule", "failure-detection")]
public sealed class ReconnectionTests : LinkWorld
{
    public ReconnectionTests()
    {
        Advance();
        Welcome();
        Acknowledge();
        Trace();
    }

    [Fact]
    public void Messages_are_sent_as_soon_as_there_is_a_connection_if_none_were_in_flight()
    {
        IsUp = false;
        Send("a");
        Assert.Empty(Sent);

        IsUp = true;
        Link.Reconnected(Now);
        Advance();
        Assert.Equal(["a"], Sent);
    }

    [Fact]
    public void An_open_circuit_sends_no_message_without_a_connection()
    {
        Trip();
        IsUp = false;
        Send("a");
        Pass(3 * T);

        Assert.Empty(Sent);
    }

    [Fact]
    public void New_connections_and_hints_that_the_peer_is_back_share_one_early_ping()
    {
        Trip();
        var before = Hellos.Count;
        for (var i = 0; i < 2; i++)
        {
            Link.Reconnected(Now);
            Advance();
            Assert.Equal(before + 1, Hellos.Count);
        }
        Link.Hint(mayBeBack: true, Now);
        Advance();
        Assert.Equal(before + 1, Hellos.Count);
    }

    [Fact]
    public void An_early_ping_waits_for_the_stagger_delay()
    {
        ProbeDelay = T / 5;
        Trip();
        var before = Hellos.Count;
        Link.Reconnected(Now);
        Pass(T * 0.19);
        Assert.Equal(before, Hellos.Count);
        Pass(T * 0.02);
        Assert.Equal(before + 1, Hellos.Count);
    }

    [Fact]
    public void Only_the_ping_after_the_first_trip_is_staggered()
    {
        ProbeDelay = T / 5;
        Trip();
        Command(CircuitInput.Answer(Circuit.Generation, TimeSpan.Zero));
        Command(LostProbe());
        var before = Hellos.Count;
        Pass(T * 1.9);
        Assert.Equal(before, Hellos.Count);
        Pass(T / 10);
        Assert.Equal(before + 1, Hellos.Count);
    }

    [Fact]
    public void A_wake_up_that_is_250_ms_late_is_not_a_pause_even_with_frequent_markers()
    {
        ApplySettings(new SessionPolicy { MinTimeout = T, MaxTimeout = T, MarkersPerTimeout = 20 });
        Pass(T);
        StandStill(Link.NextDue(Now)!.Value - Now + (T / 4));
        Advance();

        Assert.Equal(0, Ignored);
    }

    [Fact]
    public void The_first_message_after_an_idle_period_carries_a_marker()
    {
        Pass(T / 2);
        Send("a");

        AssertTrace("0.5 frame [a] from 1 with marker 2");
    }

    [Fact]
    public void A_recovered_peer_gets_markers_as_often_as_a_new_peer()
    {
        ApplySettings(new SessionPolicy { MinTimeout = T, MaxTimeout = T, FirstMarkers = 2 });
        Trip();
        Command(CircuitInput.Reset());
        Pass(T / 5);
        Acknowledge();

        Assert.InRange(Link.NextDue(Now)!.Value - Now, TimeSpan.Zero, T / 5);
    }

    [Fact]
    public void Abandoning_a_session_that_is_not_open_yet_removes_its_keys()
    {
        Link.Abandon(Now);
        Trace();
        Link.Abandon(Now);

        AssertTrace("0 session over");
    }

    [Fact]
    public void A_permit_is_returned_once_however_many_sessions_end()
    {
        Pass(T);
        Link.Abandon(Now);
        Advance();
        Assert.True(Link.OnWelcome(Hellos[^1].Ping, Process, fits: true, Now));
        Link.Abandon(Now);

        Assert.Equal(1, Ignored);
    }

    [Fact]
    public void An_answer_with_other_keys_returns_the_permit_of_its_ping()
    {
        Trip();
        Pass(T);
        Answer();
        Assert.Equal(CircuitState.HalfOpen, Circuit.State);
        var probes = Circuit.ProbesInFlight;
        Assert.NotEqual(0, probes);
        Link.OnWelcome(Hellos[^1].Ping, Process, fits: false, Now);

        Assert.Equal((probes, 0), (Ignored, Circuit.ProbesInFlight));
    }

    [Fact]
    public void A_wake_up_that_is_exactly_two_marker_intervals_late_is_no_pause()
    {
        Pass(T);
        StandStill(Link.NextDue(Now)!.Value - Now + TimeSpan.FromMilliseconds(320));
        Advance();

        Assert.Equal(0, Ignored);
    }

    [Fact]
    public void A_bulk_message_does_not_leave_with_votes_while_the_circuit_is_open()
    {
        Command(CircuitInput.ForceOpen());
        Send("bulk", of: MessageClass.Bulk);
        Send("vote", bytes: 0);
        Pass(T);

        Assert.Equal(["vote"], Sent);
    }
}
