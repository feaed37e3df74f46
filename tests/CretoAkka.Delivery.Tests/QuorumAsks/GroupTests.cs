using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Node a names the groups "left" of a, b and c, and "right" of a, d and e.</summary>
[Trait("Rule", "groups")]
public sealed class GroupTests : QuorumGroup
{
    private const string NoMembers = "creto.quorum.members = null";

    private string Groups => string.Join(", ", A.Circuits.GetGroups()
        .Select(group => $"{group.Name} {group.Margin} {string.Concat(group.Missing)}".Trim()));

    private IEnumerable<string> QuorumWarnings =>
        A.Warnings.Where(line => line.Contains("This node", StringComparison.Ordinal));

    [Theory]
    [InlineData("")]
    [InlineData(NoMembers)]
    public void The_statistics_and_the_log_follow_a_group_that_is_lost_and_comes_back(string hocon)
    {
        StartGroups(hocon);
        Assert.Equal("left 1, right 1", Groups);

        Kill("b");
        Assert.Equal(("left 0 b, right 1", true), (Groups, A.Circuits.GetGroups()[0].IsQuorumReached));
        Assert.Empty(QuorumWarnings);
        Kill("c");
        Kill("d"); // The declared members lose their quorum, but no further group does.
        Assert.Equal(("left -1 bc, right 0 d", false), (Groups, A.Circuits.GetGroups()[0].IsQuorumReached));
        Assert.Matches("no quorum in 1 of 2 groups: left. Bring back .*: b, c$", Assert.Single(QuorumWarnings));
        Assert.Contains(A.Warnings, line => line.Contains("Circuit d ", StringComparison.Ordinal));
        Kill("e");
        Assert.Matches("no quorum in 2 of 2 groups: left and right. .*: b, c, d, e$", QuorumWarnings.Last());

        foreach (var name in "bcde")
            StartMember($"{name}", hocon);
        Pass(10);

        Assert.Equal(("left 1, right 1", 3), (Groups, QuorumWarnings.Count()));
        Assert.Matches(@"a quorum in each of its groups, after \d", QuorumWarnings.Last());
    }

    [Theory]
    [InlineData("")]
    [InlineData(NoMembers)]
    public void An_operator_cannot_take_the_last_quorum_of_a_group_by_mistake(string hocon)
    {
        StartGroups(hocon);
        Assert.Equal(CommandReply.Done, A.Circuits.ForceOpen("b"));

        Assert.Equal(CommandReply.BudgetSpent, A.Circuits.ForceOpen("c"));
        Assert.Equal(CommandReply.Done, ForceAndReset("d"));
        Assert.Equal(CommandReply.Done, ForceAndReset("c", overrides: true));
        Assert.Equal((true, false), (A.Circuits.RemoveGroup("left"), A.Circuits.RemoveGroup("left")));
        Assert.Equal(CommandReply.Done, ForceAndReset("c"));
    }

    [Fact]
    public async Task Two_operators_at_once_leave_a_group_its_quorum()
    {
        StartGroups(NoMembers);
        for (var round = 0; round < 200; round++)
        {
            using var start = new Barrier(2);
            var replies = await Task.WhenAll("bc".Select(name => Task.Run(() =>
            {
                start.SignalAndWait();
                return A.Circuits.ForceOpen($"{name}");
            })));

            Assert.Single(replies, CommandReply.Done);
            _ = (A.Circuits.Reset("b"), A.Circuits.Reset("c"));
        }
    }

    [Fact]
    public void A_group_limits_no_trips_and_its_members_are_asked_through_open_circuits()
    {
        StartGroups(NoMembers);

        foreach (var name in "bcde")
            Trip($"{name}");

        Assert.All("bcde", name => Assert.Equal(CircuitState.Open, A.Circuits.GetState($"{name}")));
        Assert.Equal("bc", Quorum(new() { Among = ["b", "c"] }, seconds: 0.5));
    }

    [Theory]
    [InlineData("y", true)]
    [InlineData("z", false)]
    public void A_call_probes_an_open_member_early_only_while_its_group_needs_it(string failing, bool isProbed)
    {
        StartGroups(NoMembers);
        A.Circuits.SetGroup("called", ["a", "x", "y"]);
        Assert.True(Call("y", succeeds: true));
        Trip("x");
        Pass(2);
        Assert.False(Call("x", succeeds: false));

        Call(failing, succeeds: false);

        Assert.Equal(isProbed, Call("x", succeeds: true));
    }

    [Fact]
    public void A_member_that_is_no_peer_is_missing_and_declared_weights_count()
    {
        StartGroups();

        A.Circuits.SetGroup("left", ["x", "c", "b", "b"]);
        Assert.Equal("left 0 x, right 1", Groups);
        A.Circuits.SetMembership(1, new Dictionary<PeerId, long> { ["a"] = 5, ["x"] = 2 });
        Assert.Equal("left -1 x, right 3", Groups);
        A.Circuits.AddPeer("x");
        A.Circuits.RemovePeer("e");

        Assert.Equal("left 1, right 2 e", Groups);
    }

    [Theory]
    [InlineData("", "b")]
    [InlineData("", "never-added")]
    [InlineData(NoMembers, "b")]
    [InlineData(NoMembers, "never-added")]
    public void A_member_without_an_address_stays_missing_when_it_is_sent_a_message(string hocon, string member)
    {
        StartGroups(hocon);
        A.Circuits.SetGroup("left", ["a", member, "c"]);
        A.Circuits.RemovePeer("b");

        A.Circuits.Send(member, "heartbeat");
        Pass(5);

        Assert.Equal($"left 0 {member}, right 1", Groups);
        Assert.NotEqual(PeerReach.Reached, A.Circuits.FindPeer(member)?.Reach);
        Assert.Equal(CommandReply.BudgetSpent, A.Circuits.ForceOpen("c"));
    }

    [Fact]
    public void Without_its_last_group_a_node_tells_of_the_declared_members_again()
    {
        StartGroups();
        A.Circuits.RemoveGroup("left");
        A.Circuits.RemoveGroup("right");

        Array.ForEach(["b", "c", "d"], Kill);

        Assert.Empty(A.Circuits.GetGroups());
        Assert.Matches("lost its quorum: it reaches 2 of 5 members", Assert.Single(QuorumWarnings));
    }

    [Fact]
    public void A_group_without_a_name_or_members_is_refused_and_the_old_one_stays()
    {
        StartGroups();

        Assert.Throws<ArgumentException>("name", () => A.Circuits.SetGroup("", ["a"]));
        Assert.Throws<ArgumentException>("members", () => A.Circuits.SetGroup("left", []));
        Assert.Throws<ArgumentNullException>("members", () => A.Circuits.SetGroup("left", null!));
        Assert.Throws<ArgumentNullException>("name", () => A.Circuits.RemoveGroup(null!));

        Assert.Equal("left 1, right 1", Groups);
    }

    private void StartGroups(string hocon = "")
    {
        StartGroup(hocon);
        A.Circuits.SetGroup("right", ["a", "d", "e"]);
        A.Circuits.SetGroup("left", ["a", "b", "c"]);
        Pass(1);
    }

    private void Kill(string name)
    {
        Network.Nodes[name].Kill();
        Pass(8);
    }

    private CommandReply ForceAndReset(PeerId peer, bool overrides = false)
    {
        var reply = A.Circuits.ForceOpen(peer, overrideBudget: overrides);
        A.Circuits.Reset(peer);
        return reply;
    }

    private void Trip(PeerId peer)
    {
        for (var i = 0; i < 5; i++)
            Call(peer, succeeds: false);
    }

    // Returns whether the call was admitted.
    private bool Call(PeerId peer, bool succeeds) => A.Circuits.TryAcquire(peer, out var permit)
        && A.Circuits.Complete(permit, succeeds ? Outcome.Success : Outcome.Failure) == CompletionReply.Recorded;
}
