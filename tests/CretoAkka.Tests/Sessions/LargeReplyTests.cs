using Akka.Actor;
using CretoAkka.Core.Queues;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Sessions;

[Trait("Decision", "D31")]
public sealed class LargeReplyTests
{
    [Fact]
    public void A_large_reply_does_not_keep_starting_again_while_the_target_works_through_a_backlog()
    {
        using var network = new VirtualNetwork { Hocon = "creto.session.ack = processed" };
        var (a, b) = (network.Start("a"), network.Start("b"));
        network.Wire("a", "b").Latency = network.Wire("b", "a").Latency = TimeSpan.FromMilliseconds(10);
        network.Limit("a", "b", bytesPerSecond: 1_250_000);
        network.Introduce();
        var (step, sent, done, starts) = (0, 0, 0, 0);
        network.Wire("a", "b").Carries = message =>
        {
            starts += message is Frame { Position.Chunk.Offset: 0 } ? 1 : 0;
            return [message];
        };
        network.Pass(TimeSpan.FromSeconds(4), Work);
        var answer = b.Circuits.GetActor("a").Ask("snapshot", TimeSpan.FromMinutes(10));
        network.PassUntil(() => a.Received.Senders.Count == 1, TimeSpan.FromSeconds(1), Work);
        Confirm(a, 0);

        a.Received.Senders[0].Tell(new byte[4_000_000], a.Replica);
        network.PassUntil(() => answer.IsCompletedSuccessfully, TimeSpan.FromSeconds(30), Work);

        Assert.InRange(starts, 1, 3);

        void Work()
        {
            for (; sent - done < 100; sent++)
                a.Circuits.Send("b", new byte[10_000]);
            if (++step % 10 == 0)
                a.Circuits.Send("b", sent++, new() { Class = MessageClass.Critical });
            if (step % 5 == 0 && done < b.Received.Messages.Count)
                Confirm(b, done++);
        }
    }

    private static void Confirm(VirtualNode node, int index)
    {
        var delivery = (Delivery)node.Received.Messages[index];
        node.Circuits.Supervisor.Tell(new Processed(delivery.Peer, delivery.Number));
    }
}
