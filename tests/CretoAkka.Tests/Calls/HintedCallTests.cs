using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Hints about a peer that only takes calls.</summary>
[Trait("Rule", "open-period")]
public sealed class HintedCallTests : CallingNodeTest
{
    [Fact]
    public void A_hint_makes_the_open_circuit_half_open_and_calls_close_it()
    {
        Trip("b");
        Pass(3);

        Circuits.Hint("b", PeerHint.MayBeBack);

        Assert.Equal((CircuitState.HalfOpen, TransitionCause.PeerAnswered), (State("b"), Circuits.GetStats("b").Cause));
        Calls("b", Outcome.Success, 2);
        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void Each_failed_probe_doubles_the_wait_of_a_hint_up_to_the_timeout()
    {
        Trip("b");
        foreach (var wait in new[] { 1, 2, 4, 8, 16, 30, 30 })
        {
            Circuits.Hint("b", PeerHint.MayBeBack);
            Pass(wait - 0.05);
            Assert.Equal(CircuitState.Open, State("b"));
            Pass(0.05);
            Assert.True(Call("b", Outcome.Failure));
        }
    }

    [Fact]
    public void An_early_hint_is_announced_when_its_wait_ends_although_no_call_comes()
    {
        Trip("b");
        Circuits.Hint("b", PeerHint.MayBeBack);
        Pass(1);

        Assert.Equal(
            TransitionCause.PeerAnswered,
            Virtual.Transitions.Expect("b", CircuitState.Open, CircuitState.HalfOpen)[1].Cause);
    }

    [Fact]
    public void The_wait_is_short_again_in_the_next_outage()
    {
        Trip("b");
        Pass(30);
        Calls("b", Outcome.Failure, 1);
        Pass(30);
        Calls("b", Outcome.Success, 2);
        Trip("b");
        Pass(1);

        Circuits.Hint("b", PeerHint.MayBeBack);

        Assert.Equal(CircuitState.HalfOpen, State("b"));
    }

    [Fact]
    public void Neither_a_reported_success_nor_a_hint_that_the_peer_is_gone_ends_the_open_period()
    {
        Trip("b");
        Pass(3);

        Circuits.RecordSuccess("b", Seconds(0.001));
        Circuits.Hint("b", PeerHint.MayBeGone);
        Pass(3);

        Assert.Equal(CircuitState.Open, State("b"));
    }

    [Fact]
    public void Forced_and_quarantined_circuits_ignore_hints()
    {
        Circuits.ForceOpen("b", Seconds(60));
        Circuits.ReportEvidence("c", EvidenceKind.Equivocation);
        Pass(3);

        Circuits.Hint("b", PeerHint.MayBeBack);
        Circuits.Hint("c", PeerHint.MayBeBack);
        Pass(3);

        Assert.Equal((CircuitState.Open, CircuitState.Open), (State("b"), State("c")));
    }

    [Fact]
    public void Without_members_and_hints_a_circuit_stays_open_for_the_whole_timeout()
    {
        Trip("b");
        Trip("c");
        Pass(29.95);

        Assert.False(Call("b", Outcome.Success));
    }
}

[Trait("Rule", "open-period")]
public sealed class ShortProbeIntervalTests() : CallingNodeTest("creto.session.probe-interval = 200ms")
{
    [Fact]
    public void A_hint_waits_for_the_configured_probe_interval()
    {
        Trip("b");
        Circuits.Hint("b", PeerHint.MayBeBack);
        Pass(0.15);
        Assert.Equal(CircuitState.Open, State("b"));

        Pass(0.05);

        Assert.Equal(CircuitState.HalfOpen, State("b"));
    }
}
