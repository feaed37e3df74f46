using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>The order in which members ping a peer that has recovered.</summary>
[Trait("Rule", "advice")]
public class TurnTests
{
    [Theory]
    [InlineData(2, 50, 50)]
    [InlineData(4, 50, 150)]
    [InlineData(16, 50, 750)]
    [InlineData(31, 50, 1500)]
    [InlineData(64, 23.8, 1500)]
    [InlineData(1001, 1.5, 1500)]
    public void Members_ping_one_after_the_other_within_a_second_and_a_half(
        int members, double apart, double last)
    {
        var turns = Others(members, "n1").Select(self => Turn(members, self, "n1")).Order().ToList();
        Assert.Equal(apart, turns[0], 0.05);
        Assert.Equal(last, turns[^1], 0.05);
        Assert.All(turns.Zip(turns.Skip(1)), pair => Assert.Equal(apart, pair.Second - pair.First, 0.05));
    }

    [Fact]
    public void Each_peer_is_pinged_first_by_a_different_member()
    {
        var first = Enumerable.Range(0, 7)
            .Select(peer => Others(7, $"n{peer}").MinBy(self => Turn(7, self, $"n{peer}")));
        Assert.Equal(7, first.Distinct().Count());
    }

    [Fact]
    public void The_member_whose_name_follows_that_of_the_peer_goes_first() =>
        Assert.Equal(50, Turn(4, "n2", "n1"), 0.05);

    [Fact]
    public void A_non_member_is_pinged_at_once() => Assert.Equal(0, Turn(4, "n0", "x"));

    private static IEnumerable<string> Others(int members, string peer) =>
        Enumerable.Range(0, members).Select(i => $"n{i}").Where(name => name != peer);

    private static double Turn(int members, string self, string peer) => new Membership(
        1, self, Enumerable.Range(0, members).ToDictionary(i => $"n{i}", _ => 1L), FaultModel.Byzantine)
        .TurnOf(peer).TotalMilliseconds;
}
