using CretoAkka.Core.Latency;
using CretoAkka.Core.Quorums;
using CsCheck;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>
/// Compares counting and hedging with models that work everything out again from the list of replies.
/// </summary>
[Trait("Rule", "isolation-budget")]
public sealed class QuorumTallyModel
{
    private const int Refusal = -1;

    private static readonly Gen<long[]> Weights =
        Gen.OneOf(Gen.Long[1, 4].Array[1, 7], Gen.Long[long.MaxValue / 2, long.MaxValue].Array[1, 7]);

    // One set, or two. The bits of a member say to which of the two sets it belongs.
    private static readonly Gen<VoterSet[]> Sets = Gen
        .Select(Weights, Gen.Int[1, 100], Gen.Bool, Gen.Int[1, 3].Array[7])
        .Select((weights, percent, isJoint, bits) => (isJoint ? [1, 2] : new[] { 3 })
            .Select(set => weights.Select((weight, member) => (bits[member] & set) == 0 ? 0 : weight).ToArray())
            .Where(set => set.Any(weight => weight > 0))
            .Select(set => new VoterSet(set, Int128.Max(1, Sum(set, Enumerable.Range(0, set.Length)) * percent / 100)))
            .ToArray());

    private static readonly Gen<(int Member, int Key)[]> Replies =
        Gen.Select(Gen.Int[0, 6], Gen.Int[Refusal, 2]).Array[0, 14];

    [Fact]
    public void The_tally_agrees_with_the_first_reply_of_each_member() =>
        Gen.Select(Sets, Replies).Seeded().Sample((sets, replies) =>
        {
            var (tally, first) = (new QuorumTally(sets), new Dictionary<int, int>());
            var all = Enumerable.Range(0, sets[0].Weights.Length).ToList();
            foreach (var (member, key) in replies.Where(reply => reply.Member < all.Count))
            {
                Apply(tally, first, member, key);

                var groups = Enumerable.Range(0, 4).Select(one => first.Keys.Where(m => first[m] == one)).ToList();
                var agreeing = all.FindAll(tally.Agrees);
                Assert.Equal(groups.Min(group => Lack(sets, group)), Lack(sets, agreeing));
                Assert.Equal(Lack(sets, agreeing) == 0, tally.IsReached);
                Assert.Equal(
                    groups.TrueForAll(group => Lack(sets, group.Concat(all.Except(first.Keys))) > 0),
                    tally.IsImpossible);
                Assert.Equal(sets.Select(set => Sum(set.Weights, agreeing)), sets.Select((_, i) => tally.Agreed(i)));
                Assert.Contains(groups, group => group.Order().SequenceEqual(agreeing));
            }
        }, iter: RandomRuns.Of(5_000));

    [Fact]
    public void The_plan_asks_the_fastest_members_until_the_expected_replies_would_do() =>
        Gen.Select(Sets, Gen.Int[0, 5].Array[7], Replies).Seeded().Sample(
            (sets, times, replies) =>
            {
                var (tally, all) = (new QuorumTally(sets), Enumerable.Range(0, sets[0].Weights.Length).ToList());
                var plan = new HedgePlan(tally, [.. times.Take(all.Count).Select(ForecastOf)]);
                var unasked = all.OrderBy(m => (times[m] == 0, times[m])).ToList();
                var (first, expected, now) = (new Dictionary<int, int>(), new List<int>(), TimeSpan.Zero);
                foreach (var (member, key) in replies.Prepend((int.MaxValue, 0)))
                {
                    if (member < all.Count && !unasked.Contains(member))
                        Apply(tally, first, member, key);
                    else if (plan.DueAt is { } late)
                        (now, expected) = (late, []);
                    var next = new List<int>();
                    var hopedFor = all.Where(tally.Agrees).Concat(expected.Except(first.Keys));
                    foreach (var fastest in unasked.Where(m => Lack(sets, hopedFor.Append(m)) < Lack(sets, hopedFor)))
                    {
                        next.Add(fastest);
                        expected.AddRange(times[fastest] == 0 ? [] : [fastest]);
                    }
                    unasked.RemoveAll(next.Contains);

                    Assert.Equal(next, plan.Next(now));
                    Assert.True(plan.DueAt > now || unasked.Count == 0 || tally.IsReached || sets.Length > 1);
                }
            },
            iter: RandomRuns.Of(5_000));

    [Fact]
    public void One_stale_member_gets_a_spare_request_and_the_plan_waits_for_the_slowest_of_the_others()
    {
        var stale = ForecastOf(9) with { IsStale = true };
        var plan = new HedgePlan(new(new VoterSet([1, 1, 1, 1], 2)), [stale, ForecastOf(2), stale, ForecastOf(1)]);

        Assert.Equal([3, 1, 0], plan.Next(TimeSpan.Zero));
        Assert.Equal(TimeSpan.FromSeconds(2), plan.DueAt);
        Assert.Empty(plan.Next(TimeSpan.FromSeconds(1)));
    }

    // The time 0 stands for a member of which nothing is known.
    private static AnswerForecast ForecastOf(int seconds) =>
        seconds == 0 ? default : new(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(seconds), IsStale: false);

    private static void Apply(QuorumTally tally, Dictionary<int, int> first, int member, int key)
    {
        first.TryAdd(member, key);
        if (key == Refusal)
            tally.Exclude(member);
        else
            tally.Count(member, key == 0 ? null : key);
    }

    private static Int128 Lack(VoterSet[] sets, IEnumerable<int> members) =>
        sets.Aggregate(Int128.Zero, (lack, set) => lack + Int128.Max(0, set.Needed - Sum(set.Weights, members)));

    private static Int128 Sum(long[] weights, IEnumerable<int> members) =>
        members.Aggregate(Int128.Zero, (sum, member) => sum + weights[member]);
}
