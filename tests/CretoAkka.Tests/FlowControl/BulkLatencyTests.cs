using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.FlowControl;

[Trait("Rule", "queues")]
[Trait("Category", "CpuBound")]
public sealed class BulkLatencyTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void A_transfer_fills_a_long_link_but_delays_a_vote_by_only_about_one_round_trip()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (a, b) = (network.Start("a").Circuits, network.Start("b").Received);
        network.Wire("a", "b").Latency = network.Wire("b", "a").Latency = TimeSpan.FromMilliseconds(50);
        network.Limit("a", "b", bytesPerSecond: 4_000_000);
        network.Introduce();
        network.Pass(TimeSpan.FromSeconds(2));
        for (var i = 0; i < 500; i++)
            a.Send("b", new byte[100_000], new() { Class = MessageClass.Bulk });
        var (start, seen, slowest) = (network.Now, 0, 0L);

        network.PassUntil(() => b.Messages.OfType<byte[]>().Count() == 500, TimeSpan.FromSeconds(30), () =>
        {
            var (now, arrived) = ((long)network.Now.TotalMilliseconds, b.Messages);
            slowest = arrived.Skip(seen).OfType<long>().Select(sentAt => now - sentAt).Append(slowest).Max();
            seen = arrived.Count;
            a.Send("b", now);
        });

        Assert.InRange(slowest, 50, 200);
        Assert.InRange((network.Now - start).TotalSeconds, 12.5, 14.5);
    }
}
