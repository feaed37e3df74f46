using Akka.Actor;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.FlowControl;

[Trait("Rule", "replies")]
public sealed class LargeReplyTests
{
    [Fact]
    public void A_large_reply_does_not_keep_starting_again_while_the_target_works_through_a_backlog()
    {
        using var network = new VirtualNetwork { Seed = 1, Hocon = "creto.session.ack = processed" };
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

    [Fact]
    public void A_lost_reply_is_sent_again_without_waiting_for_the_unconfirmed_messages_before_it()
    {
        using var network = new VirtualNetwork { Seed = 1, Hocon = "creto.session.ack = processed" };
        var (a, answer) = AskBehindUnconfirmed(network, jobs: 90, latency: TimeSpan.Zero);

        network.Wire("a", "b").Loses = message => message is Frame { Position.Chunk: { Offset: > 0 } };
        a.Received.Senders[0].Tell(new byte[100_000], a.Replica);
        network.Pass(TimeSpan.FromMilliseconds(100));
        network.Wire("a", "b").Loses = _ => false;
        network.Pass(TimeSpan.FromSeconds(3));

        Assert.True(answer.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_large_reply_behind_an_unconfirmed_message_is_sent_once_and_at_the_speed_of_the_link()
    {
        using var network = new VirtualNetwork { Seed = 1, Hocon = "creto.session.ack = processed" };
        var (a, answer) = AskBehindUnconfirmed(network, jobs: 1, latency: TimeSpan.FromMilliseconds(20));
        network.Limit("a", "b", bytesPerSecond: 12_500_000);
        var starts = 0;
        network.Wire("a", "b").Carries = message =>
        {
            starts += message is Frame { Position.Chunk.Offset: 0 } ? 1 : 0;
            return [message];
        };

        a.Received.Senders[0].Tell(new byte[15_000_000], a.Replica);
        network.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal((true, 1), (answer.IsCompletedSuccessfully, starts));
    }

    private static (VirtualNode A, Task<object> Answer) AskBehindUnconfirmed(
        VirtualNetwork network, int jobs, TimeSpan latency)
    {
        var (a, b) = (network.Start("a"), network.Start("b"));
        network.Wire("a", "b").Latency = network.Wire("b", "a").Latency = latency;
        network.Introduce();
        var answer = b.Circuits.GetActor("a").Ask("snapshot", TimeSpan.FromMinutes(10));
        network.PassUntil(() => a.Received.Senders.Count == 1, TimeSpan.FromSeconds(1));
        Confirm(a, 0);
        for (var i = 0; i < jobs; i++)
            a.Circuits.Send("b", new byte[1000]);
        network.PassUntil(() => b.Received.Messages.Count == jobs, TimeSpan.FromSeconds(1));
        return (a, answer);
    }

    private static void Confirm(VirtualNode node, int index)
    {
        var delivery = (Delivery)node.Received.Messages[index];
        node.Circuits.Supervisor.Tell(new Processed(delivery.Peer, delivery.Number));
    }
}
