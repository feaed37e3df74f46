using System.Globalization;
using CretoAkka.Benchmarks.Cases;

namespace CretoAkka.Benchmarks.Ratios;

/// <summary>
/// <c>ratios [--out DIR] [--only NAME] [--rounds N]</c>. Exits with 1 if a row misses a bound or has a wrong result.
/// Recorded ratios do not affect the status.
/// </summary>
internal static class RatioCommand
{
    private const int MinRounds = 15;
    private const int DefaultRounds = 21;

    private static IEnumerable<string> Groups =>
        RatioCases.All.SelectMany(group => group.Names).Distinct(StringComparer.Ordinal);

    public static async Task<int> Run(string[] args)
    {
        if (Parse(args) is not { } options)
        {
            await Console.Error.WriteLineAsync(
                $"usage: ratios [--out DIR] [--only NAME] [--rounds N], N of {MinRounds} or more");
            return 2;
        }

        Console.WriteLine(RatioReport.Heading);
        var results = options.Only.Length == 0 ? await MeasureAll(options.Rounds) : await Measure(options);
        if (results.Count == 0)
        {
            await Console.Error.WriteLineAsync(
                $"No row is named '{options.Only}'. The groups are {string.Join(", ", Groups)}.");
            return 2;
        }
        if (options.Out is { } folder)
            await RatioReport.Write(results, folder);
        return results.Exists(result => result.IsMissed()) ? 1 : 0;
    }

    private static async Task<List<RatioResult>> MeasureAll(int rounds)
    {
        var results = new List<RatioResult>();
        foreach (var name in Groups)
            results.AddRange(await GroupProcess.Measure(name, rounds));
        return results;
    }

    private static async Task<List<RatioResult>> Measure(Options options)
    {
        var harness = new InterleavedRunner(options.Rounds);
        var results = new List<RatioResult>();
        foreach (var group in RatioCases.All.Where(g => g.Names.Any(options.NamesGroup)))
        {
            await using var cases = await group.Start();
            foreach (var together in ByRounds([.. cases.All.Where(row => options.Selects(row.Name))]))
            {
                var measured = await harness.Measure(together);
                results.AddRange(measured);
                foreach (var result in measured)
                    Console.WriteLine(RatioReport.Line(result));
            }
        }
        return results;
    }

    private static IEnumerable<List<Comparison>> ByRounds(IEnumerable<Comparison> all)
    {
        List<Comparison> together = [];
        foreach (var comparison in all)
        {
            if (together.Count > 0 && !comparison.SharesRounds)
            {
                yield return together;
                together = [];
            }
            together.Add(comparison);
        }
        if (together.Count > 0)
            yield return together;
    }

    private static Options? Parse(string[] args)
    {
        var options = new Options();
        for (var i = 0; i < args.Length; i += 2)
        {
            var value = i + 1 < args.Length ? args[i + 1] : "";
            switch (args[i])
            {
                case "--out" when value.Length > 0:
                    options = options with { Out = new DirectoryInfo(value) };
                    break;
                case "--only" when value.Length > 0:
                    options = options with { Only = RowCodes.ToName(value) };
                    break;
                case "--rounds" when int.TryParse(value, CultureInfo.InvariantCulture, out var n) && n >= MinRounds:
                    options = options with { Rounds = n };
                    break;
                default:
                    return null;
            }
        }
        return options;
    }

    private sealed record Options
    {
        public DirectoryInfo? Out { get; init; }

        public string Only { get; init; } = "";

        public int Rounds { get; init; } = DefaultRounds;

        /// <summary>Returns whether <c>--only</c> names this group or one of its rows.</summary>
        public bool NamesGroup(string group) => GroupOf(Only) == group;

        /// <summary>Returns whether <c>--only</c> names this row or its group.</summary>
        public bool Selects(string row) => Only == row || Only == GroupOf(row);

        private static string GroupOf(string name) => name.Split('/')[0];
    }
}
