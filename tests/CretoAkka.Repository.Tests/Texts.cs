using System.Text.RegularExpressions;

namespace CretoAkka.Repository.Tests;

/// <summary>Searches the repository's text files for machine-specific paths and addresses.</summary>
internal static partial class Texts
{
    private const int PatienceMilliseconds = 10_000;

    private static readonly string[] Binary = [".png", ".svg", ".ico", ".woff2"];

    /// <summary>The hand-written texts: everything but pictures and fonts.</summary>
    public static IEnumerable<string> Files() =>
        WorkingCopy.Files.Where(f => !Binary.Contains(Path.GetExtension(f), StringComparer.OrdinalIgnoreCase));

    /// <summary>Paths that exist on one machine only, each with the number of its line.</summary>
    public static IEnumerable<(int Line, string Path)> MachinePaths(string text) =>
        from line in text.Split('\n').Index()
        from Match match in MachinePath().Matches(line.Item)
        select (line.Index + 1, match.Value);

    /// <summary>
    /// Returns non-local IPv4 addresses with their line numbers. An example with such an address would connect its
    /// reader to somebody else's machine.
    /// </summary>
    public static IEnumerable<(int Line, string Address)> StrangersAddresses(string text) =>
        from line in text.Split('\n').Index()
        from Match match in Address().Matches(line.Item)
        where match.Value is not ("127.0.0.1" or "0.0.0.0")
        select (line.Index + 1, match.Value);

    [GeneratedRegex(
        @"(?<![\w.}*)])/(home|root|work|tmp|Users|mnt|opt)/[\w.]+|(?<!\w)[A-Za-z]:\\+(Users|Windows|Program)\b",
        RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex MachinePath();

    // Exactly four numbers. Three-part versions, longer identifiers and RFC section numbers do not match.
    [GeneratedRegex(
        @"(?<![\w.]|RFC \d+, )\d{1,3}(\.\d{1,3}){3}(?!\.?\w)", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Address();
}
