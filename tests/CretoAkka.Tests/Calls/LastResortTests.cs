using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Calls to an open circuit while this node cannot reach a quorum.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class LastResortTests() : CallingNodeTest(ThreeMembers + "\ncreto.quorum.max-unknown-peers = 1")
{
    private volatile Task<bool> _health = Task.FromResult(false);

    [Fact]
    public void While_a_quorum_is_reached_an_open_circuit_refuses_calls()
    {
        Trip("b");
        Pass(5);

        Assert.False(Call("b", Outcome.Success));
    }

    [Fact]
    public void Without_a_quorum_the_circuit_stays_open_until_a_call_comes_and_admits_it()
    {
        Trip("b");
        Trip("c");
        Pass(5);
        Assert.Equal(CircuitState.Open, State("b"));

        Assert.True(Call("b", Outcome.Success));

        Assert.Equal((CircuitState.HalfOpen, TransitionCause.LastResort), (State("b"), Circuits.GetStats("b").Cause));
    }

    [Fact]
    public void One_failed_call_to_a_member_that_the_quorum_needs_starts_the_last_resort()
    {
        Trip("b");
        Pass(5);

        Calls("c", Outcome.Failure, 1);

        Assert.Equal(PeerReach.Reached, Circuits.FindPeer("c")!.Reach);
        Assert.True(Call("b", Outcome.Success));
    }

    [Fact]
    public void One_answered_call_to_that_member_ends_the_last_resort()
    {
        Trip("b");
        Pass(5);

        Calls("c", Outcome.Failure, 4);
        Calls("c", Outcome.Success, 1);

        Assert.False(Call("b", Outcome.Success));
    }

    [Theory]
    [InlineData(Outcome.Failure)]
    [InlineData(Outcome.Neutral)]
    public void One_call_is_admitted_in_each_probe_interval(Outcome outcome)
    {
        Trip("b");
        Trip("c");
        var admitted = new List<int>();

        for (var tenth = 0; tenth <= 50; tenth++, Pass(0.1))
        {
            if (Call("b", outcome))
                admitted.Add(tenth);
        }

        Assert.Equal([10, 20, 30, 40, 50], admitted);
    }

    [Fact]
    public void Failed_last_resorts_do_not_delay_the_recovery_after_a_hint()
    {
        Trip("b");
        Calls("c", Outcome.Failure, 1);
        for (var i = 0; i < 8; i++)
        {
            Pass(1);
            Assert.True(Call("b", Outcome.Failure));
        }
        Calls("c", Outcome.Success, 1);

        Circuits.Hint("b", PeerHint.MayBeBack);
        Pass(1);

        Assert.True(Call("b", Outcome.Success));
    }

    [Fact]
    public void A_probe_that_hangs_lets_no_second_call_in_before_the_next_interval()
    {
        Trip("b");
        Trip("c");
        Pass(1);

        Assert.False(Hang("b").IsCompleted);
        Assert.False(Call("b", Outcome.Success));
        Pass(1);
        Assert.True(Call("b", Outcome.Success));
    }

    [Fact]
    public void A_peer_that_recovers_frees_its_budget_slot_for_a_peer_that_is_down()
    {
        Trip("b");
        Trip("c");
        Pass(1);

        Calls("b", Outcome.Success, 2);
        Trip("c");

        Assert.Equal((CircuitState.Closed, CircuitState.Open), (State("b"), State("c")));
    }

    [Fact]
    public void A_suspected_peer_that_answers_its_calls_again_ends_the_last_resort()
    {
        Trip("b");
        Trip("c");
        Pass(1);

        Calls("c", Outcome.Success, 10);

        Assert.False(Call("b", Outcome.Success));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_forced_or_quarantined_circuit_is_no_last_resort(bool isForced)
    {
        _ = isForced ? Circuits.ForceOpen("b") : Circuits.ReportEvidence("b", EvidenceKind.Equivocation);
        Trip("c");
        Pass(5);

        Assert.False(Call("b", Outcome.Success));
    }

    [Fact]
    public void A_non_member_is_never_a_last_resort()
    {
        Trip("client");
        Trip("b");
        Trip("c");
        Pass(5);

        Assert.False(Call("client", Outcome.Success));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1.5, false)]
    [InlineData(1.5, true)]
    public void Successful_last_resorts_close_the_circuit_although_checks_fail_sooner(double latency, bool checksHang)
    {
        OpenByChecksAndLoseQuorum();
        if (checksHang)
            _health = new TaskCompletionSource<bool>().Task;

        for (var i = 0; i < 2; i++)
        {
            Pass(1);
            Assert.True(Circuits.TryAcquire("b", out var permit));
            Pass(latency);
            Assert.Equal(CompletionReply.Recorded, Circuits.Complete(permit, Outcome.Success));
        }

        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void A_peer_that_says_no_is_open_again_once_the_quorum_is_back()
    {
        OpenByChecksAndLoseQuorum();
        Calls("b", Outcome.Success, 1);

        Calls("c", Outcome.Success, 10);

        Assert.False(Call("b", Outcome.Success));
        Pass(2);
        Assert.Equal(CircuitState.Open, State("b"));
    }

    [Fact]
    public void Passed_checks_close_the_circuit_while_a_last_resort_hangs()
    {
        OpenByChecksAndLoseQuorum();
        _health = Task.FromResult(true);

        Assert.False(Hang("b").IsCompleted);
        Pass(0.05);

        Assert.Equal(CircuitState.Closed, State("b"));
    }

    private void OpenByChecksAndLoseQuorum()
    {
        Circuits.SetHealthCheck("b", _ => _health);
        Pass(5);
        Trip("c");
        Pass(1);
        Assert.Equal(CircuitState.Open, State("b"));
    }
}
