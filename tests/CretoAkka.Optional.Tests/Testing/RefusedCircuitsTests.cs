using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Testing.Tests;

public sealed class RefusedCircuitsTests() : CircuitsTest("creto.circuit-breaker.mode = observe-only")
{
    [Fact]
    public void A_circuit_that_only_observes_cannot_be_brought_to_open_and_says_so()
    {
        var thrown = Assert.Throws<CircuitAssertionException>(() => Virtual.Bring(Node2, CircuitState.Open));
        Assert.StartsWith(
            "The circuit of node-2 is Closed in mode ObserveOnly, and cannot become Open", thrown.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_quarantined_circuit_cannot_be_brought_to_another_state()
    {
        Circuits.ReportEvidence(Node2, EvidenceKind.Equivocation);
        Assert.Throws<CircuitAssertionException>(() => Virtual.Bring(Node2, CircuitState.Closed));
    }

    [Fact]
    public void A_system_with_real_time_is_refused_with_the_reason()
    {
        using var real = ActorSystem.Create("real");
        var thrown = Assert.Throws<InvalidOperationException>(() => VirtualCircuits.Of(real));
        Assert.Equal(
            "The time of actor system 'real' is not virtual: create it with VirtualCircuits.Setup(), or call WithVirtualTime() on its builder.",
            thrown.Message);
        Assert.Throws<InvalidOperationException>(() => new VirtualTime().Follow(real));
    }
}
