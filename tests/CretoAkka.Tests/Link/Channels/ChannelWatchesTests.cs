using Akka.Actor;
using Akka.Actor.Dsl;
using CretoAkka.References;

namespace CretoAkka.Tests.Channels;

[Trait("Rule", "replies")]
public sealed class ChannelWatchesTests
{
    [Theory]
    [InlineData(99_999, 0)]
    [InlineData(100_000, 1)]
    public void A_watch_is_refused_with_a_warning_if_100_000_answers_wait_for_its_peer(int waiting, int warnings)
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (a, b) = (network.Start("a"), network.Start("b"));
        network.Introduce();
        var worker = a.System.ActorOf(Props.Empty);
        a.Circuits.GetActor("b").Tell("hello", worker);
        network.Pass(Seconds(1));
        a.System.Stop(worker);
        var circuit = a.Circuits.Find("b")!.Peer.Actor;
        for (var token = 1; token <= waiting; token++)
            circuit.Tell(new TokenEnded((ulong)token, Process: 7));

        b.System.ActorOf(actor => actor.OnPreStart = context => context.Watch(b.Received.Senders[0]));
        network.Pass(Seconds(1));

        Assert.Equal(warnings, a.Warnings.Count(line => line.Contains("too many answers", StringComparison.Ordinal)));
    }
}
