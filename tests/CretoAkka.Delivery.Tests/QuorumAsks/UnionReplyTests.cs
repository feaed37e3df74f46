using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Members a and c answer with a case alone, and the others with the union.</summary>
public sealed class UnionReplyTests : QuorumGroup
{
    public UnionReplyTests()
    {
        StartGroup();
        foreach (var node in Network.Nodes.Values)
            node.Circuits.RegisterMessage<Reply>();
        Behaviours["a"] = Answer(new Granted(1));
        Behaviours["b"] = Answer((Reply)new Denied(1));
        Behaviours["c"] = Answer(new Granted(1));
        Behaviours["d"] = Answer((Reply)new Granted(1));
        Behaviours["e"] = Answer((Reply)new Granted(2));
    }

    [Fact]
    public void A_case_counts_as_its_union()
    {
        var replies = Ask<Reply>(new() { Counts = reply => reply is Granted });

        Assert.Equal("acd", string.Concat(replies.Keys));
        Assert.All(replies.Values, reply => Assert.Equal(new Granted(1), reply.Value));
    }

    [Fact]
    public void A_case_counts_as_its_nullable_union() => Assert.Equal("abc", string.Concat(Ask<Reply?>(new()).Keys));

    [Fact]
    public void A_union_counts_as_its_case() => Assert.Equal("acd", string.Concat(Ask<Granted>(new()).Keys));

    [Fact]
    public void Both_forms_of_a_reply_agree() =>
        Assert.Equal("acd", string.Concat(Ask<object>(new() { AgreeOn = reply => reply }).Keys));

    [Fact]
    public void The_failure_names_cases_and_not_their_unions()
    {
        var failure = Assert.Throws<NoQuorumException>(() => Ask<Granted>(new() { Needed = rule => rule.Total }));

        Assert.Matches(@"^The replies to a \S*Granted ", failure.Message);
        Assert.Contains("b: it replied with a Denied.", failure.Message, StringComparison.Ordinal);
    }

    private IReadOnlyDictionary<PeerId, T> Ask<T>(AskQuorumOptions<T> options) =>
        End(A.Circuits.AskQuorum((Reply)new Granted(0), options));

    private union Reply(Granted, Denied);

    private sealed record Granted(int Term);

    private sealed record Denied(int Term);
}
