using CretoAkka.Metrics;
using CretoAkka.Sessions.Legacy;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Sessions.Legacy;

/// <summary>
/// In wire version 3, a large message is sent in fragments, but both sides see a single message.
/// </summary>
[Trait("Decision", "D18")]
public sealed class FragmentTests : VirtualNetworkTest
{
    private readonly byte[] _block = [.. Enumerable.Range(0, 100_000).Select(i => (byte)(i * 31 / 7))];

    public FragmentTests() => Network.WireVersion = 3;

    [Theory]
    [InlineData(80_000, 3, 1)]
    [InlineData(80_001, 3, 2)]
    [InlineData(100_000, 2, 1)]
    [InlineData(100_000, 1, 1)]
    public void Only_a_message_above_80000_bytes_is_split_and_only_for_a_peer_that_can_join_it(
        int size, int version, int frames)
    {
        Network.Wire("a", "b").Carries = m => [m is Hello hello ? hello with { HighestVersion = version } : m];
        var (a, b) = Joined();
        a.Circuits.Send(B, _block[..size]);
        Network.Pass(Ms(200));

        Assert.Equal(_block[..size], (byte[])Assert.Single(b.Received.Messages));
        Assert.Equal(frames, Network.LogOf<Frame>("a").Count(frame => frame.What.Payloads.Length > 0));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Fragments.Size)]
    public void A_message_whose_fragment_is_lost_is_sent_again_and_arrives_once(int offset)
    {
        var (a, b) = Joined();
        var seen = 0;
        Network.Wire("a", "b").Loses = m => m is Frame frame && frame.Fragment?.Offset == offset && seen++ == 0;
        a.Circuits.Send(B, _block);
        Network.Pass(Ms(1000));

        Assert.Equal(_block, (byte[])Assert.Single(b.Received.Messages));
        Assert.Equal((2, 1L), (seen, a.Circuits.GetMessages(B).Ledger.Delivered));
    }

    [Fact]
    public void Repeated_fragments_neither_repeat_a_message_nor_displace_the_next()
    {
        var (a, b) = Joined();
        List<object> earlier = [];
        Network.Wire("a", "b").Carries = message =>
        {
            if (message is Frame { Fragment: not null })
                earlier.Add(message);
            return [message, .. earlier];
        };
        a.Circuits.Send(B, _block);
        a.Circuits.Send(B, _block[1..]);
        Network.Pass(Ms(300));

        Assert.Equal([_block, _block[1..]], b.Received.Messages.Cast<byte[]>());
        Assert.Equal(4, earlier.Count);
    }

    [Theory]
    [InlineData(0, int.MaxValue)]
    [InlineData(0, 10)]
    [InlineData(0, -1)]
    [InlineData(1, 100_000)]
    [InlineData(-Fragments.Size, 100_000)]
    [InlineData(2 * Fragments.Size, 100_000)]
    public void An_impossible_fragment_is_refused_on_both_nodes_and_the_next_message_arrives(int offset, int total)
    {
        var (a, b) = Joined();
        Network.Wire("a", "b").Carries = m =>
            [m is Frame { Fragment.Offset: 0 } frame ? frame with { Fragment = new(offset, total) } : m];
        a.Circuits.Send(B, _block);
        a.Circuits.Send(B, "next");
        Network.Pass(Ms(300));

        Assert.Equal(["next"], b.Received.Messages);
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Exhausted);
        Assert.Equal(1, b.Circuits.GetMessages(A).Anomalies[SessionAnomaly.UnreadablePayload]);
        Assert.Contains(b.Warnings, line => line.Contains("its parts", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_that_waits_for_its_confirmation_is_delivered_whole()
    {
        var (a, b) = Joined(settings: With(s => s with { AcknowledgeProcessed = true }));
        a.Circuits.Send(B, _block);
        Network.Pass(Ms(200));

        var delivery = (CretoAkka.Circuits.CircuitProtocol.Delivery)Assert.Single(b.Received.Messages);
        Assert.Equal(_block, (byte[])delivery.Payload);
        Assert.Equal(0, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Fact]
    public void A_large_message_is_also_split_if_detours_are_on()
    {
        const string Hocon = "creto { session.detours = on, quorum.fault-model = crash }";
        var (a, b) = (Network.Start("a", hocon: Hocon), Network.Start("b", hocon: Hocon));
        Network.Introduce();

        a.Circuits.Send(B, _block);
        Network.Pass(Ms(200));

        Assert.Equal(_block, (byte[])Assert.Single(b.Received.Messages));
        Assert.Equal(2, Network.LogOf<Frame>("a").Count(frame => IsData(frame.What)));
    }
}
