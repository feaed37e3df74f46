using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>The counters and notices of a gate, with one thread and a stopped clock.</summary>
public class GateNoticeTests
{
    private static readonly TimeSpan Timeout = TestSettings.RequestTimeout;

    [Fact]
    [Trait("Rule", "trips")]
    public void A_trip_and_a_recovery_are_notified_in_order()
    {
        var world = new GateWorld();
        world.Fail("n1", cause: FailureCause.Timeout);
        Assert.Equal(["n1: Closed to Open, ConsecutiveFailures, Timeout", "n1: deadline"], world.Notices());

        world.Time.Advance(TestSettings.OpenTimeout);
        world.Call("n1", Outcome.Success);
        Assert.Equal(["n1: Open to HalfOpen, OpenExpired, Timeout", "n1: deadline"], world.Notices());

        world.Call("n1", Outcome.Success);
        Assert.Equal(["n1: HalfOpen to Closed, ProbesSucceeded, Timeout"], world.Notices());
    }

    [Fact]
    [Trait("Rule", "outcomes")]
    public void Each_outcome_is_counted_once_under_its_own_kind()
    {
        var world = new GateWorld();
        world.Call("n1", Outcome.Success);
        world.Call("n1", Outcome.Neutral);
        world.Call("n1", Outcome.Neutral);
        world.Fail("n1", 1, FailureCause.Timeout);
        world.Fail("n1", 2);
        Assert.Null(world.Call("n1", Outcome.Success));
        world["n1"].Outcomes.ReportSuccess();

        var stats = world["n1"].Stats();
        Assert.Equal((2L, 3L, 1L, 2L), (stats.Successes, stats.Failures, stats.Timeouts, stats.Neutral));
        Assert.Equal((0L, 1L, 1L), (stats.Stale, stats.Rejected, stats.Trips));
    }

    [Fact]
    [Trait("Rule", "permits")]
    public void Any_outcome_after_the_trip_is_stale()
    {
        var world = new GateWorld();
        var gate = world["n1"];
        Assert.True(gate.TryAdmit(gate.Now, Timeout, out var admission));
        world.Fail("n1");

        foreach (var outcome in Enum.GetValues<Outcome>())
            Assert.Equal(CompletionReply.Stale, gate.Complete(admission, outcome, default, default));
        Assert.Equal((0L, 3L, 3L), (gate.Stats().Successes, gate.Stats().Failures, gate.Stats().Stale));
    }

    [Fact]
    [Trait("Rule", "refusals")]
    public void A_refusal_says_why_and_for_how_long()
    {
        var world = new GateWorld();
        var gate = world["n1"];
        world.Fail("n1");
        world.Time.Advance(Timeout);
        var open = gate.Rejection(gate.Admit(gate.Now, Timeout, out _)!, gate.Now);
        Assert.Equal(
            (CircuitState.Open, CircuitMode.Automatic, TransitionCause.ConsecutiveFailures, 4 * Timeout),
            (open.State, open.Mode, open.Cause, open.RetryAfter));

        world.Time.Advance(4 * Timeout);
        Assert.True(gate.TryAdmit(gate.Now, Timeout, out _));
        Assert.True(gate.TryAdmit(gate.Now, 2 * Timeout, out _));
        var halfOpen = gate.Rejection(gate.Admit(gate.Now, Timeout, out _)!, gate.Now);
        Assert.Equal((CircuitState.HalfOpen, Timeout), (halfOpen.State, halfOpen.RetryAfter));
        Assert.Equal(TimeSpan.Zero, gate.Rejection(gate.Circuit, gate.Now + (3 * Timeout)).RetryAfter);
        Assert.Equal(2, gate.Stats().Rejected);
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void In_ObserveOnly_the_trip_is_notified_once_and_the_circuit_stays_closed()
    {
        var settings = TestSettings.Peer;
        var world = new GateWorld(settings with { Circuit = settings.Circuit with { Mode = CircuitMode.ObserveOnly } });
        world.Fail("n1", 5);

        Assert.Equal(["n1: would have opened, ConsecutiveFailures"], world.Notices());
        Assert.Equal((CircuitState.Closed, 5L), (world["n1"].Circuit.State, world["n1"].Stats().Failures));
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void In_Off_nothing_is_counted()
    {
        var settings = TestSettings.Peer;
        var world = new GateWorld(settings with { Circuit = settings.Circuit with { Mode = CircuitMode.Off } });
        world.Fail("n1", 5);
        world.Call("n1", Outcome.Success);
        world.Call("n1", Outcome.Neutral);

        var stats = world["n1"].Stats();
        Assert.Equal((0L, 0L, 0L), (stats.Successes, stats.Failures, stats.Neutral));
        Assert.Equal(0, world["n1"].Average.Value);
        Assert.Empty(world.Notices());
    }

    [Fact]
    [Trait("Rule", "settings")]
    public void New_settings_are_notified_and_apply_at_once()
    {
        var world = new GateWorld();
        var gate = world["n1"];
        Assert.False(gate.ApplySettings(TestSettings.Peer with { }));
        Assert.Empty(world.Notices());

        world.Fail("n1", 2);
        Assert.True(gate.ApplySettings(
            TestSettings.Peer with { Circuit = TestSettings.Peer.Circuit with { FailureThreshold = 4 } }));
        world.Fail("n1", 1);
        Assert.Equal(CircuitState.Closed, gate.Circuit.State);
        world.Fail("n1", 1);
        Assert.Equal(CircuitState.Open, gate.Circuit.State);

        gate.ApplySettings(
            TestSettings.Peer with { Circuit = TestSettings.Peer.Circuit with { Mode = CircuitMode.Off } });
        Assert.Equal(
            [
                "n1: other settings", "n1: Closed to Open, ConsecutiveFailures, Exception", "n1: deadline",
                "n1: Open to Closed, ModeChanged, Exception", "n1: deadline", "n1: other settings",
            ],
            world.Notices());
    }

    [Fact]
    [Trait("Rule", "trips")]
    public void A_rule_that_changes_begins_with_an_empty_window_and_one_that_stays_keeps_it()
    {
        var rule = new FailureRateRule(0.5, 7, 20, null);
        var settings = TestSettings.Peer with { CallFailureRate = rule };
        var world = new GateWorld(settings);
        foreach (var name in new[] { "n1", "n2" })
        {
            for (var i = 0; i < 3; i++)
            {
                world.Fail(name, 1);
                world.Call(name, Outcome.Success);
            }
        }
        world["n1"].ApplySettings(settings with { CallFailureRate = rule with { Capacity = 30 } });
        world["n2"].ApplySettings(settings with { RequestTimeout = 2 * Timeout });
        world.Fail("n1", 1);
        world.Fail("n2", 1);

        Assert.Equal(
            (CircuitState.Closed, CircuitState.Open), (world["n1"].Circuit.State, world["n2"].Circuit.State));
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public void Pings_and_markers_open_the_circuit_by_their_own_rules_and_do_not_count_as_rejections()
    {
        var world = new GateWorld(sessionRule: new FailureRateRule(0.5, 4, 20, null));
        var gate = world["n1"];
        Outcome[] outcomes = [Outcome.Failure, Outcome.Success, Outcome.Neutral, Outcome.Failure, Outcome.Success];
        foreach (var outcome in outcomes)
            Assert.Equal(CompletionReply.Recorded, Probe(gate, outcome));
        Assert.Equal((CircuitState.Closed, 0.2624), (gate.Circuit.State, Math.Round(gate.Average.Value, 10)));
        Probe(gate, Outcome.Failure);
        Assert.Equal((CircuitState.Open, TransitionCause.FailureRate), (gate.Circuit.State, gate.Circuit.Cause));

        Assert.False(gate.TryAdmitProbe(gate.Now, Timeout, out _));
        Assert.Equal(0, gate.Stats().Rejected);
        world.Time.Advance(TestSettings.OpenTimeout);
        Probe(gate, Outcome.Success);
        Probe(gate, Outcome.Success);
        Assert.Equal(CircuitState.Closed, gate.Circuit.State);
    }

    [Fact]
    [Trait("Rule", "rate-limit")]
    public void Bulk_messages_are_counted_apart_and_open_nothing()
    {
        var gate = new GateWorld()["n1"];
        for (var i = 0; i < 5; i++)
            gate.Outcomes.CountBulk(arrived: false);
        Assert.Equal((CircuitState.Closed, 5), (gate.Circuit.State, gate.Circuit.FailureRuns.Bulk));
        gate.Outcomes.CountBulk(arrived: true);
        Assert.Equal(0, gate.Circuit.FailureRuns.Bulk);
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void A_peer_without_a_budget_slot_stays_closed_and_suspected_until_it_recovers()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        world.Notices();
        world.Fail("n2");
        Assert.Equal(["n2: may not open, ConsecutiveFailures, BudgetSpent"], world.Notices());
        Assert.Equal((CircuitState.Closed, true), (world["n2"].Circuit.State, world["n2"].Circuit.IsSuspected));

        for (var i = 0; i < 3; i++)
            world.Call("n2", Outcome.Success);
        Assert.True(world["n2"].Stats().IsSuspected);
        world.Call("n2", Outcome.Success);
        Assert.False(world["n2"].Stats().IsSuspected);
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void A_budget_slot_is_held_from_opening_until_closing()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        Assert.Equal(IsolationRank.Open, Assert.Single(world.Budget!.Now.Holders).Rank);
        world.Time.Advance(TestSettings.OpenTimeout);
        world.Call("n1", Outcome.Success);
        Assert.Equal(IsolationRank.HalfOpen, Assert.Single(world.Budget.Now.Holders).Rank);
        Assert.Equal(0, world.Freed);
        world.Call("n1", Outcome.Success);
        Assert.Empty(world.Budget.Now.Holders);
        Assert.Equal(1, world.Freed);

        world["n2"].ForceOpen(null, isOverride: false);
        Assert.Equal(IsolationRank.ForcedOpen, Assert.Single(world.Budget.Now.Holders).Rank);
        Assert.Equal(CircuitReply.Declined, world["n3"].ForceOpen(null, isOverride: false));
        Assert.Equal(CircuitReply.Recorded, world["n3"].ForceOpen(null, isOverride: true));
        Assert.Equal(2, world.Budget.Now.Used);
        world["n3"].Reset();
        Assert.Equal(1, world.Budget.Now.Used);
        Assert.Equal(1, world.Budget.Refusals);
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void A_worse_peer_evicts_a_peer_that_has_held_its_slot_for_long()
    {
        var world = new GateWorld(hasBudget: true);
        world.Call("n1", Outcome.Success);
        world.Fail("n1");
        world.Time.Advance(TestSettings.OpenTimeout);
        world["n1"].Stats();
        world.Time.Advance(TestSettings.OpenTimeout);
        world.Notices();
        world.Fail("n2");

        Assert.Equal(
            [
                "n1: HalfOpen to Closed, Evicted, Exception",
                "n2: Closed to Open, ConsecutiveFailures, Exception", "n2: deadline",
            ],
            world.Notices());
        Assert.True(world["n1"].Circuit.IsSuspected);
        Assert.Equal(1, world.Budget!.Evictions);
    }

    [Fact]
    [Trait("Rule", "quarantine")]
    public void Evidence_cuts_off_and_stands_until_an_operator_forgives_it()
    {
        var world = new GateWorld(hasBudget: true);
        Assert.NotNull(world.Budget!.RecordEvidence("n1"));
        Assert.Null(world.Budget.RecordEvidence("n1"));
        world["n1"].Quarantine();
        world["n1"].Quarantine();
        Assert.Equal(["n1: Closed to Open, Evidence, Unspecified"], world.Notices());
        Assert.Equal(IsolationRank.Quarantined, Assert.Single(world.Budget.Now.Holders).Rank);

        world.Budget.RecordEvidence("n2");
        Assert.Equal(CircuitReply.Declined, world["n2"].Quarantine());
        Assert.Equal(["n2: may not open, None, BudgetSpent"], world.Notices());
        for (var i = 0; i < 20; i++)
            world.Call("n2", Outcome.Success);
        Assert.True(world["n2"].Stats().IsSuspected);

        world["n2"].Reset();
        Assert.Equal(["n2: evidence stands", "n2: trips forgotten"], world.Notices());
        world["n2"].ReleaseQuarantine();
        world["n1"].ReleaseQuarantine();
        Assert.Empty(world.Budget.Charges.Peers);
        Assert.True(world["n1"].Circuit is { State: CircuitState.HalfOpen, Mode: CircuitMode.Automatic });
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void A_removed_peer_frees_its_slot_sends_no_more_notices_and_returns_in_the_same_state()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        var record = world["n1"].Retire();
        Assert.Empty(world.Budget!.Now.Holders);
        world.Notices();
        world["n1"].Reset();
        world["n1"].ForceOpen(null, isOverride: false);
        Assert.Empty(world.Notices());
        Assert.Empty(world.Budget.Now.Holders);

        world["n2"].Recall(record);
        Assert.Equal((CircuitState.Open, record.Average), (world["n2"].Circuit.State, world["n2"].Average));
        Assert.Equal("n2", Assert.Single(world.Budget.Now.Holders).Peer);
        world["n3"].Recall(record);
        Assert.Equal((CircuitState.Closed, true), (world["n3"].Circuit.State, world["n3"].Circuit.IsSuspected));
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void Reset_forgets_the_outcome_average_unless_it_is_refused()
    {
        var world = new GateWorld();
        world.Fail("n1", 2);
        Assert.Equal(0.36, Math.Round(world["n1"].Average.Value, 10));
        world["n1"].Reset();
        Assert.Equal(default, world["n1"].Average);

        world.Fail("n1", 1);
        world["n1"].Quarantine();
        Assert.Equal(CircuitReply.Refused, world["n1"].Reset());
        Assert.Equal(0.2, Math.Round(world["n1"].Average.Value, 10));
    }

    [Fact]
    [Trait("Rule", "names")]
    public void The_metrics_snapshot_holds_transitions_evidence_refusals_and_fallbacks()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        world.Time.Advance(TestSettings.OpenTimeout);
        world.Fail("n1", 1);
        world.Fail("n2");
        world["n1"].Increment(EvidenceKind.Equivocation);
        world["n1"].Peer.Counters.Increment(FallbackKind.Forwarded);
        world["n1"].Peer.Counters.Increment(FallbackKind.Forwarded);

        var (facts, refused) = (world["n1"].MetricsSnapshot(), world["n2"].MetricsSnapshot());
        Assert.Equal(
            (1L, 1L, 1L, 0L),
            (facts.Transitions[TransitionKind.ClosedToOpen], facts.Transitions[TransitionKind.OpenToHalfOpen],
                facts.Transitions[TransitionKind.HalfOpenToOpen], facts.Transitions[TransitionKind.OpenToClosed]));
        Assert.Equal((1L, 2L), (facts.Evidence[EvidenceKind.Equivocation], facts.Fallbacks[FallbackKind.Forwarded]));
        Assert.Equal(1, refused.Refusals[IsolationRefusal.BudgetSpent]);
    }

    [Fact]
    [Trait("Rule", "permits")]
    public void A_renewal_makes_permits_stale_and_keeps_what_was_counted()
    {
        var world = new GateWorld();
        var gate = world["n1"];
        world.Call("n1", Outcome.Success);
        world.Fail("n1", 2);
        Assert.True(gate.TryAdmit(gate.Now, Timeout, out var admission));
        gate.Renew();

        Assert.Equal(CompletionReply.Stale, gate.Complete(admission, Outcome.Success, default, default));
        Assert.Equal(CompletionReply.Stale, gate.Complete(admission, Outcome.Failure, default, default));
        Assert.Equal((1L, 2L, 2), (gate.Stats().Successes, gate.Stats().Failures, gate.Stats().ConsecutiveFailures));
        world.Fail("n1", 1);
        Assert.Equal(CircuitState.Open, gate.Circuit.State);
    }

    [Fact]
    [Trait("Rule", "reports")]
    public void A_reported_success_counts_for_a_half_open_circuit_only_where_its_work_began_with_it()
    {
        var world = new GateWorld();
        var gate = world["n1"];
        world.Fail("n1");
        world.Time.Advance(TestSettings.OpenTimeout + (Timeout / 2));

        Assert.Equal(CompletionReply.Stale, gate.Outcomes.ReportSuccess(Timeout));
        Assert.Equal(CompletionReply.Recorded, gate.Outcomes.ReportSuccess(Timeout / 2));
        Assert.Equal(1, gate.Stats().ProbesSucceeded);
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void Reported_successes_improve_the_outcome_average()
    {
        var world = new GateWorld();
        world.Fail("n1", 1);
        world["n1"].Outcomes.ReportSuccess();

        Assert.Equal(0.16, Math.Round(world["n1"].Average.Value, 10));
        world.Call("n1", Outcome.Success);
        Assert.Equal(0.128, Math.Round(world["n1"].Average.Value, 10));
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void The_time_of_an_automatic_trip_is_recorded_but_not_that_of_a_forced_opening()
    {
        var world = new GateWorld();
        world.Time.Advance(Timeout);
        world["n1"].ForceOpen(null, isOverride: false);
        Assert.Null(world["n1"].Peer.Liveness.TrippedAt);
        Assert.Equal(1, world["n1"].Stats().Trips);

        world.Fail("n2");
        Assert.Equal(world["n2"].Now, world["n2"].Peer.Liveness.TrippedAt);
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void The_gate_of_a_removed_peer_cannot_free_the_slot_of_the_peer_that_was_added_again()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        var again = new CircuitGate("n1", TestSettings.Peer, new(world.Time), notify: null, budget: world.Budget);
        again.Recall(world["n1"].Retire());

        world["n1"].Reset();

        Assert.Equal("n1", Assert.Single(world.Budget!.Now.Holders).Peer);
    }

    private static CompletionReply Probe(CircuitGate gate, Outcome outcome)
    {
        Assert.True(gate.TryAdmitProbe(gate.Now, Timeout, out var admission));
        return gate.Outcomes.CompleteProbe(admission, outcome, FailureCause.Unacknowledged);
    }
}
