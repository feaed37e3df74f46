using System.Collections.Concurrent;
using CsCheck;

namespace CretoAkka.Core.Tests;

public sealed class RandomRunsTests
{
    [Fact]
    public void Fixed_cases_differ_from_each_other_and_are_the_same_on_any_number_of_threads()
    {
        Assert.InRange(Draw(threads: 1).Distinct().Count(), 90, 100);
        Assert.Equal(Draw(threads: 1), Draw(threads: 2));
    }

    private static List<Guid> Draw(int threads)
    {
        var cases = new ConcurrentBag<Guid>();
        new RandomRuns.FixedCases<Guid>(Gen.Guid).Sample(cases.Add, iter: 100, threads: threads);
        return [.. cases.Order()];
    }
}
