using CretoAkka.Core.Queues;
using CretoAkka.Sessions;

namespace CretoAkka.Tests.Sessions;

/// <summary>A higher class fills a link that carries 50 frames a second.</summary>
[Trait("Rule", "rate-limit")]
public sealed class FullLinkTests
{
    [Theory]
    [InlineData(MessageClass.Normal, MessageClass.Bulk, 0)]
    [InlineData(MessageClass.Normal, MessageClass.Bulk, 0.7)]
    [InlineData(MessageClass.Critical, MessageClass.Normal, 0)]
    public void A_lower_class_yields_and_then_gets_a_share(MessageClass high, MessageClass low, double loss)
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (a, b) = (network.Start("a"), network.Start("b"));
        network.Introduce();
        network.Pass(Seconds(3));
        var (wire, freeAt, batch) = (network.Wire("a", "b"), TimeSpan.Zero, new byte[20_000]);
        wire.Delay = _ => (freeAt = Core.Times.Max(freeAt, network.Now) + Ms(20)) - network.Now;
        for (var i = 0; i < 3000; i++)
            a.Circuits.Send("b", batch, new() { Class = high });

        for (var i = 0; i < 20; i++)
            a.Circuits.Send("b", i, new() { Class = low });
        network.Pass(Seconds(1.5));
        Assert.Empty(b.Received.Messages.OfType<int>());
        var lossEnds = network.Now + Seconds(loss);
        wire.Loses = message =>
            network.Now < lossEnds && message is SessionProtocol.Frame frame && frame.Position.Class == low;
        network.Pass(Seconds(10));

        Assert.Equal(Enumerable.Range(0, 20), b.Received.Messages.OfType<int>());
        Assert.InRange(a.Circuits.GetMessages("b").Queued, 1, 2500);
    }

    [Fact]
    public void A_state_that_is_superseded_every_second_gets_its_share_too()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (a, b) = (network.Start("a"), network.Start("b"));
        network.Introduce();
        network.Pass(Seconds(3));
        var (freeAt, batch) = (TimeSpan.Zero, new byte[20_000]);
        network.Wire("a", "b").Delay = _ => (freeAt = Core.Times.Max(freeAt, network.Now) + Ms(20)) - network.Now;
        for (var i = 0; i < 3000; i++)
            a.Circuits.Send("b", batch);

        for (var i = 0; i < 10; i++, network.Pass(Seconds(1)))
            a.Circuits.Send("b", i, new() { Class = MessageClass.Bulk, SupersedeKey = "state" });

        Assert.InRange(b.Received.Messages.OfType<int>().Count(), 2, 5);
    }
}
