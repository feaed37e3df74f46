using CretoAkka.Core.Quorums;
using CsCheck;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>This node is n0. Up to f Byzantine members report anything, in any order.</summary>
[Trait("Rule", "advice")]
public class PeerReportsProperties
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(10);

    private static readonly Gen<(int Author, string[] Failing)> Lies = Gen.Select(
        Gen.Int[0, 12], Gen.Int[0, 12].Select(i => $"n{i}").Array[0, 13]);

    [Fact]
    public void Up_to_f_lying_members_cannot_make_a_peer_count_as_failing_or_recovered() =>
        Gen.Select(Gen.Int[4, 13], Lies.Array[0, 60]).Seeded().Sample((size, lies) =>
        {
            var reports = PeerReports.None.Under(BudgetOf.Members(size));
            foreach (var (author, failing) in lies.Where(lie => lie.Author >= size - ((size - 1) / 3)))
            {
                var step = reports.Take($"n{author}", failing, Now * 2, Now);
                Assert.Empty(step.Failing);
                Assert.Empty(step.Back);
                reports = step.Next;
            }
        }, iter: RandomRuns.Of(10_000));

    [Fact]
    public void Up_to_f_lying_members_cannot_hide_a_failure_or_a_recovery() =>
        Gen.Select(Gen.Int[4, 13], Lies.Array[0, 60]).Seeded().Sample((size, lies) =>
        {
            var reports = PeerReports.None.Under(BudgetOf.Members(size));
            var correct = Enumerable.Range(2, size - 2).Where(i => !IsLiar(i, size)).Select(i => $"n{i}").ToList();
            foreach (var report in (string[][])[["n1"], []])
            {
                reports = correct.Aggregate(reports, (r, member) => r.Take(member, report, Now * 2, Now).Next);
                foreach (var (author, failing) in lies.Where(lie => IsLiar(lie.Author, size)))
                    reports = reports.Take($"n{author}", failing, Now * 2, Now).Next;
                Assert.Equal(report.Length > 0, reports.IsFailing("n1", Now));
                Assert.Equal(report.Length == 0, reports.IsBack("n1", Now));
            }
        }, iter: RandomRuns.Of(10_000));

    // The last f - 1 members are Byzantine. The failed peer, n1, also counts towards f.
    private static bool IsLiar(int member, int size) => member < size && member > size - ((size - 1) / 3);
}
