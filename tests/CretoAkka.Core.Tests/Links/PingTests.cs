using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// The ways to handle a ping other than accepting its answer. Each test starts just after the first ping.
/// </summary>
[Trait("Rule", "peers")]
public sealed class PingTests : LinkWorld
{
    public PingTests()
    {
        Advance();
        Trace();
    }

    [Fact]
    public void A_ping_that_another_node_answers_fails_once()
    {
        Link.FailPing(1, Now);
        Link.FailPing(1, Now);

        Assert.Equal((1, false), (Circuit.FailureRuns.Session, Link.IsPingPending(1)));
    }

    [Fact]
    public void A_ping_without_a_permit_has_no_outcome_whoever_answers_it()
    {
        Command(CircuitInput.ForceOpen());
        Pass(2 * T);
        Trace();
        Link.FailPing(2, Now);
        Link.PostponeSession(3, Now);
        Link.ForgetPings(Now);

        AssertTrace("");
    }

    [Fact]
    public void Forgotten_pings_give_their_permits_back_and_open_no_session()
    {
        Link.ForgetPings(Now);

        Assert.Equal((1, false), (Ignored, Link.OnWelcome(1, Process, fits: true, Now)));
    }

    [Theory]
    [InlineData(0.1, 1.26)]
    [InlineData(0.4, 2.16)]
    public void A_postponed_session_waits_for_a_keep_alive_interval_or_four_round_trips(
        double roundTrip, double nextPing)
    {
        Pass(0.16 * T);
        Trace();
        StandStill(roundTrip * T);
        Link.PostponeSession(2, Now);

        Assert.EndsWith(FormattableString.Invariant($" heard after {roundTrip} s"), Trace(), StringComparison.Ordinal);
        Link.ForgetPings(Now);
        Assert.Equal((false, nextPing * T), (Link.IsEstablished, Link.NextDue(Now)));
    }

    [Fact]
    public void An_unknown_ping_postpones_nothing()
    {
        Link.PostponeSession(2, Now);

        Assert.Equal(0.16 * T, Link.NextDue(Now));
    }

    [Fact]
    public void The_owner_can_make_the_next_ping_due_at_once()
    {
        Link.PingNow(Now);
        Advance();

        AssertTrace("0 ping 2 of session 101");
    }

    [Fact]
    public void A_new_connection_brings_the_next_ping_of_an_unopened_session_forward()
    {
        Link.Reconnected(Now);
        Advance();

        AssertTrace("0 ping 2 of session 101");
    }

    [Fact]
    public void A_ping_fails_on_time_although_a_later_ping_with_a_shorter_timeout_has_failed_before()
    {
        ApplySettings(Policy with { MinTimeout = T / 10, MaxTimeout = T / 10 });
        Link.PingNow(Now);
        Advance();
        StandStill(T / 10);
        Link.PingNow(Now + (10 * T));
        Advance();

        Assert.Equal((1, T), (Circuit.FailureRuns.Session, Link.NextDue(Now)));
    }
}
