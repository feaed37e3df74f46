using System.Text.RegularExpressions;

namespace CretoAkka.Documents.Tests;

/// <summary>The page for contributors names types that exist, and a place for each rule.</summary>
public sealed partial class ContributingPageTests
{
    private const int PatienceMilliseconds = 10_000;
    private const string Page = "docs/contributing.md";

    private static readonly IReadOnlyList<string> Sources =
        [.. WorkingCopy.FilesIn("src", ".cs").Select(WorkingCopy.Read)];

    public static TheoryData<string> Names => [.. NamesIn(WorkingCopy.Read(Page)).Distinct(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_type_that_is_named_exists_and_has_the_member(string name) => Assert.True(
        Exists(name), $"{Page} names {name}, which is nowhere in src.");

    [Fact]
    public void The_contributing_page_refers_to_every_decision()
    {
        var page = WorkingCopy.Read(Page);
        var named = Range().Matches(page).SelectMany(range => Enumerable.Range(
            Number(range, "first"), Math.Max(1, Number(range, "last") - Number(range, "first") + 1)));
        Assert.Equal(Enumerable.Range(1, 32), named.Distinct().Order());
    }

    private static bool Exists(string name)
    {
        var (type, member) = name.Split('.') is [var first, var second] ? (first, second) : (name, null);
        var declaration = new Regex(
            $@"\b(class|struct|interface|enum|record)\s+{type}\b", RegexOptions.ExplicitCapture,
            TimeSpan.FromMilliseconds(PatienceMilliseconds));
        return Sources.Where(source => source.Contains($" {type}", StringComparison.Ordinal))
            .Any(source => declaration.IsMatch(source) && (member is null || Word(member).IsMatch(source)));
    }

    private static Regex Word(string word) => new(
        $@"\b{word}\b", RegexOptions.ExplicitCapture, TimeSpan.FromMilliseconds(PatienceMilliseconds));

    private static int Number(Match range, string group) => range.Groups[group].Success
        ? int.Parse(range.Groups[group].Value, System.Globalization.CultureInfo.InvariantCulture)
        : 0;

    private static IEnumerable<string> NamesIn(string markdown) =>
        Code().Matches(markdown).Select(code => code.Groups["name"].Value);

    // A name in backticks that begins with a capital: a type, perhaps with a member.
    [GeneratedRegex(@"`(?<name>[A-Z]\w+(\.[A-Z]\w+)?)`", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Code();

    [GeneratedRegex(@"\bD(?<first>\d+)(-D(?<last>\d+))?\b", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Range();
}
