namespace CretoAkka.Tests.Payloads;

/// <summary>Fields whose type is a closed hierarchy.</summary>
public sealed class HierarchyTests : CodecTest
{
    [Fact]
    public void A_tree_may_have_32_levels()
    {
        Assert.Equal(Tree(32), Pass(Tree(32)));
        Assert.Contains("depth", Refusal(Tree(33)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_advice_for_a_generic_hierarchy_names_the_registrations_that_it_needs()
    {
        var reply = new Reply(new Ok<int>(7));

        Assert.Matches(@"call RegisterMessage<\S*Ok<\S*>>.. and RegisterMessage<\S*Failed<\S*>>.. on", Refusal(reply));

        Codec.Register(table => table.With(typeof(Ok<int>), typeof(Failed<int>)));
        Assert.Equal(reply, Pass(reply));
    }

    private static Item Tree(int levels) => levels == 1 ? new Leaf() : new Branch(Tree(levels - 1));

    private closed record Item;

    private sealed record Leaf : Item;

    private sealed record Branch(Item Below) : Item;

    private closed record Result<T>;

    private sealed record Ok<T>(T Value) : Result<T>;

    private sealed record Failed<T>(string Reason) : Result<T>;

    private sealed record Reply(Result<int> Result);
}
