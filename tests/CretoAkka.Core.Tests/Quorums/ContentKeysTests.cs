using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

public sealed class ContentKeysTests
{
    private static readonly Func<byte, object?>[] Shapes =
    [
        one => (1, new[] { one }),
        one => KeyValuePair.Create("key", new[] { one }),
        one => new { Digest = new[] { one } },
        one => new Signed([one], View: 1),
        one => new Signed([1], View: one),
        one => new List<byte[]?> { null, new[] { one } },
        one => new Dictionary<string, byte[]> { ["key"] = [one] },
    ];

    [Fact]
    public void Keys_agree_exactly_if_they_have_the_same_content() => Assert.All(Shapes, shape =>
    {
        Assert.True(Agree(shape(1), shape(1)));
        Assert.False(Agree(shape(1), shape(2)));
        Assert.False(Agree(shape(1), null));
        Assert.False(Agree(null, shape(1)));
    });

    [Fact]
    public void The_order_of_the_items_counts_unless_both_keys_are_sets()
    {
        Assert.True(Agree(new HashSet<int> { 1, 2 }, new HashSet<int> { 2, 1 }));
        Assert.False(Agree(new List<int> { 1, 2 }, new List<int> { 2, 1 }));
        Assert.False(Agree(new HashSet<int> { 1, 2 }, new List<int> { 2, 1 }));
    }

    [Fact]
    public void A_class_without_an_Equals_of_its_own_agrees_only_with_itself() =>
        Assert.False(Agree(new Opaque(), new Opaque()));

    private static bool Agree(object? first, object? second)
    {
        var keys = new ContentKeys();
        var number = keys.NumberOf(first);
        return number == keys.NumberOf(second);
    }

    private record Digested(byte[] Digest);

    private sealed record Signed(byte[] Digest, int View) : Digested(Digest);

    private sealed class Opaque;
}
