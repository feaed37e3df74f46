using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>
/// Which outcomes enter the three windows of a gate. Each window opens the circuit when two of two outcomes are bad.
/// </summary>
[Trait("Rule", "trips")]
public sealed class GateWindowTests
{
    private static readonly FailureRateRule TwoOfTwo = new(1, MinimumOutcomes: 2, Capacity: 2, Span: null);
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(100);

    private readonly GateWorld _world = new(
        TestSettings.Peer with { CallFailureRate = TwoOfTwo, SlowCalls = new(Slow, TwoOfTwo) },
        hasBudget: true,
        sessionRule: TwoOfTwo);

    public static TheoryData<string> Windows => ["calls", "slow calls", "session"];

    private CircuitGate Gate => _world["n1"];

    [Theory, MemberData(nameof(Windows))]
    public void A_restart_of_the_peer_keeps_the_window(string window) => Assert.True(OpensAcross(window, Gate.Renew));

    [Theory, MemberData(nameof(Windows))]
    public void A_change_of_another_setting_keeps_the_window(string window) =>
        Assert.True(OpensAcross(
            window, () => Gate.ApplySettings(Gate.Peer.Settings with { RequestTimeout = Slow * 20 })));

    [Theory, MemberData(nameof(Windows))]
    public void A_reset_empties_the_window(string window) => Assert.False(OpensAcross(window, () => Gate.Reset()));

    [Theory, MemberData(nameof(Windows))]
    public void A_reported_success_counts_for_calls_but_not_for_the_session(string window) =>
        Assert.Equal(window == "session", OpensAcross(window, () => Gate.Outcomes.ReportSuccess(Slow / 2)));

    [Fact]
    public void A_call_from_before_a_reset_enters_no_window_and_no_average()
    {
        var (failed, slow) = (_world.Admit("n1"), _world.Admit("n1"));
        Gate.Reset();

        Gate.Complete(failed, Outcome.Failure, default, default);
        Gate.Record(new(Outcome.Success) { Admission = slow, IsSlow = true });

        Assert.Equal(0, Gate.Average.Value);
        AddBadOutcome("calls");
        AddBadOutcome("slow calls");
        Assert.Equal(CircuitState.Closed, Gate.Circuit.State);
    }

    [Fact]
    public void A_trip_that_the_budget_refuses_is_not_announced_again_by_the_next_failure()
    {
        _world["n2"].Quarantine();

        _world.Fail("n1", times: 3);

        Assert.Single(_world.Notices(), notice => notice.StartsWith("n1: may not open", StringComparison.Ordinal));
    }

    [Fact]
    public void A_slow_call_is_a_success_if_the_rule_was_removed_while_it_ran()
    {
        var admission = _world.Admit("n1");
        Assert.True(Gate.IsTimed);
        Gate.ApplySettings(Gate.Peer.Settings with { SlowCalls = null });

        Gate.Record(new(Outcome.Success) { Admission = admission, IsSlow = true });

        Assert.Equal((1, 0, false), (Gate.Stats().Successes, Gate.Stats().Failures, Gate.IsTimed));
    }

    private bool OpensAcross(string window, Action between)
    {
        AddBadOutcome(window);
        between();
        AddBadOutcome(window);
        return Gate.Circuit.State == CircuitState.Open;
    }

    private void AddBadOutcome(string window) => _ = window switch
    {
        "calls" => Gate.Outcomes.ReportFailure(null),
        "slow calls" => Gate.Outcomes.ReportSuccess(Slow),
        _ => Gate.Outcomes.CompleteProbe(_world.Admit("n1"), Outcome.Failure, FailureCause.Loss),
    };
}
