using CretoAkka.Core.Circuits;
using CsCheck;
using Xunit.Abstractions;

namespace CretoAkka.Core.Tests.Circuits;

[Trait("Rule", "probes")]
[Trait("Rule", "permits")]
[Trait("Rule", "outcomes")]
[Trait("Rule", "open-period")]
[Trait("Rule", "trips")]
[Trait("Rule", "reports")]
[Trait("Rule", "modes")]
[Trait("Rule", "isolation-budget")]
public class CircuitSpecTests(ITestOutputHelper output)
{
    // The numbers of reachable states. More states suggest a leaky abstraction; fewer mean that some state has become
    // unreachable.
    private static readonly Dictionary<string, int> Sizes = new(StringComparer.Ordinal)
    {
        ["ones"] = 639,
        ["critical"] = 1_505,
        ["defaults"] = 1_996,
    };

    [Theory]
    [MemberData(nameof(SpecNumbers.All), MemberType = typeof(SpecNumbers))]
    public void The_specification_holds_in_every_state_that_can_be_reached(SpecNumbers numbers)
    {
        var report = CircuitSpec.Of(numbers).Exhaustive(output.WriteLine);

        Assert.True(report.Closed);
        Assert.Equal(Sizes[numbers.Name], report.States);
        Assert.Equal(0, report.DeadlockStates);
        Assert.Empty(report.NeverFired);
    }

    [Theory]
    [MemberData(nameof(SpecNumbers.All), MemberType = typeof(SpecNumbers))]
    public void Every_requirement_catches_the_fault_that_is_planted_for_it(SpecNumbers numbers)
    {
        var report = CircuitSpec.WithFaults(numbers).Faults(output.WriteLine);

        // With a threshold of 1, the first failure trips the circuit, so an early trip cannot be injected.
        var early = numbers.Policy.FailureThreshold > 1;
        Assert.All(
            CircuitSpec.CaughtBy.Where(fault => early || fault.Value != "trips/early"),
            fault => Assert.Equal(fault.Value, report.CaughtBy(fault.Key)));
        Assert.Equal(early ? [] : ["trips/early"], report.Unexercised);
    }

    [Theory]
    [MemberData(nameof(SpecNumbers.All), MemberType = typeof(SpecNumbers))]
    public void The_circuit_follows_the_specification_along_every_transition(SpecNumbers numbers)
    {
        var report = CircuitSpec.Of(numbers).ConformExhaustive(
            () => new CircuitUnderSpec(numbers),
            (circuit, step) => circuit.Follow(step),
            output.WriteLine,
            clone: circuit => circuit.Copy());

        Assert.True(report.Closed);
        Assert.Equal(report.Transitions, report.ConformedTransitions);
        Assert.Equal(Sizes[numbers.Name], report.ConformedStates);
    }

    [Fact]
    public void The_graph_of_states_is_drawn_from_the_specification() => Assert.Equal(
        """
        stateDiagram-v2
            [*] --> Closed
            Closed --> Open: ConsecutiveFailures, FailureRate
            HalfOpen --> Closed: ProbesSucceeded
            HalfOpen --> Open: HalfOpenExpired, ProbeFailed
            Open --> HalfOpen: OpenExpired, PeerAnswered

        """, CircuitGraph.Mermaid(SpecNumbers.Defaults, automaticOnly: true));

    [Theory]
    [InlineData("docs/semantics.md", true)]
    [InlineData("src/CretoAkka/README.md", false)]
    public void The_documents_show_the_graphs_of_the_specification(string page, bool automaticOnly)
    {
        var text = WorkingCopy.Read(page);

        Assert.Contains(
            "```mermaid\n" + CircuitGraph.Mermaid(SpecNumbers.Defaults, automaticOnly) + "```\n",
            text,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_graph_with_operators_has_every_mode_and_every_cause()
    {
        var graph = CircuitGraph.Mermaid(SpecNumbers.Defaults, automaticOnly: false);

        output.WriteLine(graph);
        var causes = graph.Split('\n').SelectMany(line => line.Split([": ", ", "], StringSplitOptions.None).Skip(1));
        Assert.Equal(
            [nameof(TransitionCause.None)], Enum.GetNames<TransitionCause>().Except(causes, StringComparer.Ordinal));
        Assert.Contains("    ForcedOpen --> HalfOpen: ForceExpired\n", graph, StringComparison.Ordinal);
        Assert.Contains("    Quarantined --> HalfOpen: QuarantineReleased\n", graph, StringComparison.Ordinal);
    }
}
