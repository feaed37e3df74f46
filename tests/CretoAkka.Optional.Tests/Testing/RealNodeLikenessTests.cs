using Akka.Actor;

namespace CretoAkka.Testing.Tests;

public sealed class RealNodeLikenessTests
{
    [Fact]
    public void A_peer_without_a_session_replies_over_its_wire_and_can_be_answered()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (a, b) = (network.Start("a", hocon: "creto.circuit-breaker.peers.b.session = off"), network.Start("b"));
        a.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        var (asker, worker) = (new RecordingRef(a.System), new RecordingRef(b.System));
        a.Circuits.GetActor("b").Tell("request", asker);
        network.Pass(Seconds(1));

        b.Received.Senders[0].Tell("reply", worker);
        network.Pass(Seconds(1));
        network.Wire("b", "a").IsCut = true;
        b.Received.Senders[0].Tell("lost", ActorRefs.NoSender);
        asker.Senders[0].Tell("thanks", asker);
        network.Pass(Seconds(1));

        Assert.Equal(["reply", "thanks"], asker.Messages.Concat(worker.Messages));
    }

    [Fact]
    public void Keys_keep_the_order_in_which_they_were_written()
    {
        using var network = new VirtualNetwork { Seed = 1 };

        var node = network.Start("a", hocon: "app { z = 1, b { x = 1 }, y = [1]\n a = 1, q.x = 1, c = 1, m = 1 }");

        var section = node.System.Settings.Config.GetConfig("app");
        Assert.Equal("zbyaqcm", string.Concat(section.AsEnumerable().Select(field => field.Key)));
    }

    [Fact]
    public void A_text_that_only_the_parser_of_Akka_accepts_overrides_a_profile_and_causes_a_warning()
    {
        using var network = new VirtualNetwork { Seed = 1, Hocon = "include \"raft\"" };

        var node = network.Start("a", hocon: "creto.circuit-breaker { timeout = 7s");

        var policy = node.Circuits.Settings.Default.Circuit;
        Assert.Equal((3, Seconds(7)), (policy.FailureThreshold, policy.OpenTimeout));
        Assert.StartsWith("hocon:1:", Assert.Single(node.Warnings), StringComparison.Ordinal);
    }
}
