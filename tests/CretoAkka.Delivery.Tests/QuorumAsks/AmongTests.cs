using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Calls that name the nodes to ask. Each letter is a node.</summary>
[Trait("Rule", "groups")]
public sealed class AmongTests : QuorumGroup
{
    [Theory]
    [InlineData("cde", null, "cd", "cde")]
    [InlineData("ead", null, "ad", "ade")]
    [InlineData("a", null, "a", "a")]
    [InlineData("bbbde", null, "bd", "bde")]
    [InlineData("cxe", null, "ce", "ce")]
    [InlineData("abc", "cde", "abcd", "abcde")]
    [InlineData("bc", "bc", "bc", "bc")]
    [InlineData(null, "de", "abcde", "abcde")]
    public void Each_named_node_is_asked_once_and_each_set_needs_its_quorum(
        string? among, string? andAmong, string quorum, string asked)
    {
        StartGroup();

        Assert.Equal(quorum, Quorum(Among(among, andAmong)));

        Assert.Equal(asked, string.Concat(Asked.Order()));
        Assert.Null(A.Circuits.FindPeer("x"));
    }

    [Fact]
    public void Calls_with_and_without_named_nodes_do_not_affect_each_other()
    {
        StartGroup();

        Assert.Equal(["abc", "cd", "abc", "ad"], [Quorum(), Quorum(Among("cde")), Quorum(), Quorum(Among("ead"))]);
    }

    [Fact]
    public void A_node_without_declared_members_asks_others_although_its_own_replica_is_unknown()
    {
        StartGroup("creto.quorum.members = null", addsSelf: false);

        Assert.Equal("bc", Quorum(Among("bcd")));
        Assert.Matches("name them in Among", Assert.Throws<InvalidOperationException>(() => Quorum()).Message);
    }

    [Fact]
    public void The_failure_says_what_each_set_needed_and_what_became_of_each_node()
    {
        StartGroup();
        Behaviours["d"] = Behaviours["e"] = Answer();

        var failure = Failure(Among("abc", "bcde") with { Timeout = Seconds(1) }, seconds: 1.1);

        Assert.StartsWith(
            "The replies to a string have the weight 3 of the needed 2 in Among and 2 of the needed 3 in AndAmong, and "
            + "the time is up. With fault-model = crash, the quorum is 2 of 3 in Among and 3 of 4 in AndAmong. a: its",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Equal("it has not answered", failure.Reasons["e"]);
        Assert.Equal((5, 3), (failure.Reasons.Count, failure.Replies.Count));
    }

    [Fact]
    public void The_fault_model_applies_to_each_set()
    {
        StartGroup("creto.quorum.fault-model = byzantine");
        Behaviours["b"] = Answer("wrong");

        Assert.Equal("acde", Quorum(Among("abcde", "acd")));
        Assert.Contains(
            "byzantine, the quorum is 4 of 5 in the declared members and 2 of 2 in AndAmong.",
            Failure(Among(null, "bc")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_declared_weight_counts_and_any_other_node_weighs_one()
    {
        StartGroup();
        A.Circuits.SetMembership(1, new Dictionary<PeerId, long> { ["a"] = 1, ["e"] = 3 });

        Assert.Equal("bce", Quorum(Among("bce")));
        Assert.Equal("bc", Quorum(Among("bcd")));
    }

    [Theory]
    [InlineData("11222", null)]
    [InlineData("12221", "bcd")]
    [InlineData("11211", "abde")]
    public void Both_sets_must_agree_on_one_value(string answers, string? quorum)
    {
        StartGroup();
        foreach (var (name, answer) in "abcde".Zip(answers))
            Behaviours[$"{name}"] = Answer(answer - '0');
        var options = Among("abc", "cde") with { AgreeOn = reply => reply };

        if (quorum is null)
            Assert.Contains("cannot reach it any more", Failure(options).Message, StringComparison.Ordinal);
        else
            Assert.Equal(quorum, Quorum(options));
    }

    [Fact]
    public void Needed_applies_to_each_set()
    {
        StartGroup();

        Assert.Equal("abd", Quorum(Among("ab", "de") with { Needed = _ => 1 }));
        Assert.Equal("bcde", Quorum(Among("b", "cde") with { Needed = rule => rule.Total }));
        Assert.Throws<ArgumentException>(() => Quorum(Among("abc", "de") with { Needed = _ => 3 }));
    }

    [Fact]
    public void A_hedged_read_asks_a_quorum_of_each_set_and_goes_on_after_a_death()
    {
        StartGroup();
        var options = Among("bc", "cde") with { Hedge = true };
        for (var i = 0; i < 20; i++)
            Quorum(options);
        Asked.Clear();
        Assert.Equal(("bcd", "bcd"), (Quorum(options), string.Concat(Asked)));

        Network.Nodes["d"].Kill();

        Assert.Equal("bce", Quorum(options, seconds: 0.5));
    }

    [Fact]
    public void With_keys_the_replies_of_nodes_that_are_not_declared_count_too()
    {
        UseKeys();
        StartGroup();
        A.Circuits.SetMembership(1, ["a", "b", "c"]);

        Assert.Equal("abde", Quorum(Among("ab", "de")));
    }

    [Fact]
    public void A_list_that_changes_after_the_start_does_not_change_the_call()
    {
        StartGroup();
        List<PeerId> replicas = ["c", "d", "e"];

        var call = Begin(new() { Among = replicas });
        replicas.Clear();

        Assert.Equal("cd", Names(End(call)));
    }

    [Fact]
    public void An_empty_set_or_name_is_refused()
    {
        StartGroup();

        Assert.All(
            [Among(""), Among("abc", ""), new() { Among = ["b", default] }],
            one => Assert.Matches("Among must name", Assert.Throws<ArgumentException>(() => Quorum(one)).Message));
        Assert.Empty(Asked);
    }

    private static AskQuorumOptions<int> Among(string? first, string? second = null) =>
        new() { Among = SetOf(first), AndAmong = SetOf(second) };

    private static List<PeerId>? SetOf(string? names) => names?.Select(name => (PeerId)$"{name}").ToList();
}
