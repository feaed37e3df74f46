using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public sealed class LatencyRankTests : CallingNode
{
    [Theory]
    [InlineData("off", null, "a")]
    [InlineData("on", "read", "a")]
    [InlineData("off", "read", "abc")]
    [InlineData("on", "read", "abc")]
    public void The_faster_peer_is_selected_first_with_a_fixed_timeout_or_a_kind(
        string adaptive, string? kind, string nodes)
    {
        Start($"creto.circuit-breaker.adaptive-timeout.enabled = {adaptive}", nodes);
        for (var i = 0; i < 30; i++)
        {
            Answer(1, seconds: 0.005, new() { Kind = kind }, "c");
            Answer(1, seconds: 0.5, new() { Kind = kind }, "b");
        }

        Assert.Equal(["c", "b"], A.Circuits.SelectAlternatives("failed", ["b", "c"]));
    }
}
