using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Detection;

/// <summary>
/// A hint about a peer, from Akka.Remote or elsewhere, triggers an early ping. Only a lost connection opens the
/// circuit.
/// </summary>
[Trait("Rule", "failure-detection")]
public sealed class HintTests : VirtualNetworkTest
{
    private static readonly Address Here = Address.Parse("akka.tcp://a@a:1");
    private static readonly Address There = Address.Parse("akka.tcp://b@b:1");

    private static readonly string[] All = ["associated", "disassociated", "error", "quarantined", "quarantined there"];

    public static TheoryData<string> Kinds => [.. All];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_event_about_an_open_peers_node_brings_one_ping_forward_and_is_no_outcome(string kind)
    {
        var a = Opened();
        var failures = a.Circuits.GetStats(B).Failures;
        var opened = Network.Now;

        Network.Pass(Ms(900), () => Publish(a, kind, There));

        Assert.InRange(Assert.Single(PingsAfter(opened)) - opened, Ms(0), Ms(50));
        Assert.Equal((CircuitState.Open, failures), (a.Circuits.GetState(B), a.Circuits.GetStats(B).Failures));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_event_about_another_node_brings_nothing_forward(string kind)
    {
        var a = Opened();
        var opened = Network.Now;
        Network.Pass(Ms(900), () => Publish(a, kind, Address.Parse("akka.tcp://b@b:2")));
        Assert.Empty(PingsAfter(opened));
    }

    [Fact]
    public void The_hints_of_an_end_do_not_use_up_the_hint_of_the_return()
    {
        var a = Opened();
        Network.Pass(Ms(100), () => Publish(a, "disassociated", There));
        Cut(false);
        var back = Network.Now;
        Network.Pass(Ms(100), () => Publish(a, "associated", There));

        Assert.NotEmpty(PingsAfter(back));
        Assert.NotEqual(CircuitState.Open, a.Circuits.GetState(B));
    }

    [Fact]
    public void Hints_without_end_neither_open_a_healthy_circuit_nor_add_pings_to_it()
    {
        var (a, _) = Joined();
        Network.Pass(Ms(500));
        var before = Network.LogOf<Hello>("a").Count;
        Network.Pass(Ms(3000), () =>
        {
            foreach (var kind in All.Except(["disassociated"]))
                Publish(a, kind, There);
            a.Circuits.Hint(B, PeerHint.MayBeGone);
        });

        Assert.Equal((CircuitState.Closed, 0L), (a.Circuits.GetState(B), a.Circuits.GetStats(B).Failures));
        Assert.Equal(before, Network.LogOf<Hello>("a").Count);
    }

    [Fact]
    public void The_end_of_the_connection_opens_the_circuit_within_250_ms()
    {
        var (a, _) = Joined();
        Cut(true);
        Publish(a, "disassociated", There);
        Network.Pass(Ms(200));

        Assert.Equal(
            (CircuitState.Open, TransitionCause.ConnectionLost),
            (a.Circuits.GetState(B), a.Circuits.GetStats(B).Cause));
    }

    [Fact]
    public void The_end_of_a_connection_opens_nothing_if_another_takes_its_place()
    {
        var (a, _) = Joined();
        Publish(a, "disassociated", There);
        Network.Pass(Ms(50));
        a.System.EventStream.Publish(new AssociatedEvent(Here, There, inbound: false));
        Network.Pass(Ms(500));

        Assert.Equal(0, a.Circuits.GetStats(B).Trips);
    }

    [Fact]
    public void A_moved_peer_gets_hints_only_from_its_new_address()
    {
        var a = Opened();
        a.Circuits.UpdatePeer(B, "akka.tcp://b@b:2/user/replica");
        Network.Pass(Ms(10)); // The move itself causes a ping.
        var moved = Network.Now;
        Network.Pass(Ms(100), () => Publish(a, "error", There));
        Assert.Empty(PingsAfter(moved));
        Network.Pass(Ms(100), () => Publish(a, "error", Address.Parse("akka.tcp://b@b:2")));
        Assert.Single(PingsAfter(moved));
    }

    [Fact]
    public void A_hint_about_an_unknown_peer_adds_no_peer()
    {
        var (a, _) = Joined();
        a.Circuits.Hint("stranger", PeerHint.MayBeBack);
        Network.Pass(Ms(100));
        Assert.Equal([B], a.Circuits.GetStats().Keys);
    }

    private VirtualNode Opened()
    {
        var (a, _) = Joined();
        CutUntilOpen(a);
        return a;
    }

    private IReadOnlyList<TimeSpan> PingsAfter(TimeSpan moment) =>
        [.. Network.LogOf<Hello>("a").Select(l => l.At).Where(at => at >= moment)];

    private static void Publish(VirtualNode node, string kind, Address address) =>
        node.System.EventStream.Publish(kind switch
        {
            "associated" => new AssociatedEvent(Here, address, inbound: true),
            "disassociated" => new DisassociatedEvent(Here, address, inbound: false),
            "error" => new AssociationErrorEvent(
                new InvalidOperationException("refused"), Here, address, inbound: false, LogLevel.DebugLevel),
            "quarantined" => new QuarantinedEvent(address, 7),
            _ => new ThisActorSystemQuarantinedEvent(Here, address),
        });
}
