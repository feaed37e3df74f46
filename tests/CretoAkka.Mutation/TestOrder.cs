using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace CretoAkka.Mutation;

/// <summary>Orders the tests of a mutant so that a likely killer runs early. Thread-safe.</summary>
internal sealed partial class TestOrder
{
    // The seconds that any test costs beside its own.
    private const double Overhead = 0.05;

    private const int WeightOfName = 10;
    private const int WeightOfChange = 100;

    private readonly Dictionary<string, List<Test>> _byFile = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string File, string Test), int> _kills = [];
    private readonly ConcurrentDictionary<string, bool> _killers = new(StringComparer.Ordinal);

    // A test is about a file if it covers mutants that few other tests cover, if the two names share a word, and above
    // all if it was written with the change.
    public TestOrder(List<Mutant> mutants, List<Test> tests, IReadOnlySet<string> changedTests)
    {
        var counts = tests.SelectMany(test => test.CoveredKeys).CountBy(key => key, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var file in mutants.GroupBy(mutant => mutant.File, mutant => mutant.Key, StringComparer.Ordinal))
        {
            var words = WordsOf(Path.GetFileNameWithoutExtension(file.Key));
            _byFile[file.Key] =
            [
                .. from test in tests
                   where file.Any(test.CoveredKeys.Contains)
                   let weight = RarityOf(file.Where(test.CoveredKeys.Contains)) + RarityOf(test.CoveredKeys)
                   let isNamed = words.Overlaps(WordsOf(test.Name.Split('.')[^2]))
                   let isChanged = changedTests.Contains(test.Name.Split('.')[^2])
                   let cost = Math.Sqrt(test.Duration.TotalSeconds + Overhead)
                   orderby weight * (isNamed ? WeightOfName : 1) * (isChanged ? WeightOfChange : 1) / cost descending
                   select test,
            ];
        }

        double RarityOf(IEnumerable<string> keys) => keys.Sum(key => 1.0 / counts[key]);
    }

    [GeneratedRegex("[A-Z][a-z]+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Word { get; }

    /// <summary>Returns the tests that cover any mutant of a file, and first those that have killed one.</summary>
    public IEnumerable<Test> Of(string file) => _byFile[file]
        .OrderByDescending(test => (_kills.GetValueOrDefault((file, test.Name)), _killers.ContainsKey(test.Name)));

    public void OnKill(Mutant mutant, Test killer)
    {
        _kills.AddOrUpdate((mutant.File, killer.Name), 1, (_, count) => count + 1);
        _killers[killer.Name] = true;
    }

    private static HashSet<string> WordsOf(string name) => [.. Word.Matches(name).Select(word => word.Value)];
}
