using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>What a link does when enough other members report its peer.</summary>
[Trait("Rule", "advice")]
public sealed class OtherMembersTests : LinkWorld
{
    [Fact]
    public void An_idle_peer_that_other_members_report_as_failing_gets_a_marker_at_once()
    {
        BeIdle();
        Link.OnReportedFailure(Now);
        Advance();
        AssertTrace("0.3 frame [] from 2 with marker 2");
    }

    [Fact]
    public void Failure_reports_cause_at_most_one_extra_marker_per_probe_interval()
    {
        BeIdle();
        for (var i = 0; i < 300; i++)
        {
            Link.OnReportedFailure(Now);
            Advance();
            Acknowledge();
            Pass(T / 100);
        }
        Assert.InRange(Frames.Count, 4, 7);
    }

    [Fact]
    public void Failure_reports_cause_no_marker_while_another_marker_is_in_flight()
    {
        BeIdle();
        Link.OnReportedFailure(Now);
        Advance();
        Trace();
        StandStill(T * 0.1);
        Link.OnReportedFailure(Now);
        Advance();
        AssertTrace("");
    }

    [Fact]
    public void Reports_that_a_peer_is_back_bring_no_ping_forward_while_its_circuit_is_closed()
    {
        Advance();
        var due = Link.NextDue(Now);

        Link.OnReportedReturn(Now);

        Assert.Equal(due, Link.NextDue(Now));
    }

    [Fact]
    public void Reports_alone_never_open_a_circuit()
    {
        BeIdle();
        for (var i = 0; i < 1000; i++)
        {
            Link.OnReportedFailure(Now);
            Link.OnReportedReturn(Now);
            Advance();
            Acknowledge();
            Pass(T / 20);
        }
        Assert.Equal(CircuitState.Closed, Circuit.State);
        Assert.Equal(0, Circuit.FailureRuns.Longest);
    }

    [Fact]
    public void An_open_circuit_is_not_changed_by_reports_that_the_peer_fails()
    {
        BeOpen();
        Link.OnReportedFailure(Now);
        Advance();
        AssertTrace("");
    }

    [Fact]
    public void A_peer_that_other_members_report_as_recovered_is_pinged_once_after_the_stagger_delay()
    {
        ProbeDelay = T / 5;
        BeOpen();
        for (var i = 0; i < 3; i++)
        {
            Link.OnReportedReturn(Now);
            Advance();
        }
        Assert.Equal(0.2, UntilNextPing(), 0.02);
        Link.OnReportedReturn(Now);
        Assert.Equal(1, UntilNextPing(), 0.02);
    }

    [Fact]
    public void Recovery_reports_cause_at_most_one_extra_ping_per_probe_interval()
    {
        BeOpen();
        Pass(T * 100); // Each probe fails, so the pings are rare by now.
        while (Circuit.State != CircuitState.Open)
            Pass(T / 100);
        var pings = Hellos.Count;
        for (var i = 0; i < 500; i++)
        {
            Link.OnReportedReturn(Now);
            Advance();
            Pass(T / 100);
        }
        Assert.InRange(Hellos.Count - pings, 5, 6);
    }

    [Fact]
    public void Reports_of_other_members_never_delay_a_ping()
    {
        ProbeDelay = T * 20;
        BeOpen();
        Link.OnReportedReturn(Now);
        Link.OnPeerActivity(Now);
        var pings = Hellos.Count;
        Pass(T);
        Assert.Equal(pings + 1, Hellos.Count);
    }

    [Fact]
    public void Circuits_that_opened_together_ping_at_different_times()
    {
        ProbeDelay = T / 5;
        BeOpen();
        Assert.Equal(0.8, UntilNextPing(), 0.02);
        Assert.Equal(1, UntilNextPing(), 0.02);
    }

    [Theory]
    [InlineData(0.45)]
    [InlineData(0.5)]
    [InlineData(0.95)]
    [InlineData(1.5)]
    public void The_first_ping_after_a_trip_waits_for_at_least_half_a_probe_interval(double turn)
    {
        ProbeDelay = T * turn;
        BeOpen();
        Assert.InRange(UntilNextPing(), 0.5, 1.01);
    }

    [Fact]
    public void The_first_probe_after_an_open_period_waits_for_the_stagger_delay()
    {
        ProbeDelay = T / 5;
        BeOpen();
        while (Circuit.State == CircuitState.Open)
            Pass(T / 100);
        Assert.Equal(0.2, UntilNextPing(), 0.02);
    }

    [Fact]
    [Trait("Rule", "rate-limit")]
    public void Critical_messages_are_sent_during_the_stagger_delay_of_the_first_probe()
    {
        ProbeDelay = T / 5;
        BeOpen();
        while (Circuit.State == CircuitState.Open)
            Pass(T / 100);
        var pings = Hellos.Count;
        Send("vote", of: MessageClass.Critical);
        Assert.Equal("vote", Sent.Last());
        Assert.Equal(pings, Hellos.Count);
    }

    [Fact]
    public void The_first_probe_after_an_answered_ping_is_sent_at_once()
    {
        ProbeDelay = T / 5;
        BeOpen();
        UntilNextPing();
        var pings = Hellos.Count;
        Answer();
        Assert.Equal(CircuitState.HalfOpen, Circuit.State);
        Assert.Equal(pings + 1, Hellos.Count);
    }

    private double UntilNextPing()
    {
        var (from, pings) = (Now, Hellos.Count);
        while (Hellos.Count == pings)
            Pass(T / 100);
        return (Now - from).TotalSeconds;
    }

    private void BeIdle()
    {
        Send("a");
        Welcome();
        Acknowledge();
        Pass(T * 0.3);
        Trace();
    }

    private void BeOpen()
    {
        Send("a");
        Welcome();
        Trip();
        Trace();
    }
}
