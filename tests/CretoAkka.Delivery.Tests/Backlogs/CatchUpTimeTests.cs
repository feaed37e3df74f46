namespace CretoAkka.Delivery.Tests.Backlogs;

/// <summary>Node b handles 40 messages a second, gets 30, and is away for a minute. See docs/messages.md.</summary>
[Trait("Rule", "queues")]
public sealed class CatchUpTimeTests : IDisposable
{
    private const int SentInStep = 3;
    private const int HandledInStep = 4;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private int _sent;

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(null, 175, 185)]
    [InlineData(2, 4, 8)]
    public void A_restarted_node_is_current_once_it_has_handled_its_backlog(int? expiry, int least, int most)
    {
        var (a, b) = (_network.Start("a"), _network.Start("b"));
        _network.Introduce();
        if (expiry is { } seconds)
            a.Circuits.DeclareTraits<int>(_ => new() { Expiry = TimeSpan.FromSeconds(seconds) });
        _network.Pass(TimeSpan.FromSeconds(2));
        b.Kill();
        for (var step = 0; step < 600; step++)
            SendForOneStep(a);

        b = _network.Start("b");
        var (backAt, handled) = (_network.Now, 0);
        while (handled == 0 || (int)b.Received.Messages[handled - 1] <= _sent - SentInStep)
        {
            SendForOneStep(a);
            handled = Math.Min(handled + HandledInStep, b.Received.Messages.Count);
            Assert.InRange((_network.Now - backAt).TotalSeconds, 0, most);
        }

        Assert.InRange((_network.Now - backAt).TotalSeconds, least, most);
    }

    private void SendForOneStep(VirtualNode node)
    {
        for (var i = 0; i < SentInStep; i++)
            node.Circuits.Send("b", ++_sent);
        _network.Pass(Step);
    }
}
