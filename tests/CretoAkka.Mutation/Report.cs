namespace CretoAkka.Mutation;

/// <summary>Prints the survivors, and the score of each file.</summary>
internal static class Report
{
    private const int MaxCodeLength = 110;

    public static void Print(List<Verdict> all)
    {
        var tried = all.Where(verdict => !verdict.IsSkipped)
            .OrderBy(verdict => verdict.Mutant.File, StringComparer.Ordinal).ThenBy(verdict => verdict.Mutant.Line)
            .ToList();
        foreach (var (mutant, _, passed, covering) in tried.Where(verdict => verdict.Killer is null))
        {
            var fate = covering == 0 ? "no test runs this code" : $"survives {passed} of its {covering} tests";
            Console.WriteLine($"{mutant.File}:{mutant.Line}: {fate}");
            Console.WriteLine($"  - {OneLine(mutant.Original)}\n  + {OneLine(mutant.Replacement)}");
        }
        Console.WriteLine();
        foreach (var file in tried.GroupBy(verdict => verdict.Mutant.File, StringComparer.Ordinal))
            Console.WriteLine($"{Score([.. file])}  {file.Key}");
        if (tried.Count < all.Count)
            Console.WriteLine($"The time sufficed for a sample of {tried.Count} of the {all.Count} mutants.");
        if (tried.Count(verdict => verdict.Killer is null && verdict.Passed < verdict.Covering) is > 0 and var open)
            Console.WriteLine($"{open} of the survivors have not met all their tests. More --minutes may kill them.");
        Console.WriteLine(tried.Count == 0 ? "No mutant was tried." : $"{Score(tried)}  killed in all");
    }

    private static string Score(List<Verdict> verdicts)
    {
        var killed = verdicts.Count(verdict => verdict.Killer is not null);
        return $"{killed,4} of {verdicts.Count,4} {100 * killed / verdicts.Count,3} %";
    }

    private static string OneLine(string code)
    {
        var line = string.Join(' ', code.Split('\n', StringSplitOptions.TrimEntries));
        return line.Length <= MaxCodeLength ? line : $"{line[..MaxCodeLength]}...";
    }
}
