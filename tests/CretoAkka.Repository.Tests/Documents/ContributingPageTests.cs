using System.Text.RegularExpressions;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>The pages for contributors name types that exist.</summary>
public sealed partial class ContributingPageTests
{
    private const int PatienceMilliseconds = 10_000;
    private static readonly string[] Pages = ["docs/contributing.md", "src/CretoAkka/README.md"];

    private static readonly IReadOnlyList<string> Sources =
        [.. WorkingCopy.FilesIn("src", ".cs").Select(WorkingCopy.Read)];

    public static TheoryData<string> Names =>
        [.. Pages.Select(WorkingCopy.Read).SelectMany(NamesIn).Distinct(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_type_that_is_named_exists_and_has_the_member(string name) => Assert.True(
        Exists(name), $"A page for contributors names {name}, which is nowhere in src.");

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

    private static IEnumerable<string> NamesIn(string markdown) =>
        Code().Matches(markdown).Select(code => code.Groups["name"].Value);

    // A name in backticks that begins with a capital: a type, perhaps with a member.
    [GeneratedRegex(@"`(?<name>[A-Z]\w+(\.[A-Z]\w+)?)`", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Code();
}
