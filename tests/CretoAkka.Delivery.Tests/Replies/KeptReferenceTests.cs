using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>References from <c>GetActor</c> whose peer leaves, and names that match no peer.</summary>
[Trait("Rule", "peers")]
public sealed class KeptReferenceTests : TwoNodes
{
    [Fact]
    public void A_kept_reference_reaches_its_peer_each_time_that_the_peer_comes_back()
    {
        Start();
        var kept = A.Circuits.GetActor("b");

        for (var i = 0; i < 3; i++)
        {
            A.Circuits.RemovePeer("b");
            Network.Start("b");
            Network.Introduce();
            kept.Tell(i);
            Pass(1);
            Assert.Equal([i], Numbers);
        }
    }

    [Fact]
    public void A_watcher_of_a_kept_reference_and_of_a_newer_one_learns_of_the_end_of_both()
    {
        Start();
        var kept = A.Circuits.GetActor("b");
        A.Circuits.RemovePeer("b");
        Pass(1);
        Network.Introduce();
        var newer = A.Circuits.GetActor("b");
        var ended = new List<IActorRef>();
        A.System.ActorOf(Props.Create(() => new Watching(new[] { kept, newer }, ended)));
        Pass(1);

        A.Circuits.RemovePeer("b");
        Pass(1);

        Assert.Equal(new HashSet<IActorRef> { kept, newer }, ended.ToHashSet());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task While_its_peer_is_away_a_kept_reference_refuses_an_Ask_and_says_why(bool isUsedByName)
    {
        Start();
        var kept = A.Circuits.GetActor("b");
        A.Circuits.RemovePeer("b");
        if (isUsedByName)
            A.Circuits.RecordFailure("b");

        var ask = kept.Ask<int>(1);
        Network.Settle();
        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => ask.WaitAsync(Seconds(60)));

        Assert.Contains("'b' has left or was removed", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(isUsedByName, A.Circuits.FindPeer("b") is not null);
    }

    [Theory]
    [InlineData("node-3", "'node-3' has left or was removed")]
    [InlineData("node-4", "it has not joined yet, or has left")]
    [InlineData("nod-2", "Did you mean 'node-2'?")]
    public void The_error_for_a_name_that_is_no_member_says_that_it_has_left_or_suggests_another(
        string name, string advice)
    {
        Start(nodes: "a");
        A.Circuits.AddPeer("node-3", VirtualNode.AddressOf("node-3"));
        A.Circuits.SetMembership(1, ["a", "node-2"]);
        A.Circuits.RemovePeer("node-3");

        var refusal = Assert.Throws<PeerLimitException>(
            () => A.Circuits.ReportEvidence(name, Quorums.EvidenceKind.Equivocation));

        Assert.Contains(advice, refusal.Message, StringComparison.Ordinal);
    }

    private sealed class Watching : ReceiveActor
    {
        public Watching(IActorRef[] watched, List<IActorRef> ended)
        {
            foreach (var actor in watched)
                Context.Watch(actor);
            Receive<Terminated>(message => ended.Add(message.ActorRef));
        }
    }
}
