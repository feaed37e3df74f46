using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

/// <summary>The test kit's limits of 1 MB a second. Each transfer has 2 MB.</summary>
public sealed class BandwidthTests : TwoNodes
{
    private const long Rate = 1_000_000;

    [Theory]
    [InlineData("wire", "ab", 2)]
    [InlineData("wire", "ab ba ac", 2)]
    [InlineData("from", "ab ac", 4)]
    [InlineData("from", "ba ca", 0)]
    [InlineData("to", "ab cb", 4)]
    [InlineData("wire from to", "ab", 2)]
    public void Transfers_take_as_long_as_their_narrowest_limit_needs(string limits, string transfers, int seconds)
    {
        Start(nodes: "abc");
        Network.Wire("a", "b").BytesPerSecond = RateIf("wire");
        (Network.WiresFrom("a").BytesPerSecond, Network.WiresTo("b").BytesPerSecond) = (RateIf("from"), RateIf("to"));
        var (start, pairs) = (Network.Now, transfers.Split(' '));

        Array.ForEach(pairs, Transfer);
        Network.PassUntil(
            () => Network.Nodes.Values.Sum(node => node.Received.Messages.Count) == 40 * pairs.Length, Seconds(10));

        Assert.InRange((Network.Now - start).TotalSeconds, seconds, seconds + 0.3);
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.Warnings));

        long? RateIf(string limit) => limits.Contains(limit, StringComparison.Ordinal) ? Rate : null;
    }

    [Fact]
    public void A_small_message_does_not_wait_for_the_backlog_of_another_wire()
    {
        Start(nodes: "abc");
        Network.WiresTo("b").BytesPerSecond = Rate;
        Transfer("ab");
        Pass(0.5);

        Network.Nodes["c"].Circuits.Send("b", "vote");
        Pass(0.1);

        Assert.Contains("vote", B.Received.Messages);
    }

    [Fact]
    public void A_held_wire_carries_nothing_and_goes_on_at_its_rate()
    {
        Start();
        Network.Wire("a", "b").BytesPerSecond = Rate / 10;
        Network.Freeze("b");
        Transfer("ab");
        Pass(5);

        Network.Freeze("b", frozen: false);
        Pass(1.2);

        Assert.InRange(B.Received.Messages.Count, 1, 2);
    }

    [Fact]
    public void A_rate_must_be_positive() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Network.Wire("a", "b").BytesPerSecond = 0);

    private void Transfer(string pair)
    {
        for (var i = 0; i < 40; i++)
            Network.Nodes[$"{pair[0]}"].Circuits.Send($"{pair[1]}", new byte[50_000]);
    }
}
