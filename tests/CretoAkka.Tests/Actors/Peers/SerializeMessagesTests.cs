using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Peers;

/// <summary>
/// Akka's setting that serializes every message between local actors, which applications use in tests.
/// </summary>
public sealed class SerializeMessagesTests : VirtualNetworkTest
{
    [Fact]
    public void A_group_sends_fails_and_recovers_without_an_error()
    {
        string[] names = ["a", "b", "c", "d"];
        var nodes = Array.ConvertAll(
            names, name => Network.Start(name, TestSettings.Of(Peer), "akka.actor.serialize-messages = on"));
        var (a, b) = (nodes[0], nodes[1]);
        Network.Introduce();
        a.Circuits.SetMembership(1, [.. names]);
        a.Circuits.SetPrimary(B, view: 1);
        a.Circuits.Broadcast("first");
        a.Circuits.GetActor(B).Tell("told", a.Received);
        Network.Pass(Ms(1000));

        CutUntilOpen(a);
        a.Circuits.Relay(B, "relayed");
        a.Circuits.Send(B, "to any", new() { Substitutable = true });
        a.Circuits.Send(B, "waits");
        a.Circuits.AdvanceWatermark("slot", 1);
        Cut(false);
        Network.PassUntil(
            () => a.Circuits.GetState(B) == CircuitState.Closed && b.Received.Messages.Count == 4, Ms(60_000));
        a.Circuits.RemovePeer("d");
        Network.Settle();

        Assert.Empty(nodes.SelectMany(node => node.Errors));
        Assert.Equal(["first", "relayed", "told", "waits"], b.Received.Messages.Order());
    }
}
