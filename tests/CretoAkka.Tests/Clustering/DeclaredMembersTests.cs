using Akka.Cluster;

namespace CretoAkka.Tests.Clustering;

/// <summary>A node has a cluster sensor with its default options, and may have declared its members too.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class DeclaredMembersTests : ClusterTest
{
    [Theory]
    [InlineData("in a file", "a b c d")]
    [InlineData("before the node joins", "a b c d")]
    [InlineData("after the node has joined", "a b c d")]
    [InlineData("nowhere", "a b")]
    public async Task Declared_members_win_over_the_nodes_of_the_cluster(string declared, string expected)
    {
        var a = Node("a", more: declared == "in a file" ? "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }" : "");
        DeclareIf("before the node joins");
        await ReportUpAsync(a, to: a);
        DeclareIf("after the node has joined");

        await ReportUpAsync(Node("b"), to: a);

        Assert.Equal(expected, string.Join(' ', MembersOf(a)));

        void DeclareIf(string moment)
        {
            if (declared == moment)
                PeerCircuits.Get(a).SetMembership(1, ["a", "b", "c", "d"]);
        }
    }

    [Fact]
    public async Task Members_in_new_settings_replace_those_of_the_cluster_in_any_epoch()
    {
        var a = Node("a");
        await ReportUpAsync(a, to: a);
        await ReportUpAsync(Node("b"), to: a);
        var (circuits, before) = (PeerCircuits.Get(a), PeerCircuits.Get(a).Settings);

        circuits.UpdateSettings(before with
        {
            Quorum = before.Quorum with { Members = before.Quorum.Members.Add("a", 1).Add("c", 1) },
        });

        Assert.Equal(["a", "c"], MembersOf(a));
    }

    [Fact]
    public async Task A_declared_member_stays_a_peer_when_it_has_left()
    {
        var a = Node("a", more: "creto.quorum.members { a = 1, b = 1 }", keepsDowned: false);
        await ReportUpAsync(a, to: a);
        var b = await ReportUpAsync(Node("b"), to: a);

        await ReportAsync(new ClusterEvent.MemberRemoved(b.Copy(MemberStatus.Removed), MemberStatus.Down), to: a);

        Assert.Equal(["b"], PeersOf(a));
    }

    [Fact]
    public async Task The_late_removal_of_an_old_process_leaves_the_new_one_at_its_address()
    {
        var (a, b) = (Node("a", keepsDowned: false), Node("b"));
        await ReportUpAsync(a, to: a);
        var old = await ReportUpAsync(b, to: a);
        await b.Terminate();
        var next = await ReportUpAsync(Node("b", more: $"akka.remote.dot-netty.tcp.port = {old.Address.Port}"), to: a);

        await ReportAsync(new ClusterEvent.MemberRemoved(old.Copy(MemberStatus.Removed), MemberStatus.Down), to: a);
        Assert.Equal(("a b", "b"), (string.Join(' ', MembersOf(a)), string.Join(' ', PeersOf(a))));

        await ReportAsync(new ClusterEvent.MemberRemoved(next.Copy(MemberStatus.Removed), MemberStatus.Down), to: a);
        Assert.Equal(["a"], MembersOf(a));
    }
}
