using Xunit.Abstractions;
using static System.FormattableString;

namespace CretoAkka.Delivery.Tests.Floods;

[Trait("Rule", "mailboxes")]
[Trait("Category", "CpuBound")]
public sealed class FloodedGroupTests(ITestOutputHelper output)
{
    private const string Default = "akka.actor.default-mailbox";
    private const string Fair = "akka.actor.mailbox.creto-fair";

    /// <summary>Prints the table of the benchmarks' README.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void With_the_fair_mailbox_a_group_goes_on_through_a_flood_and_a_return()
    {
        var plain = Row("plain", usesCircuits: false, Default);
        var ownMailbox = Row("plain, own mailbox", usesCircuits: false, FloodedGroup.InTurns);
        var circuits = Row("circuits", usesCircuits: true, Default);
        var fair = Row("circuits, fair mailbox", usesCircuits: true, Fair);

        Assert.All([plain, circuits], row => Assert.InRange(row.Flooded, 0, row.Calm / 20));
        Assert.InRange(fair.Flooded, 0.6 * ownMailbox.Flooded, fair.Calm);
        Assert.InRange(fair.Calm, 0.95 * circuits.Calm, 1.05 * circuits.Calm);
        Assert.InRange(circuits.Pause, 5, 20);
        Assert.InRange(fair.Pause, 0, 1);
    }

    private (double Calm, double Flooded, double Pause) Row(string name, bool usesCircuits, string mailbox)
    {
        using FloodedGroup flood = new(usesCircuits, mailbox), outage = new(usesCircuits, mailbox);
        var (calm, flooded) = (flood.Run(5, transactionsPerSecond: 0).Rounds, flood.Run(10, 3000).Rounds);
        outage.CutOffD(isCut: true);
        outage.Run(30, transactionsPerSecond: 300);
        outage.CutOffD(isCut: false);
        var pause = outage.Run(20, transactionsPerSecond: 300).Pause;
        output.WriteLine(Invariant($"{name}: {calm:0.#} rounds a second, {flooded:0.#} in a flood; {pause:0.00} s"));
        return (calm, flooded, pause);
    }
}
