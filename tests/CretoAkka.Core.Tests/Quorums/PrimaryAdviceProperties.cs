using CretoAkka.Core.Quorums;
using CsCheck;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>
/// This node is n0. Correct members report what they see. Up to f Byzantine members send anything, in any order.
/// </summary>
[Trait("Rule", "advice")]
public class PrimaryAdviceProperties
{
    private const string Primary = "n1";

    private static readonly TimeSpan Now = TimeSpan.FromSeconds(10);
    private static readonly PrimaryReport True = new(Primary, 5, Now + TimeSpan.FromSeconds(1));

    private static readonly Gen<(int Author, PrimaryReport? Report)> Lies = Gen.Select(
        Gen.Int[0, 12],
        Gen.Int[0, 12],
        Gen.Long[4, 6],
        Gen.Int[0, 20],
        Gen.Bool,
        (author, primary, view, until, isWithdrawn) => (author, isWithdrawn
            ? (PrimaryReport?)null
            : new($"n{primary}", view, TimeSpan.FromSeconds(until))));

    private static readonly Gen<long[]> Weights = Gen.OneOf(
        Gen.Int[4, 13].Select(n => Enumerable.Repeat(1L, n).ToArray()), Gen.Long[1, 9].Array[4, 13]);

    [Fact]
    public void Up_to_f_lying_members_cannot_trigger_the_advice() =>
        Gen.Select(Weights, Lies.Array[0, 60]).Seeded().Sample((weights, lies) =>
        {
            var advice = Begin(weights);
            var liars = Liars(advice.Membership!, without: 0);
            foreach (var (author, report) in lies)
            {
                if (liars.Contains($"n{author}") || author >= weights.Length)
                    advice = advice.Take($"n{author}", report);
                Assert.False(advice.Stands(Now));
                Assert.True(advice.Reports.Count < weights.Length);
            }
        }, iter: RandomRuns.Of(10_000));

    [Fact]
    public void Up_to_f_lying_members_cannot_suppress_the_advice_when_the_primary_has_failed() =>
        Gen.Select(Gen.Int[4, 13], Lies.Array[0, 60], Gen.Int[0, 59]).Seeded().Sample((size, lies, when) =>
        {
            var advice = Begin([.. Enumerable.Repeat(1L, size)]);
            var liars = Liars(advice.Membership!, without: 1); // The failed primary is one of the f.
            var correct = Enumerable.Range(2, size - 2).Select(i => $"n{i}").Where(n => !liars.Contains(n)).ToList();
            foreach (var (turn, (author, report)) in lies.Index())
            {
                if (turn == when)
                    advice = correct.Aggregate(advice, (a, member) => a.Take(member, True));
                if (author is 0 or 1 || liars.Contains($"n{author}") || author >= size)
                    advice = advice.Take($"n{author}", report);
                Assert.True(turn < when || advice.Stands(Now));
            }
        }, iter: RandomRuns.Of(10_000));

    private static PrimaryAdvice Begin(long[] weights) => PrimaryAdvice.None
        .Under(BudgetOf.Weighing(1, FaultModel.Byzantine, weights)).Begin(Primary, 5).Suspect(true);

    // Picks Byzantine members, starting from the last, up to the tolerated weight minus that of other faulty members.
    private static HashSet<string> Liars(Membership members, long without)
    {
        var (liars, left) = (new HashSet<string>(), members.Rule.Faulty - without);
        for (var i = members.Weights.Count - 1; i > 0; i--)
        {
            var (name, weight) = ($"n{i}", members.WeightOf($"n{i}"));
            if (weight > left || (name == Primary && without > 0))
                continue;
            liars.Add(name);
            left -= weight;
        }
        return liars;
    }
}
