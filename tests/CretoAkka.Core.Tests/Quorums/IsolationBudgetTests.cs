using CretoAkka.Core.Quorums;
using static CretoAkka.Core.Quorums.IsolationRank;

namespace CretoAkka.Core.Tests.Quorums;

[Trait("Rule", "isolation-budget")]
public class IsolationBudgetTests
{
    [Fact]
    public void At_most_f_members_are_isolated()
    {
        var budget = BudgetOf.Size(7).Take("n1").Take("n2");

        Assert.Equal(2, budget.Used);
        Assert.Equal(IsolationRefusal.BudgetSpent, budget.Ask("n3").Refusal);
        Assert.False(budget.TryTake(new IsolationRequest("n3", Open), default, out _));
    }

    [Fact]
    public void A_half_open_circuit_counts_against_the_budget_until_it_closes()
    {
        var budget = BudgetOf.Size(4).Take("n1").Rerank("n1", HalfOpen, default);

        Assert.False(budget.Ask("n2").IsGranted);
        Assert.True(budget.GiveBack("n1").Ask("n2").IsGranted);
    }

    [Fact]
    public void A_second_request_for_an_isolated_peer_costs_nothing()
    {
        var budget = BudgetOf.Size(4).Take("n1").Rerank("n1", HalfOpen, default);

        Assert.True(budget.Ask("n1").IsGranted);
        Assert.Equal(1, budget.Take("n1").Used);
    }

    [Fact]
    public void Non_members_weigh_nothing_and_without_a_membership_there_is_no_limit()
    {
        var spent = BudgetOf.Size(4).Take("n1");
        var unbounded = new IsolationBudget(new IsolationPolicy(null, BudgetOf.Hold));

        Assert.True(spent.Ask("stranger").IsGranted);
        Assert.Null(unbounded.Limit);
        Assert.True(unbounded.Take("a").Take("b").Ask("c").IsGranted);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(99, 2)]
    public void MaxOpen_sets_the_limit_but_always_leaves_a_quorum(long maxOpen, int limit) =>
        Assert.Equal(limit, BudgetOf.Size(7, maxOpen).Limit);

    [Fact]
    public void A_peer_that_is_worse_by_the_margin_evicts_another_after_the_hold_time()
    {
        var budget = BudgetOf.Size(4).Take("n1", badness: 0.6);

        Assert.False(budget.Ask("n2", badness: 0.79, at: 30).IsGranted);
        Assert.False(budget.Ask("n2", badness: 0.81, at: 29.9).IsGranted);
        Assert.Equal(["n1"], budget.Ask("n2", badness: 0.81, at: 30).Evicted());
    }

    [Fact]
    public void Half_open_circuits_are_evicted_first_and_then_the_peers_with_the_best_outcomes()
    {
        var budget = BudgetOf.Size(10)
            .Take("n1", badness: 0.3).Take("n2", badness: 0.2).Take("n3", badness: 0.5).Rerank("n3", HalfOpen, default);

        Assert.Equal(["n3"], budget.Ask("n4", badness: 0.9, at: 30).Evicted());
    }

    [Fact]
    public void Evidence_and_operators_need_no_margin_and_are_never_evicted()
    {
        var held = BudgetOf.Size(4).Take("n1");
        var quarantined = BudgetOf.Size(4).Take("n1", Quarantined);
        var forced = BudgetOf.Size(4).Take("n1", ForcedOpen);

        Assert.Equal(["n1"], held.Ask("n2", Quarantined, badness: 0).Evicted());
        Assert.Equal(["n1"], held.Ask("n2", ForcedOpen, badness: 0).Evicted());
        Assert.False(quarantined.Ask("n2", Quarantined, at: 99).IsGranted);
        Assert.False(forced.Ask("n2", Quarantined, at: 99).IsGranted);
    }

    [Fact]
    public void An_operators_override_exceeds_the_budget()
    {
        var budget = BudgetOf.Size(4).Take("n1", ForcedOpen).Take("n2", ForcedOpen, isOverride: true);

        Assert.Equal(1, budget.Excess);
        Assert.False(budget.Ask("n3").IsGranted);
        Assert.True(budget.TryGet("n2", out var holder) && holder.IsOverride);
    }

    [Fact]
    public void A_peer_that_stays_half_open_does_not_hold_the_last_slot_for_ever()
    {
        var budget = BudgetOf.Size(4).Take("n1").Rerank("n1", HalfOpen, TimeSpan.FromSeconds(30));

        Assert.False(budget.Ask("n2", badness: 0.5, at: 59).IsGranted);
        Assert.Equal(["n1"], budget.Ask("n2", badness: 0.5, at: 60).Evicted());
    }

    [Fact]
    public void A_heavy_peer_evicts_no_more_circuits_than_needed()
    {
        var members = BudgetOf.Weighing(1, FaultModel.Crash, 10, 1, 3, 3, 5);
        var budget = new IsolationBudget(new IsolationPolicy(null, BudgetOf.Hold), members)
            .Take("n1", badness: 0.1).Take("n2", badness: 0.2).Take("n3", badness: 0.3);

        Assert.Equal(10, budget.Limit);
        Assert.Equal(["n2"], budget.Ask("n4", badness: 1, at: 30).Evicted());
    }

    [Fact]
    public void A_shrinking_membership_evicts_at_once_except_forced_circuits()
    {
        var budget = BudgetOf.Size(7).Take("n1", ForcedOpen).Take("n2");

        var next = budget.Under(BudgetOf.Members(4, epoch: 2), out var evictions);

        Assert.Equal(["n2"], evictions.Select(h => h.Peer));
        Assert.Equal(0, next.GiveBack("n2").Excess);
        var forced = budget.GiveBack("n2").Take("n2", ForcedOpen).Under(BudgetOf.Members(4, epoch: 2), out evictions);
        Assert.Empty(evictions);
        Assert.Equal(1, forced.Excess);
    }

    [Fact]
    public void The_epoch_cannot_decrease()
    {
        var budget = BudgetOf.Size(7);

        Assert.Throws<ArgumentException>(() => budget.Under(BudgetOf.Members(4, epoch: 1), out _));
    }

    [Fact]
    public void No_circuit_opens_automatically_while_this_node_seems_to_be_cut_off()
    {
        var budget = BudgetOf.Size(4).Suspecting(true);

        Assert.Equal(IsolationRefusal.LocalIsolation, budget.Ask("n1").Refusal);
        Assert.False(budget.TryTake(new IsolationRequest("n1", Open), default, out _));
        Assert.True(budget.Ask("n1", ForcedOpen).IsGranted);
        Assert.True(budget.Suspecting(false).Ask("n1").IsGranted);
    }

    [Fact]
    public void An_operation_that_changes_nothing_returns_the_same_budget()
    {
        var budget = BudgetOf.Size(4).Take("n1");

        Assert.Same(budget, budget.Rerank("n1", Open, default));
        Assert.Same(budget, budget.Rerank("n2", HalfOpen, default));
        Assert.Same(budget, budget.GiveBack("n2"));
        Assert.Same(budget, budget.Suspecting(false));
        Assert.Same(budget, budget.Under(new IsolationPolicy(null, BudgetOf.Hold)));
    }

    [Fact]
    public void A_new_policy_applies_to_peers_that_are_already_isolated()
    {
        var budget = BudgetOf.Size(7).Take("n1").Take("n2").Under(new IsolationPolicy(1, BudgetOf.Hold));

        Assert.Equal((1, 2, 1), (budget.Limit, budget.Used, budget.Excess));
    }

    [Fact]
    public void An_operators_override_stays_when_the_circuit_is_forced_again()
    {
        var budget = BudgetOf.Size(4).Take("n1", ForcedOpen, isOverride: true).Take("n1", ForcedOpen);

        Assert.True(budget.TryGet("n1", out var holder) && holder.IsOverride);
    }

    [Fact]
    public void A_membership_that_shrinks_evicts_no_more_than_it_must()
    {
        var budget = BudgetOf.Size(10).Take("n1", badness: 0.3).Take("n2", badness: 0.1).Take("n3", badness: 0.2);

        budget.Under(BudgetOf.Members(7, epoch: 2), out var evictions);
        Assert.Equal(["n2"], evictions.Select(h => h.Peer));

        budget.Under(BudgetOf.Members(10, epoch: 2), out evictions);
        Assert.Empty(evictions);
    }

    [Fact]
    public void Among_equal_peers_the_first_isolated_is_evicted_and_then_the_first_by_name()
    {
        var budget = BudgetOf.Size(7).Take("n2", badness: 0.5, at: 1).Take("n1", badness: 0.5, at: 2);
        Assert.Equal(["n2"], budget.Ask("n3", badness: 1, at: 40).Evicted());

        budget = BudgetOf.Size(7).Take("n2", badness: 0.5).Take("n1", badness: 0.5);
        Assert.Equal(["n1"], budget.Ask("n3", badness: 1, at: 40).Evicted());
    }

    [Fact]
    public void A_peer_that_is_worse_by_exactly_the_margin_can_evict_another() =>
        Assert.True(BudgetOf.Size(4).Take("n1", badness: 0.5).Under(new IsolationPolicy(null, BudgetOf.Hold, 0.25))
            .Ask("n2", badness: 0.75, at: 30).IsGranted);

    [Fact]
    public void A_candidate_is_spared_from_eviction_only_if_enough_room_remains()
    {
        var members = BudgetOf.Weighing(1, FaultModel.Crash, 5, 2, 2, 5, 7);
        var budget = new IsolationBudget(new IsolationPolicy(null, BudgetOf.Hold), members)
            .Take("n1", badness: 0.1).Take("n2", badness: 0.2).Take("n3", badness: 0.3);

        Assert.Equal(10, budget.Limit);
        Assert.Equal(["n1", "n3"], budget.Ask("n4", badness: 1, at: 30).Evicted());
    }
}
