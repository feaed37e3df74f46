using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>The node a relays votes for b through c.</summary>
[Trait("Rule", "stand-ins")]
public sealed class RelayOutageTests : TwoNodes
{
    private int _votes;

    private VirtualNode C => Network.Nodes["c"];

    [Fact]
    public void Pauses_within_the_grace_period_lose_no_relayed_vote()
    {
        Start(nodes: "abc");
        for (var pause = 0; pause < 2; pause++)
        {
            B.IsPaused = true;
            Pass(15, Vote);
            B.IsPaused = false;
            Pass(30);
        }

        Assert.Equal(Enumerable.Range(0, _votes), Numbers.Order());
    }

    [Theory]
    [InlineData(100, 250)]
    [InlineData(900, 100)]
    public void After_the_grace_period_relayed_votes_are_bounded_and_give_way_to_own_messages(int own, int kept)
    {
        Start("creto.circuit-breaker.fallback.grace-period = 20s", nodes: "abc");
        B.IsPaused = true;
        Pass(4);
        for (var i = 0; i < own; i++)
            C.Circuits.Send("b", $"own {i}", Bulk);
        Pass(12, Vote);
        Pass(10);

        B.IsPaused = false;
        Pass(30);

        Assert.Equal(own, B.Received.Messages.OfType<string>().Count());
        Assert.Equal(Enumerable.Range(_votes - kept, kept), Numbers);
        Assert.Contains(
            C.Warnings,
            warning => warning.StartsWith($"{_votes - kept} messages for b were dropped", StringComparison.Ordinal));
    }

    [Fact]
    public void Within_the_grace_period_small_votes_fill_a_quarter_of_the_bytes_with_their_overhead()
    {
        Start("creto.circuit-breaker.fallback.max-queue-bytes = 512KiB", nodes: "abc");
        B.IsPaused = true;
        Pass(4);

        Pass(20, Vote);

        Assert.InRange(C.Circuits.GetMessages("b").Queued, 251, 1000);
        Assert.Contains(C.Warnings, warning => warning.Contains("too many messages wait", StringComparison.Ordinal));
    }

    private void Vote() => A.Circuits.Relay("b", _votes++);
}
