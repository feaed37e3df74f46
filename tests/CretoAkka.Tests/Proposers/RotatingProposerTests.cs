using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using Xunit.Abstractions;

namespace CretoAkka.Tests.Proposers;

/// <summary>A protocol with a rotating proposer, which follows the advice as the recipe says.</summary>
[Trait("Rule", "advice")]
[Trait("Category", "CpuBound")]
[Trait("Category", "Long")]
public sealed class RotatingProposerTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_proposer_loses_a_turn_because_calls_to_it_fail(bool doTimeOut)
    {
        using var group = new ValidatorGroup(Skipping.Advice);

        var period = group.Run(8, () =>
        {
            foreach (var caller in ValidatorGroup.Names)
                FailCall(group, caller, "d", doTimeOut);
        });

        Assert.NotEmpty(group.Network.Nodes["a"].EventsOf<QuorumProtocol.PrimarySuspected>());
        Assert.Empty(period.Skips);
        AssertWinsEveryTurn("d", period);
    }

    [Fact]
    public void A_proposer_that_has_flapped_loses_no_turn_while_its_circuits_are_still_open()
    {
        using var group = new ValidatorGroup(Skipping.Advice);
        for (var pause = 0; pause < 6 || State() != CircuitState.Open; pause++) // A penalty may just have ended.
        {
            Assert.InRange(pause, 0, 8);
            group.Run(pause > 0 ? 1.5 : 0);
            group.Network.Nodes["d"].IsPaused = true;
            group.Run(2);
            group.Network.Nodes["d"].IsPaused = false;
            group.Run(0.5);
        }

        AssertWinsEveryTurn("d", group.Run(6));

        CircuitState State() => group.Network.Nodes["a"].Circuits.GetState("d");
    }

    [Fact]
    public void A_liar_and_a_cut_link_together_cost_a_proposer_no_turn()
    {
        using var group = new ValidatorGroup(Skipping.Advice, liar: ("a", "d"));
        group.Cut("b", "d");
        group.Run(3, Accuse);

        var period = group.Run(6, Accuse);

        AssertWinsEveryTurn("d", period);
        Assert.Empty(period.Skips);

        // The liar's circuit opens, so it reports its victim to the others.
        void Accuse() => FailCall(group, "a", "d", doesTimeOut: false);
    }

    [Fact]
    public void A_dead_proposer_is_skipped_and_loses_no_turn_after_its_return()
    {
        using var group = new ValidatorGroup(Skipping.Advice);
        group.Network.Nodes["d"].Kill();
        group.Run(2);
        var outage = group.Run(4);
        Assert.InRange(outage.Skips.Count(skip => skip.By == "a") - outage.TurnsOf("d").Had, -1, 1);

        group.Start("d");
        group.Run(1);

        AssertWinsEveryTurn("d", group.Run(6));
    }

    [Fact]
    public void While_one_member_is_dead_the_restart_of_another_stops_neither_the_blocks_nor_the_advice()
    {
        using var group = new ValidatorGroup(Skipping.Advice);
        group.Network.Nodes["d"].Kill();
        group.Run(3);
        group.Network.Nodes["a"].Kill();
        group.Run(2);

        group.Start("a");
        group.Run(3);

        Assert.InRange(group.Run(5).Blocks.Count, 17, 25);
    }

    [Fact]
    public void A_liar_and_two_cut_links_can_get_a_healthy_proposer_skipped()
    {
        using var group = new ValidatorGroup(Skipping.Advice, liar: ("a", "d"), detours: "off");
        group.Cut("b", "d");
        group.Cut("c", "d");

        var period = group.Run(10, () => FailCall(group, "a", "d", doesTimeOut: false));

        Assert.Equal(["b", "c"], period.Skips.Select(skip => skip.By).Distinct().Order(StringComparer.Ordinal));
        Assert.All(period.Skips, skip => Assert.Equal("d", skip.Round.Proposer));
    }

    [Fact]
    public void On_a_fast_chain_a_distant_member_keeps_all_its_turns()
    {
        using var group = new ValidatorGroup(Skipping.Advice | Skipping.OwnRule, isFast: true);
        foreach (var other in ValidatorGroup.Names)
            group.Network.Wire("d", other).Latency = group.Network.Wire(other, "d").Latency = Ms(150);
        group.Run(2);

        var period = group.Run(10);

        Assert.InRange(period.TurnsOf("d").Had, 10, 100);
        Assert.Equal(period.TurnsOf("d").Had, period.TurnsOf("d").Won);
        Assert.Empty(period.Skips);
    }

    [Fact]
    public void A_slow_member_keeps_every_tenth_turn_and_all_of_them_once_it_is_fast_again()
    {
        using var group = new ValidatorGroup(Skipping.OwnRule);
        Array.ForEach(ValidatorGroup.Names, to => group.Network.Wire("d", to).Latency = Ms(800));
        group.Run(3);

        var (had, won) = group.Run(25).TurnsOf("d");
        Assert.InRange(won, had / 10, (had / 10) + 1);

        Array.ForEach(ValidatorGroup.Names, to => group.Network.Wire("d", to).Latency = Ms(10));
        group.Run(2);
        AssertWinsEveryTurn("d", group.Run(6));
    }

    [Fact]
    public void A_quarantined_proposer_is_skipped_although_it_is_not_silent()
    {
        using var group = new ValidatorGroup(Skipping.Advice);
        foreach (var name in ValidatorGroup.Names[..3])
            group.Network.Nodes[name].Circuits.ReportEvidence("d", EvidenceKind.Equivocation);
        group.Run(3);

        Assert.InRange(group.Run(5).Blocks.Count, 17, 25);
        Assert.False(group.Network.Nodes["a"].Circuits.FindPeer("d")!.IsSilent);
    }

    /// <summary>Prints the table of the benchmarks' README.</summary>
    [Fact]
    public void Advice_gains_as_much_as_the_own_rule_for_a_dead_node_and_more_beside_a_cut_link()
    {
        var dead = Row("a node is dead", group => group.Network.Nodes["d"].Kill());
        var slow = Row("a node is slow", group =>
            Array.ForEach(ValidatorGroup.Names, to => group.Network.Wire("d", to).Latency = Ms(800)));
        var cut = Row("a node is dead, and a link is cut", group =>
        {
            group.Network.Nodes["d"].Kill();
            group.Cut("a", "b");
        });

        Assert.InRange(dead.Advice, Math.Max(1.5 * dead.Timer, 0.9 * dead.OwnRule), 5);
        Assert.InRange(slow.Advice, 0.95 * slow.Timer, 5);
        Assert.InRange(slow.Both, 0.95 * slow.OwnRule, 5);
        Assert.InRange(cut.Advice, Math.Max(2, 5 * cut.OwnRule), 5);
    }

    private static void AssertWinsEveryTurn(string member, ValidatorGroup.Period period)
    {
        var (had, won) = period.TurnsOf(member);
        Assert.InRange(had, 5, 10);
        Assert.Equal(had, won);
    }

    private static void FailCall(ValidatorGroup group, string caller, string peer, bool doesTimeOut)
    {
        if (caller == peer || group.Network.Now.Milliseconds % 100 != 0)
            return;
        var work = doesTimeOut ? new TaskCompletionSource<int>().Task : Task.FromException<int>(new IOException());
        _ = group.Network.Nodes[caller].Circuits
            .TryExecuteAsync(peer, _ => work, options: new CallOptions { Timeout = Ms(300) }).AsTask();
    }

    private (double Timer, double OwnRule, double Advice, double Both) Row(string name, Action<ValidatorGroup> fault)
    {
        var row = (Rate(Skipping.None), Rate(Skipping.OwnRule), Rate(Skipping.Advice),
            Rate(Skipping.Advice | Skipping.OwnRule));
        output.WriteLine($"| {name} | {row.Item1:0.0} | {row.Item2:0.0} | {row.Item3:0.0} | {row.Item4:0.0} |");
        return row;

        double Rate(Skipping skipping)
        {
            using var group = new ValidatorGroup(skipping);
            fault(group);
            return group.Run(30).Blocks.Count / 30.0;
        }
    }
}
