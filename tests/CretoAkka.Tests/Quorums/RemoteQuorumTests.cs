using Akka.Actor;
using Akka.Actor.Dsl;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Quorums;

public sealed class RemoteQuorumTests : RemoteNetworkTest
{
    [Fact]
    public async Task A_member_without_a_session_answers_by_path_and_the_path_is_then_released()
    {
        var peer = TestSettings.Peer with { Session = false };
        var (a, b) = (Node("a", peer: peer), Node("b", peer: peer));
        b.System.ActorOf(
            actor => actor.Receive<string>((_, at) => at.Sender.Tell(at.Sender.Path.Name)), "replica");
        a.Circuits.AddPeer("b", b.AddressOf("replica"));
        a.Circuits.SetMembership(1, ["b"]);

        var replies = await a.Circuits.AskQuorum<string>("who asks?", new() { Timeout = Seconds(30) });

        Assert.True(((ExtendedActorSystem)a.System).Provider.TempContainer.GetChild([replies["b"]]).IsNobody());
    }

    [Fact]
    public async Task Actors_with_one_path_in_systems_of_one_name_are_different_members()
    {
        using ActorSystem one = ActorSystem.Create("same"), other = ActorSystem.Create("same");
        var circuits = Node("a").Circuits;
        foreach (var (name, system) in new[] { ("b", one), ("c", other) })
            circuits.AddPeer(name, system.ActorOf(actor => actor.ReceiveAny((m, at) => at.Sender.Tell(m)), "replica"));
        circuits.SetMembership(1, ["b", "c"]);

        var replies = await circuits.AskQuorum<int>(1, new() { Needed = rule => rule.Total, Timeout = Await.Limit });

        Assert.Equal(2, replies.Count);
    }
}
