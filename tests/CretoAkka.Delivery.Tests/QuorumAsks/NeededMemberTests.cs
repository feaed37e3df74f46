using CretoAkka.Core.Circuits;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>The member c is dead, and b has stalled so often that its circuit serves a penalty.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class NeededMemberTests : QuorumGroup
{
    [Theory]
    [InlineData(false, true, CircuitState.Closed)]
    [InlineData(false, false, CircuitState.Open)]
    [InlineData(true, true, CircuitState.Closed)]
    [InlineData(true, false, CircuitState.Open)]
    public void The_penalty_is_waived_only_if_the_quorum_needs_the_member(
        bool isGroup, bool isNeeded, CircuitState expected)
    {
        StartGroup(isGroup ? "creto.quorum.members = null" : "");
        if (isGroup)
            A.Circuits.SetGroup("shard", ["a", "b", "d"]);
        Behaviours["a"] = Answer();
        Network.Nodes["c"].Kill();
        for (var stall = 0; stall < 24; stall++)
        {
            B.IsPaused = stall % 2 == 1;
            for (var i = 0; i < (B.IsPaused ? 20 : 10); i++, Pass(0.1))
                A.Circuits.Send("b", "work");
        }
        B.IsPaused = false;
        Pass(0.5);

        if (isNeeded)
            Network.Nodes["d"].Kill();
        Pass(1.5);

        Assert.Equal(expected, State);
    }
}
