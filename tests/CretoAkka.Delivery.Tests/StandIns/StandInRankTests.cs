using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>Equal peers are ordered by name, so c comes before b only if it is healthier.</summary>
[Trait("Rule", "stand-ins")]
public sealed class StandInRankTests : CallingNode
{
    private IReadOnlyList<PeerId> Ranked => A.Circuits.SelectAlternatives("failed", ["b", "c"]);

    [Fact]
    public void Peers_without_calls_are_ranked_by_their_pings()
    {
        Start(nodes: "abc", roundTrip: 0.1);
        Pass(2.5);

        Assert.Equal(["c", "b"], Ranked);
    }

    [Fact]
    public void The_fastest_kind_of_call_ranks_a_peer_whatever_its_pings_take()
    {
        Network.Wire("a", "c").Latency = Seconds(0.03);
        Start(nodes: "abc");

        Answer(3, seconds: 0.3, new() { Kind = "scan" }, "c");
        Answer(3, seconds: 0.04, new() { Kind = "read" }, "c");
        Answer(6, seconds: 0.15, new() { Kind = "read" }, "b");

        Assert.Equal(["c", "b"], Ranked);
    }

    [Fact]
    public void Of_two_equally_fast_peers_the_one_that_answered_last_comes_first()
    {
        Start(nodes: "a");

        Answer(1, peer: "b");
        Pass(10);
        Answer(1, peer: "c");

        Assert.Equal(["c", "b"], Ranked);
    }

    [Fact]
    public void Among_many_peers_a_burst_finds_a_new_stand_in_after_a_few_messages()
    {
        var failed = new RecordingRef(Network.Start("a").System);
        foreach (var peer in "bcdefghijklmnopq")
        {
            A.Circuits.AddPeer($"{peer}", failed);
            A.Circuits.ForceOpen($"{peer}");
        }
        Send(0, 1, new() { Substitutable = true });

        A.Circuits.AddPeer("new", A.Replica);
        Send(1, 10, new() { Substitutable = true });

        Assert.InRange(A.Received.Messages.Count, 8, 11);
    }
}
