using System.Reflection;
using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Of five members, only a and b run. A mistake in an address must not give them a third vote.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class OneVoteTests : QuorumGroup
{
    private const string Plain = "creto.session.enabled = off";

    [Theory]
    [InlineData("", "akka.tcp://b@b:1/user/replica")]
    [InlineData("", "akka.tcp://b@B:1/user/replica/")]
    [InlineData("", "akka.tcp://a@a:1/user/replica")]
    [InlineData(Plain, "akka.tcp://b@B:1/user/replica/")]
    [InlineData(Plain, "akka://a/user/replica")]
    public void A_member_at_the_address_of_another_does_not_count(string hocon, string address)
    {
        StartTwo(hocon, () => A.Circuits.AddPeer("c", address));

        Assert.Matches("one replica counts only once", NoQuorum().Message);
    }

    [Fact]
    public void Another_host_name_for_a_member_gives_no_second_vote()
    {
        StartTwo("", () => A.Circuits.AddPeer("c", "akka.tcp://b@another-name:2/user/replica"));

        Assert.Equal(["a", "b"], NoQuorum().Replies.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_local_actor_counts_once(bool hasKeys)
    {
        if (hasKeys)
            UseKeys();
        StartTwo("", () => A.Circuits.AddPeer("c", A.Replica));

        Assert.StartsWith("it has the same address or actor as a,", NoQuorum().Reasons["c"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "a")]
    [InlineData("", "b")]
    [InlineData(Plain, "a")]
    public void Two_replicas_in_one_process_are_two_members(string hocon, string host)
    {
        StartTwo(hocon, () =>
        {
            var second = Network.Nodes[host].System.ActorOf(Act.On((_, context) => context.Sender.Tell(1)), "second");
            if (host == "a")
                A.Circuits.AddPeer("c", second);
            else
                A.Circuits.AddPeer("c", "akka.tcp://b@b:1/user/second");
        });

        Assert.Equal("abc", Quorum());
    }

    [Fact]
    public void A_reply_that_does_not_count_leaves_the_vote_to_the_other_name()
    {
        StartTwo("", () => A.Circuits.AddPeer("c", A.Replica));
        Behaviours["a"] = context => context.Sender.Tell(Asked.Count(name => name == "a") - 1);

        Assert.Equal("bc", Quorum(new() { Counts = vote => vote == 1, Needed = _ => 2 }));
    }

    [Fact]
    public void With_keys_a_liar_that_claims_the_process_of_a_member_does_not_take_its_vote()
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        UseKeys();
        Array.ForEach(["a", "b", "c"], name => StartMember(name));
        var (liar, honest) = (NodeOf("b"), NodeOf("c"));
        var incarnation = liar.GetType().GetField("<Incarnation>k__BackingField", Private)!;
        incarnation.SetValue(liar, incarnation.GetValue(honest));
        Behaviours["b"] = Answer(0);
        Pass(1);

        Assert.Equal("ac", Quorum(new() { AgreeOn = vote => vote, Needed = _ => 2 }));

        object NodeOf(string name)
        {
            var parts = typeof(PeerCircuits).GetProperty("Parts", Private)!.GetValue(Network.Nodes[name].Circuits)!;
            return parts.GetType().GetProperty("Context")!.GetValue(parts)!;
        }
    }

    private void StartTwo(string hocon, Action addThird)
    {
        StartMember("a", hocon);
        StartMember("b", hocon);
        addThird();
        Array.ForEach(["d", "e"], name => A.Circuits.AddPeer(name, VirtualNode.AddressOf(name)));
        Pass(1);
    }

    private NoQuorumException NoQuorum() => Failure(new() { Timeout = Seconds(1) }, seconds: 1.1);
}
