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

    private static readonly Gen<(int Member, int Key)[]> Replies =
        Gen.Select(Gen.Int[0, 6], Gen.Int[Refusal, 2]).Array[0, 14];

    [Fact]
    public void The_tally_agrees_with_the_first_reply_of_each_member() =>
        Gen.Select(Weights, Gen.Int[1, 100], Replies).Seeded().Sample((weights, percent, replies) =>
        {
            var tally = new QuorumTally(weights, NeededOf(weights, percent));
            var first = new Dictionary<int, int>();
            foreach (var (member, key) in replies.Where(reply => reply.Member < weights.Length))
            {
                Apply(tally, first, member, key);

                var open = Sum(weights, Enumerable.Range(0, weights.Length).Except(first.Keys));
                var agreeing = Enumerable.Range(0, weights.Length).Where(tally.Agrees).ToList();
                Assert.Equal(Agreed(weights, first), tally.Agreed);
                Assert.Equal(Agreed(weights, first) >= tally.Needed, tally.IsReached);
                Assert.Equal(Agreed(weights, first) + open < tally.Needed, tally.IsImpossible);
                Assert.Equal(tally.Agreed, Sum(weights, agreeing));
                Assert.InRange(agreeing.Select(one => first[one]).Distinct().Count(), 0, 1);
            }
        }, iter: RandomRuns.Of(5_000));

    [Fact]
    public void The_plan_asks_the_fastest_members_until_the_expected_replies_would_do() =>
        Gen.Select(Weights, Gen.Int[1, 100], Gen.Int[0, 5].Array[7], Replies).Seeded().Sample(
            (weights, percent, times, replies) =>
            {
                var tally = new QuorumTally(weights, NeededOf(weights, percent));
                var plan = new HedgePlan(tally, [.. times.Take(weights.Length).Select(ForecastOf)]);
                var unasked = new Queue<int>(
                    Enumerable.Range(0, weights.Length).OrderBy(m => (times[m] == 0, times[m])));
                var (first, expected, now) = (new Dictionary<int, int>(), new List<int>(), TimeSpan.Zero);
                foreach (var (member, key) in replies.Prepend((int.MaxValue, 0)))
                {
                    if (member < weights.Length && !unasked.Contains(member))
                        Apply(tally, first, member, key);
                    else if (plan.LateAt is { } late)
                        (now, expected) = (late, []);
                    var next = new List<int>();
                    while (Agreed(weights, first) + Sum(weights, expected.Except(first.Keys)) < tally.Needed
                        && unasked.TryDequeue(out var fastest))
                    {
                        next.Add(fastest);
                        expected.AddRange(times[fastest] == 0 ? [] : [fastest]);
                    }

                    Assert.Equal(next, plan.Next(now));
                    Assert.True(plan.LateAt > now || unasked.Count == 0 || tally.IsReached);
                }
            },
            iter: RandomRuns.Of(5_000));

    [Fact]
    public void One_stale_member_gets_a_spare_request_and_the_plan_waits_for_the_slowest_of_the_others()
    {
        var stale = ForecastOf(9) with { IsStale = true };
        var plan = new HedgePlan(new([1, 1, 1, 1], 2), [stale, ForecastOf(2), stale, ForecastOf(1)]);

        Assert.Equal([3, 1, 0], plan.Next(TimeSpan.Zero));
        Assert.Equal(TimeSpan.FromSeconds(2), plan.LateAt);
        Assert.Empty(plan.Next(TimeSpan.FromSeconds(1)));
    }

    // The time 0 stands for a member of which nothing is known.
    private static AnswerForecast ForecastOf(int seconds) =>
        seconds == 0 ? default : new(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(seconds), IsStale: false);

    private static Int128 NeededOf(long[] weights, int percent) =>
        Int128.Max(1, Sum(weights, Enumerable.Range(0, weights.Length)) * percent / 100);

    private static void Apply(QuorumTally tally, Dictionary<int, int> first, int member, int key)
    {
        first.TryAdd(member, key);
        if (key == Refusal)
            tally.Exclude(member);
        else
            tally.Count(member, key == 0 ? null : new[] { key });
    }

    private static Int128 Agreed(long[] weights, Dictionary<int, int> first) => first
        .Where(reply => reply.Value != Refusal).GroupBy(reply => reply.Value, reply => reply.Key)
        .Select(group => Sum(weights, group)).DefaultIfEmpty().Max();

    private static Int128 Sum(long[] weights, IEnumerable<int> members) =>
        members.Aggregate(Int128.Zero, (sum, member) => sum + weights[member]);
}
