using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

public sealed class StateComparerTests
{
    [Fact]
    public void A_dictionary_differs_if_one_of_its_entries_does()
    {
        Dictionary<string, int> sent = new() { ["a"] = 1, ["b"] = 2 };

        Assert.True(AreEqual(sent, new Dictionary<string, int> { ["b"] = 2, ["a"] = 1 }));
        Assert.False(AreEqual(sent, new Dictionary<string, int> { ["a"] = 1, ["b"] = 3 }));
        Assert.False(AreEqual(sent, new Dictionary<string, int> { ["a"] = 1, ["c"] = 2 }));
    }

    [Fact]
    public void Only_a_set_may_arrive_in_another_order()
    {
        Assert.True(AreEqual(new HashSet<int> { 1, 2 }, new HashSet<int> { 2, 1 }));
        Assert.False(AreEqual(new HashSet<int> { 1, 2 }, new HashSet<int> { 3, 1 }));
        Assert.False(AreEqual(new List<int> { 1, 2 }, new List<int> { 2, 1 }));
    }

    [Fact]
    public void A_subtype_differs_from_its_base_type() => Assert.False(AreEqual(new Vote(1), new LateVote(1)));

    private static bool AreEqual(object sent, object read) => StateComparer.AreEqual(sent, read, out _);

    private record Vote(int View);

    private sealed record LateVote(int View) : Vote(View);
}
