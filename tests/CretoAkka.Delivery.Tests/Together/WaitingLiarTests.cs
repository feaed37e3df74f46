using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>Member b is proven faulty while an operator holds the only slot of the budget for the dead c.</summary>
[Trait("Rule", "quarantine")]
public sealed class WaitingLiarTests : ThreeMembers
{
    private CircuitMode Mode => A.Circuits.GetStats("b").Mode;

    [Theory]
    [InlineData("")]
    [InlineData("creto.circuit-breaker.peers.b.mode = observe-only")]
    public void The_liar_is_quarantined_when_the_forced_circuit_becomes_one_that_can_give_way(string hocon)
    {
        ReportWithoutSlot($"{Members}\n{hocon}");

        Pass(9.9);
        Assert.NotEqual(CircuitMode.Quarantined, Mode);
        Pass(0.2);

        Assert.Equal(CircuitMode.Quarantined, Mode);
    }

    [Fact]
    public void The_liar_is_quarantined_when_a_new_epoch_tolerates_more_faults()
    {
        ReportWithoutSlot(Members);

        A.Circuits.SetMembership(1, ["a", "b", "c", "d", "e"]);
        Network.Settle();

        Assert.Equal(CircuitMode.Quarantined, Mode);
    }

    [Fact]
    public void The_liar_is_quarantined_when_the_settings_raise_the_budget()
    {
        ReportWithoutSlot($"{Members}\ncreto.quorum {{ members {{ d = 1, e = 1 }}, max-open = 1 }}");

        var settings = A.Circuits.Settings;
        A.Circuits.UpdateSettings(settings with { Quorum = settings.Quorum with { MaxOpen = 2 } });
        Network.Settle();

        Assert.Equal(CircuitMode.Quarantined, Mode);
    }

    private void ReportWithoutSlot(string hocon)
    {
        Start(hocon, "abc");
        A.Circuits.ForceOpen("c", Seconds(10));
        C.Kill();
        Assert.Equal(CommandReply.BudgetSpent, A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation));
        Network.Settle();
    }
}
