using CretoAkka.Core.Circuits;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Testing.Tests;

public sealed class KillTests
{
    [Theory]
    [InlineData(7)]
    [InlineData(null)]
    public void A_peer_sees_each_kill_and_each_start_at_once(int? seed)
    {
        using var network = Pair(seed);
        var a = network.Nodes["a"];
        for (var kill = 0; kill < 2; kill++)
        {
            network.Nodes["b"].Kill();
            network.PassUntil(() => a.Circuits.GetState("b") == CircuitState.Open, Ms(250));
            network.Pass(Ms(1200));
            Assert.Equal(TransitionCause.ConnectionLost, a.EventsOf<CircuitOpened>()[^1].Cause);

            var successor = network.Start("b");
            network.PassUntil(() => a.Circuits.GetState("b") != CircuitState.Open, Ms(300));
            network.Pass(Ms(5000));
            Assert.Equal(a.Time.GetUtcNow(), successor.Time.GetUtcNow());
        }
    }

    [Fact]
    public void A_killed_node_sends_neither_its_last_messages_nor_its_acknowledgements()
    {
        using var network = Pair(7);
        var (a, b) = (network.Nodes["a"], network.Nodes["b"]);
        network.Pass(Ms(333)); // Stop between two markers, because a marker could carry an acknowledgement.
        a.Circuits.Send("b", "the first message after a pause is acknowledged at once");
        network.Pass(Ms(12));
        a.Circuits.Send("b", "vote");
        network.Pass(Ms(6));
        b.Circuits.Send("a", "last words");

        b.Kill();
        var successor = network.Start("b");
        network.Pass(Ms(3000));

        Assert.Empty(a.Received.Messages);
        Assert.All([b, successor], node => Assert.Contains("vote", node.Received.Messages));
    }

    [Fact]
    public void Behind_a_cut_wire_a_kill_looks_like_silence()
    {
        using var network = Pair(7);
        network.Wire("b", "a").IsCut = true;

        network.Nodes["b"].Kill();
        network.Pass(Ms(5000));

        Assert.Equal(
            TransitionCause.ConsecutiveFailures, Assert.Single(network.Nodes["a"].EventsOf<CircuitOpened>()).Cause);
    }

    private static VirtualNetwork Pair(int? seed)
    {
        var network = new VirtualNetwork { Seed = seed };
        network.Start("a");
        network.Start("b");
        network.Introduce();
        network.Pass(Ms(3000));
        return network;
    }
}
