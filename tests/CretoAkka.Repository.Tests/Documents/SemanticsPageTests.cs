using System.Text.RegularExpressions;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>The page of rules, to which tests, code and other pages refer by number.</summary>
public sealed partial class SemanticsPageTests
{
    private const int PatienceMilliseconds = 10_000;

    private static readonly IReadOnlyList<string> Rules =
    [
        .. Heading().Matches(WorkingCopy.Read("docs/semantics.md"))
            .Select(heading => $"D{heading.Groups["number"].Value}")
    ];

    [Fact]
    public void Every_decision_that_a_test_names_has_a_heading() => Assert.Empty(
        WorkingCopy.FilesIn("tests", ".cs")
            .SelectMany(file => Trait().Matches(WorkingCopy.Read(file)))
            .Select(trait => trait.Groups["decision"].Value)
            .Except(Rules, StringComparer.Ordinal));

    [GeneratedRegex(
        @"^### <a id=""d(?<number>\d+)""></a>D\k<number>\. \w",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        PatienceMilliseconds)]
    private static partial Regex Heading();

    [GeneratedRegex(
        @"\[Trait\(""Decision"", ""(?<decision>D\d+)""\)\]", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Trait();
}
