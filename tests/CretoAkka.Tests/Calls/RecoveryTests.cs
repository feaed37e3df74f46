using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>The five rules by which calls and health checks bring a peer back.</summary>
[Trait("Rule", "health-checks")]
public sealed class RecoveryTests() : CallingNodeTest("""
    creto.circuit-breaker.peers {
      quick.timeout = 1s
      growing.backoff { factor = 2, jitter = 0 }
      patient.early-probes = off
      fixed { adaptive-timeout.enabled = off, request-timeout = 100ms }
    }
    """)
{
    private static readonly Task<bool> Passes = Task.FromResult(true);
    private static readonly Task<bool> SaysNo = Task.FromResult(false);
    private static readonly CallOptions OfClient = new()
    {
        IsUnavailable = end => end is Exception, ClassifyException = _ => Outcome.Failure
    };

    private readonly Task<bool> _hangs = new TaskCompletionSource<bool>().Task;
    private volatile Task<bool> _health = Passes;

    [Fact]
    public void Unanswered_checks_keep_a_circuit_open_for_the_base_timeout_and_again_after_a_failed_probe()
    {
        OpenByChecks("quick", _hangs);

        Assert.Equal([10, 20], AdmittedSeconds("quick", 25, () => Call("quick", Outcome.Failure)));
    }

    [Fact]
    public void A_hint_lets_calls_probe_and_no_unanswered_check_overrules_them()
    {
        OpenByChecks("b", _hangs);
        Circuits.Hint("b", PeerHint.MayBeBack);
        Pass(5);

        Assert.True(Circuits.TryAcquire("b", out var slow));
        Pass(5);
        Assert.Equal(CompletionReply.Recorded, Circuits.Complete(slow, Outcome.Success));
        Calls("b", Outcome.Success, 1);

        Virtual.Transitions.Expect("b", CircuitState.Open, CircuitState.HalfOpen, CircuitState.Closed);
    }

    [Fact]
    public void A_peer_that_says_no_stays_open_despite_time_and_hints()
    {
        OpenByChecks("quick", SaysNo);

        Assert.Empty(AdmittedSeconds("quick", 15, () =>
        {
            Circuits.Hint("quick", PeerHint.MayBeBack);
            return Call("quick", Outcome.Success);
        }));
        Virtual.Transitions.Expect("quick", CircuitState.Open);
    }

    [Fact]
    public void Rare_calls_close_a_half_open_circuit()
    {
        Trip("b");
        for (var i = 0; i < 2; i++)
        {
            Pass(45);
            Calls("b", Outcome.Success, 1);
        }

        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void Unacknowledged_messages_close_no_circuit_whose_checks_fail()
    {
        Circuits.AddPeer("quick", TestActor);
        OpenByChecks("quick", _hangs);
        for (var i = 0; i < 10; i++)
            Circuits.Send("quick", i);

        Pass(60);

        ExpectMsg(0);
        Assert.Equal(1, Circuits.GetStats("quick").Outage?.Number);
    }

    [Theory]
    [InlineData(4, CircuitState.Closed)]
    [InlineData(5, CircuitState.Open)]
    public void A_call_silences_unanswered_checks_with_one_warning_until_enough_have_passed_in_a_row(
        int passes, CircuitState state)
    {
        Watch("b");
        _health = Task.FromException<bool>(new IOException());
        Pass(2);
        Calls("b", Outcome.Success, 1);
        EventFilter.Warning(contains: "is ignored because a call has succeeded").ExpectOne(() => Pass(20));

        _health = Passes;
        Pass(passes);
        _health = _hangs;
        Pass(10);

        Assert.Equal(state, State("b"));
    }

    [Theory]
    [InlineData(false, CircuitState.Closed)]
    [InlineData(true, CircuitState.Open)]
    public void A_call_before_the_first_pass_silences_unanswered_checks_but_never_a_no(bool saysNo, CircuitState state)
    {
        Circuits.SetHealthCheck("b", _ => saysNo ? SaysNo : _hangs);
        Calls("b", Outcome.Success, 1);

        Pass(10);

        Assert.Equal(state, State("b"));
    }

    [Fact]
    public void A_call_from_before_the_hang_silences_no_check()
    {
        Watch("b");
        Assert.True(Circuits.TryAcquire("b", out var old));
        _health = _hangs;
        Pass(2);

        Circuits.Complete(old, Outcome.Success);
        Pass(10);

        Assert.Equal(CircuitState.Open, State("b"));
    }

    [Theory]
    [InlineData("b", new[] { 1, 3, 7, 15, 31, 61 })]
    [InlineData("patient", new[] { 30, 60 })]
    public void Early_probes_come_at_doubling_intervals_up_to_the_timeout(string peer, int[] seconds)
    {
        for (var i = 0; i < 5; i++)
            LoseCall(peer);

        Assert.Equal(seconds, AdmittedSeconds(peer, 62, () => LoseCall(peer)));
    }

    [Theory]
    [InlineData("b", false, true)]
    [InlineData("b", true, false)]
    [InlineData("fixed", false, false)]
    public void Only_an_adaptive_timeout_earns_an_early_probe(string peer, bool hasOwnTimeout, bool isAdmitted)
    {
        Calls(peer, Outcome.Success, 50);
        Pass(1);
        for (var i = 0; i < 5; i++)
            _ = Hang(peer, hasOwnTimeout ? new() { Timeout = Seconds(0.1) } : null);

        Pass(2);

        Assert.Equal((CircuitState.Open, isAdmitted), (State(peer), Call(peer, Outcome.Success)));
    }

    [Fact]
    public void An_error_response_ends_the_early_probes()
    {
        for (var i = 0; i < 5; i++)
            LoseCall("b");

        Assert.Equal([1, 31], AdmittedSeconds("b", 35, () => Call("b", Outcome.Failure)));
    }

    [Fact]
    [Trait("Rule", "reports")]
    public void Five_reported_failures_the_timeout_and_two_reported_successes_make_the_whole_cycle()
    {
        for (var i = 0; i < 5; i++)
            Circuits.RecordFailure("b");
        Pass(30);
        Circuits.RecordSuccess("b");
        Circuits.RecordSuccess("b");

        Virtual.Transitions.Expect("b", CircuitState.Open, CircuitState.HalfOpen, CircuitState.Closed);
    }

    [Theory]
    [InlineData("b", 0, "adaptive-timeout.base-timeout.")]
    [InlineData("b", 0.001, "adaptive-timeout.min-timeout.")]
    [InlineData("b", 0.5, "adaptive-timeout.multiplier and the recent latencies.")]
    [InlineData("fixed", 0, "creto.circuit-breaker.request-timeout.")]
    [InlineData("own", 0, "CallOptions.Timeout.")]
    public async Task A_timeout_names_the_setting_that_decided_it(string peer, double latency, string setting)
    {
        var all = Circuits.Settings.Default;
        Circuits.UpdateSettings(all with { AdaptiveTimeout = all.AdaptiveTimeout! with { ShortensCalls = true } });
        for (var i = 0; i < 50 && latency > 0; i++)
            Circuits.RecordSuccess(peer, Seconds(latency));
        Pass(1);

        var call = Hang(peer, peer == "own" ? new() { Timeout = Seconds(10) } : null);
        Pass(11);

        Assert.EndsWith(
            setting, (await Assert.ThrowsAsync<CircuitTimeoutException>(() => call)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Failed_early_probes_do_not_lengthen_the_open_period()
    {
        for (var i = 0; i < 5; i++)
            LoseCall("growing");
        Assert.Equal([1, 3, 7], AdmittedSeconds("growing", 14, () => LoseCall("growing")));

        Assert.Equal([1, 31], AdmittedSeconds("growing", 35, () => Call("growing", Outcome.Failure)));
    }

    [Fact]
    public void A_peer_that_a_working_check_watches_gets_no_early_probe()
    {
        Watch("b");
        _health = _hangs;
        for (var i = 0; i < 5; i++)
            LoseCall("b");

        Assert.Empty(AdmittedSeconds("b", 10, () => LoseCall("b")));
    }

    private bool LoseCall(PeerId peer) =>
        Circuits.ExecuteAsync(peer, _ => Task.FromException(new IOException()), options: OfClient).AsTask()
            .Exception!.InnerException is IOException;

    private List<int> AdmittedSeconds(string peer, int seconds, Func<bool> call)
    {
        Assert.Equal(CircuitState.Open, State(peer));
        var admitted = new List<int>();
        for (var second = 1; second <= seconds; second++)
        {
            Pass(1);
            if (call())
                admitted.Add(second);
        }
        return admitted;
    }

    private void Watch(PeerId peer)
    {
        Circuits.SetHealthCheck(peer, _ => _health);
        Pass(1.25);
    }

    private void OpenByChecks(PeerId peer, Task<bool> health)
    {
        Watch(peer);
        _health = health;
        Virtual.PassUntil(() => State(peer) == CircuitState.Open, Seconds(10));
    }
}
