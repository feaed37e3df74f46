using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.FlowControl;

/// <summary>
/// A sender with a full window waits for one round trip, and not for a delayed acknowledgement. The latency here is
/// zero, so the whole transfer takes one step of the network.
/// </summary>
[Trait("Rule", "failure-detection")]
public sealed class FullWindowTests : VirtualNetworkTest
{
    private const int Window = 128 * 1024;

    private static readonly TimeSpan Step = Ms(10);
    private static readonly TimeSpan Delay = Ms(50); // The delay of the last acknowledgement, which blocks nothing.

    [Theory]
    [InlineData(1_000, 2048, Window)]
    [InlineData(5_000, 2048, Window)]
    [InlineData(20_000, 2048, Window)]
    [InlineData(100, 2048, 1024)] // The window holds fewer bytes than a frame.
    [InlineData(100, 20, Window)] // The window holds fewer messages than a frame.
    public void Many_windows_of_messages_of_any_size_wait_for_no_delay_but_the_last(int size, int messages, int bytes)
    {
        var (a, b) = AtOnce(With(s => s with { WindowMessages = messages, WindowBytes = bytes }));
        var count = Math.Min(1_000_000 / size, 1_000);
        for (var i = 0; i < count; i++)
            a.Circuits.Send(B, new byte[size]);

        Network.PassUntil(() => a.Circuits.GetMessages(B).Ledger.Delivered == count, Step + Delay);
        Assert.Equal(count, b.Received.Messages.Count);
    }

    [Fact]
    public void Messages_behind_a_full_window_are_sent_even_if_the_circuits_actor_is_replaced()
    {
        var (a, b) = Joined(settings: With(s => s with { WindowMessages = 10 }));
        for (var i = 0; i < 200; i++)
            a.Circuits.Send(B, i);
        Network.Settle();
        var stopped = a.Circuits.Find(B)!.Peer.Actor;
        stopped.Tell(PoisonPill.Instance);
        Network.Settle();
        Assert.NotEqual(stopped, a.Circuits.Find(B)!.Peer.Actor);
        Network.PassUntil(() => b.Received.Messages.Count == 200, TimeSpan.FromSeconds(20));
        Assert.Equal(Enumerable.Range(0, 200).Cast<object>(), b.Received.Messages);
    }

    [Fact]
    public void With_processed_acknowledgements_a_full_window_waits_only_for_the_target()
    {
        const int Count = 40;
        const int PerStep = 4; // The window holds six messages, of which two may wait for a delayed ack.
        var (a, b) = AtOnce(With(s => s with { AcknowledgeProcessed = true }));
        for (var i = 0; i < Count; i++)
            a.Circuits.Send(B, new byte[20_000]);

        // In each step, the target confirms all messages that have arrived.
        var done = 0;
        Network.PassUntil(
            () => a.Circuits.GetMessages(B).Ledger.Delivered == Count,
            Step * (Count / PerStep + 2) + Delay,
            () =>
            {
                foreach (var delivery in b.Received.Messages.Skip(done).Cast<Delivery>())
                    b.Circuits.Supervisor.Tell(new Processed(A, delivery.Number), ActorRefs.NoSender);
                done = b.Received.Messages.Count;
            });
        Assert.Equal(Count, b.Received.Messages.Count);
    }

    [Fact]
    [Trait("Rule", "queues")]
    public void A_bulk_message_is_acknowledged_at_once_because_the_next_one_may_wait_for_that()
    {
        var (a, b) = AtOnce();
        for (var i = 0; i < 20; i++)
            a.Circuits.Send(B, new byte[10_000], new MessageTraits { Class = MessageClass.Bulk });

        Network.Pass(Step);
        Assert.Equal((20, 20L), (b.Received.Messages.Count, a.Circuits.GetMessages(B).Bulk.Ledger.Delivered));
        Assert.Equal(20, Network.LogOf<Frame>("a").Count(f => f.What.IsBulk));
    }

    private (VirtualNode A, VirtualNode B) AtOnce(CretoSettings? settings = null)
    {
        var joined = Joined(settings: settings);
        Network.Pass(Ms(500));
        Network.Wire("a", "b").Latency = Network.Wire("b", "a").Latency = TimeSpan.Zero;
        return joined;
    }
}
