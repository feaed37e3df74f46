using System.Collections.Concurrent;

namespace CretoAkka.Mutation;

/// <summary>Orders the tests of a mutant so that a likely killer runs early. Thread-safe.</summary>
internal sealed class TestOrder
{
    // The time that any test costs beside its own.
    private const double Overhead = 0.05;

    private readonly Dictionary<string, List<Test>> _byFile = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string File, string Test), int> _kills = [];

    // A test is about a file if it covers code of that file which few other tests cover.
    public TestOrder(List<Mutant> mutants, List<Test> tests)
    {
        var counts = tests.SelectMany(test => test.CoveredKeys).CountBy(key => key, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var file in mutants.GroupBy(mutant => mutant.File, mutant => mutant.Key, StringComparer.Ordinal))
        {
            _byFile[file.Key] =
            [
                .. from test in tests
                   let rarity = file.Where(test.CoveredKeys.Contains).Sum(key => 1.0 / counts[key])
                   where rarity > 0
                   orderby rarity / Math.Sqrt(test.Duration.TotalSeconds + Overhead) descending
                   select test,
            ];
        }
    }

    /// <summary>Returns the tests that cover any mutant of a file, and first those that have killed one.</summary>
    public IEnumerable<Test> Of(string file) =>
        _byFile[file].OrderByDescending(test => _kills.GetValueOrDefault((file, test.Name)));

    public void OnKill(Mutant mutant, Test killer) =>
        _kills.AddOrUpdate((mutant.File, killer.Name), 1, (_, count) => count + 1);
}
