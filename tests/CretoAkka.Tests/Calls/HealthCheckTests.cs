using System.Collections.Concurrent;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

[Trait("Rule", "health-checks")]
public sealed class HealthCheckTests : CallingNodeTest
{
    private int _checks;
    private volatile Func<CancellationToken, Task<bool>> _answer = Answers;

    public HealthCheckTests()
        : base("creto.session { keep-alive = 250ms, probe-interval = 100ms, min-timeout = 200ms }")
    {
        Circuits.SetHealthCheck("b", token =>
        {
            Interlocked.Increment(ref _checks);
            return _answer(token);
        });
        Virtual.Settle();
    }

    [Fact]
    public void An_idle_peer_is_checked_once_in_each_interval() => Assert.Equal(8, ChecksDuring(() => Pass(2)));

    [Fact]
    public void A_peer_that_answers_calls_is_not_checked()
    {
        Pass(0.3);

        Assert.Equal(0, ChecksDuring(() => Heartbeats(2)));
    }

    [Fact]
    public void A_peer_that_hangs_is_cut_off_before_any_call_needs_it()
    {
        _answer = Hangs;
        Pass(5 * 0.25 + 0.2);

        Assert.Equal((CircuitState.Open, 5), (State("b"), Circuits.GetStats("b").Timeouts));
        Assert.False(Call("b", Outcome.Success));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_check_that_throws_or_returns_false_is_a_failure(bool throws)
    {
        _answer = _ => throws ? throw new IOException() : Task.FromResult(false);
        Pass(5 * 0.25);

        Assert.Equal(CircuitState.Open, State("b"));
    }

    [Fact]
    public void An_open_circuit_is_checked_in_each_probe_interval_and_these_failures_do_not_count()
    {
        OpenByChecks();
        Pass(0.25);
        var before = Circuits.GetStats("b");

        Assert.Equal(20, ChecksDuring(() => Pass(2)));

        var after = Circuits.GetStats("b");
        Assert.Equal((before.Failures, before.Stale), (after.Failures, after.Stale));
    }

    [Fact]
    public void The_first_check_after_the_peer_is_back_leads_to_a_closed_circuit_at_once()
    {
        OpenByChecks();

        _answer = Answers;
        Pass(0.25);
        Virtual.Settle();

        Virtual.Transitions.Expect("b", CircuitState.Open, CircuitState.HalfOpen, CircuitState.Closed);
    }

    [Fact]
    public void If_calls_opened_the_circuit_checks_end_the_open_period_but_only_calls_close_it()
    {
        Trip("b");
        Pass(5);
        Assert.Equal(CircuitState.HalfOpen, State("b"));
        Assert.Equal(10, ChecksDuring(() => Pass(1)));

        Calls("b", Outcome.Success, 2);

        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void If_no_call_comes_within_the_timeout_checks_close_the_circuit_that_calls_opened()
    {
        Trip("b");
        Pass(30);
        Assert.Equal(CircuitState.HalfOpen, State("b"));

        Pass(1);

        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void Failed_checks_with_answered_calls_between_them_are_not_consecutive()
    {
        _answer = _ => Task.FromResult(false);
        for (var round = 0; round < 4; round++)
        {
            Pass(0.75);
            Heartbeats(0.5);
        }

        Assert.Equal(0, Circuits.GetStats("b").Trips);
        Assert.True(Circuits.GetStats("b").Failures > 5);
    }

    [Fact]
    public void Fast_checks_do_not_shorten_the_timeout_of_calls()
    {
        Pass(10);

        Assert.Equal(Seconds(10), Circuits.GetTimeout("b"));
    }

    [Fact]
    public void A_check_that_outlasts_the_interval_is_not_joined_by_another()
    {
        OpenByChecks();
        Pass(0.25);
        _answer = Hangs;

        Assert.Equal(10, ChecksDuring(() => Pass(2)));
    }

    [Fact]
    public void With_a_seed_a_check_that_times_out_never_leaves_the_thread_of_the_test()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var circuits = network.Start("a").Circuits;
        var threads = new ConcurrentQueue<Thread>();
        var flow = new AsyncLocal<bool>(_ => threads.Enqueue(Thread.CurrentThread)); // Sees each continuation.
        circuits.AddPeer("b");
        circuits.Parts.HealthChecks.Set(circuits.Find("b")!, () =>
        {
            flow.Value = true;
            return new FunctionCheckRun(Hangs);
        });

        network.Pass(Seconds(60));

        Assert.NotEqual(0, circuits.GetStats("b").Timeouts);
        Assert.Equal([Thread.CurrentThread], threads.Distinct());
    }

    [Fact]
    public void Checks_end_when_the_peer_is_removed()
    {
        Circuits.RemovePeer("b");
        Circuits.AddPeer("b");

        Assert.Equal(0, ChecksDuring(() => Pass(2)));
    }

    [Fact]
    public void A_circuit_that_an_operator_holds_open_is_not_checked()
    {
        Circuits.ForceOpen("b");

        Assert.Equal(0, ChecksDuring(() => Pass(2)));
    }

    [Fact]
    public void Once_the_check_is_withdrawn_calls_probe_the_circuit_that_it_opened()
    {
        OpenByChecks();
        Circuits.SetHealthCheck("b", null);

        Assert.Equal(0, ChecksDuring(() => Pass(30)));
        Calls("b", Outcome.Success, 2);
        Assert.Equal(CircuitState.Closed, State("b"));
    }

    [Fact]
    public void A_peer_with_a_session_refuses_a_check_and_says_why()
    {
        Circuits.AddPeer("c", "akka.tcp://c@127.0.0.1:1/user/replica");

        var refusal = Assert.Throws<ArgumentException>(() => Circuits.SetHealthCheck("c", Answers));

        Assert.Contains("has a session", refusal.Message, StringComparison.Ordinal);
    }

    private static Task<bool> Answers(CancellationToken token) => Task.FromResult(true);

    private static Task<bool> Hangs(CancellationToken token) => new TaskCompletionSource<bool>().Task;

    private void OpenByChecks()
    {
        _answer = _ => Task.FromResult(false);
        Pass(5 * 0.25);
        Assert.Equal(CircuitState.Open, State("b"));
    }

    private void Heartbeats(double seconds)
    {
        for (var i = 0; i < seconds / 0.05; i++, Pass(0.05))
            Calls("b", Outcome.Success, 1);
    }

    private int ChecksDuring(Action act)
    {
        var before = Volatile.Read(ref _checks);
        act();
        return Volatile.Read(ref _checks) - before;
    }
}
