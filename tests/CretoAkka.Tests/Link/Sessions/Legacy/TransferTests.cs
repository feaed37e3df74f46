using System.Collections.Immutable;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Sessions.Legacy;

/// <summary>
/// Up to wire version 3, a bulk message above 16 KiB is sent in parts, but both sides see a single message.
/// </summary>
[Trait("Decision", "D15")]
public sealed class TransferTests : VirtualNetworkTest
{
    private const int Most = 16 * 1024;
    private static readonly MessageTraits Bulk = new() { Class = MessageClass.Bulk };

    private readonly byte[] _state = [.. Enumerable.Range(0, 100_000).Select(i => (byte)(i * 31 / 7))];

    public TransferTests() => Network.WireVersion = 3;

    [Fact]
    public void A_large_bulk_message_arrives_as_one_and_each_vote_waits_for_one_part_at_most()
    {
        var (a, b) = Joined();
        Network.Wire("a", "b").Delay = static _ => Ms(10);
        a.Circuits.Send(B, _state, Bulk);
        var votes = 0;
        Network.PassUntil(
            () => b.Received.Messages.OfType<byte[]>().Any(), Ms(2000), () => a.Circuits.Send(B, votes++));
        Network.Pass(Ms(500));

        Assert.Equal(_state, b.Received.Messages.OfType<byte[]>().Single());
        Assert.True(b.Received.Messages.TakeWhile(m => m is int).Count() >= 6, "votes arrive between the parts");
        Assert.Equal(7, Transfers().Count);
        Assert.All(Transfers(), frame => Assert.InRange(Assert.Single(frame.Payloads).Data.Length, 1, Most));
        var bulk = a.Circuits.GetMessages(B).Bulk.Ledger;
        Assert.Equal((1L, 1L, 0L), (bulk.Accepted, bulk.Delivered, bulk.Pending));
        Assert.Equal(0, a.Circuits.GetMessages(B).Ignored);
    }

    [Fact]
    public void A_large_bulk_message_arrives_even_with_retries_disabled()
    {
        var settings = TestSettings.Of(Peer);
        var (a, b) = Joined(settings: settings with { Fallback = settings.Fallback with { MaxRetries = 0 } });
        a.Circuits.Send(B, _state, Bulk);
        Network.Pass(Ms(500));

        Assert.Equal(_state, Assert.Single(b.Received.Messages));
    }

    [Fact]
    public void A_peer_of_the_first_version_gets_a_large_bulk_message_in_one_frame()
    {
        Network.Wire("a", "b").Carries = static message =>
            [message is Hello hello ? hello with { HighestVersion = 1 } : message];
        var (a, b) = Joined();
        a.Circuits.Send(B, _state, Bulk);
        Network.Pass(Ms(500));

        Assert.Equal(_state, Assert.Single(b.Received.Messages));
        Assert.Null(Assert.Single(Transfers()).Part);
    }

    [Fact]
    public void A_peer_that_restarts_between_two_parts_gets_the_whole_message_once()
    {
        var (a, _) = Joined();
        Network.Wire("a", "b").Delay = static _ => Ms(20);
        a.Circuits.Send(B, _state, Bulk);
        Network.PassUntil(() => Transfers().Count == 3, Ms(2000));
        var b = Network.Start("b", TestSettings.Of(Peer));
        Network.PassUntil(() => b.Received.Messages.Count > 0, TimeSpan.FromSeconds(20));
        Network.Pass(Ms(1000));

        Assert.Equal(_state, Assert.Single(b.Received.Messages));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Over_a_wire_that_loses_and_delays_each_message_arrives_once_or_ends_otherwise(int seed)
    {
        var (a, b) = Joined();
        var random = new Random(seed);
        foreach (var wire in (VirtualWire[])[Network.Wire("a", "b"), Network.Wire("b", "a")])
        {
            wire.Loses = _ => random.Next(100) < 15;
            wire.Delay = _ => Ms(random.Next(8) * 10);
        }
        for (var i = 0; i < 20; i++)
            a.Circuits.Send(B, Numbered(i), Bulk);
        Network.PassUntil(() => a.Circuits.GetMessages(B).Ledger.Pending == 0, TimeSpan.FromSeconds(120));

        var ledger = a.Circuits.GetMessages(B).Bulk.Ledger;
        var arrived = b.Received.Messages.Cast<byte[]>().ToList();
        Assert.All(arrived, message => Assert.Equal(Numbered(message[0]), message));
        Assert.Equal(arrived.Count, arrived.Select(message => message[0]).Distinct().Count());
        Assert.InRange(arrived.Count, ledger.Delivered, 20);
        Assert.True(ledger.Delivered > 0);
        Assert.True(ledger.Balances);
        Assert.Empty(b.Errors);
    }

    [Fact]
    public void Parts_that_do_not_follow_each_other_are_dropped_and_their_sender_hears_so()
    {
        Network.Wire("a", "b").Carries = static message => message is Frame { Part: { Index: 1 } part } frame
            ? [frame with { Part = part with { Index = 2 } }]
            : [message];
        var (a, b) = Joined();
        a.Circuits.Send(B, _state, Bulk);
        Network.Pass(Ms(500));

        Assert.Empty(b.Received.Messages);
        Assert.Equal(2, Transfers().Count);
        Assert.Equal(1, b.Circuits.GetMessages(A).Anomalies[SessionAnomaly.UnreadablePayload]);
        Assert.Equal(1, a.Circuits.GetMessages(B).Bulk.Ledger.Exhausted);
        Assert.Contains("its parts do not fit together", Assert.Single(b.Warnings), StringComparison.Ordinal);
        Assert.Contains("b cannot read it", Assert.Single(a.Warnings), StringComparison.Ordinal);
        Assert.Equal(CircuitState.Closed, a.Circuits.GetState(B));
    }

    [Fact]
    public void Parts_that_never_end_are_dropped_when_they_are_more_than_a_message_may_be()
    {
        var (_, b) = Joined();
        Network.Pass(Ms(500));
        var hello = Network.LogOf<Hello>("a")[^1].What;
        var to = Network.LogOf<Welcome>("b")[^1].What.Incarnation;
        var first = Network.LogOf<Frame>("a").SelectMany(f => f.What.Payloads).Count() + 1;
        for (var i = 0; i < 20; i++)
        {
            ImmutableArray<Payload> part = [new(first + i, 4, "", new byte[Most])];
            Network.Send("a", "b", new Frame("a", hello.Nonce, to, 1, 0, "/user/replica", part)
            {
                IsBulk = true,
                Part = new MessagePart(first, i, 1000),
            }, Akka.Actor.ActorRefs.Nobody);
        }
        Network.Pass(Ms(100));

        // 123,904 bytes are seven parts and a half.
        Assert.Equal(13, b.Circuits.GetMessages(A).Anomalies[SessionAnomaly.UnreadablePayload]);
        Assert.Empty(b.Received.Messages);
    }

    private static byte[] Numbered(int number) => [(byte)number, .. Enumerable.Repeat((byte)(number * 3), 40_000)];

    private List<Frame> Transfers() => [.. Network.LogOf<Frame>("a").Select(f => f.What).Where(f => f.IsBulk)];
}
