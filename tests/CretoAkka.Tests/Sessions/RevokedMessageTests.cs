using CretoAkka.Core.Queues;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Sessions;

/// <summary>Two nodes send large messages to b, which has the memory to reassemble only one of them.</summary>
[Trait("Decision", "D15")]
public sealed class RevokedMessageTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly VirtualNetwork _network = new();
    private readonly byte[] _block = new byte[2_000_000];

    public RevokedMessageTests() => new Random(1).NextBytes(_block);

    private VirtualNode Receiver => _network.Nodes["b"];

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(MessageClass.Critical, 200_000, "")]
    [InlineData(MessageClass.Normal, 1_800_000, "")]
    [InlineData(MessageClass.Bulk, 200_000, "")]
    [InlineData(MessageClass.Bulk, 1_800_000, "")]
    [InlineData(MessageClass.Normal, 200_000, "creto.session.keep-alive = 20s")]
    public void A_message_that_loses_its_memory_starts_again_and_keeps_its_order(MessageClass of, int cutAtByte, string hocon)
    {
        var (first, second) = Start(hocon);
        var wire = _network.Wire("a", "b");
        wire.Loses = message => wire.IsCut |= (message as Frame)?.Position?.Chunk?.Offset >= cutAtByte;
        foreach (var message in new object[] { _block, 1, 2, 3 })
            first.Send("b", message, new() { Class = of });
        _network.PassUntil(() => wire.IsCut, Minute);
        second.Send("b", new byte[_block.Length]);
        _network.PassUntil(() => Receiver.Received.Messages.Count == 1, Minute);

        wire.Loses = _ => false;
        _network.PassUntil(() => first.GetMessages("b").Ledger.Pending == 0, Minute);

        Assert.Equal(4, first.GetMessages("b").Ledger.Delivered);
        Assert.True(_block.AsSpan().SequenceEqual((byte[])Receiver.Received.Messages[1]));
        Assert.Equal([1, 2, 3], Receiver.Received.Messages.Skip(2));
        Assert.DoesNotContain(Receiver.Warnings, warning => warning.Contains("not read", StringComparison.Ordinal));
    }

    [Fact]
    public void Two_slow_senders_do_not_keep_taking_the_memory_from_each_other()
    {
        var (first, second) = Start("");
        _network.Limit("a", "b", bytesPerSecond: 28_000);
        _network.Limit("c", "b", bytesPerSecond: 28_000);

        first.Send("b", _block, new() { Class = MessageClass.Bulk });
        second.Send("b", _block, new() { Class = MessageClass.Bulk });
        _network.PassUntil(() => Receiver.Received.Messages.Count == 2, 4 * Minute);

        Assert.All(Receiver.Received.Messages, message => Assert.True(_block.AsSpan().SequenceEqual((byte[])message)));
    }

    private (PeerCircuits First, PeerCircuits Second) Start(string hocon)
    {
        _network.Start("b", hocon: "creto.circuit-breaker.fallback.max-total-bytes = 3MiB\ncreto.session.max-message-size = 3MiB");
        var senders = (_network.Start("a", hocon: hocon).Circuits, _network.Start("c", hocon: hocon).Circuits);
        _network.Introduce();
        _network.Pass(TimeSpan.FromSeconds(3));
        return senders;
    }
}
