using System.Text.RegularExpressions;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>The page of rules, to which tests, code and other pages refer by name.</summary>
public sealed partial class SemanticsPageTests
{
    private const int PatienceMilliseconds = 10_000;

    private static readonly IReadOnlyList<string> Rules =
    [
        .. Heading().Matches(WorkingCopy.Read("docs/semantics.md"))
            .Select(heading => heading.Groups["title"].Value.ToLowerInvariant().Replace(' ', '-'))
    ];

    [Fact]
    public void Every_rule_that_a_test_names_has_a_heading() => Assert.Empty(
        WorkingCopy.FilesIn("tests", ".cs")
            .SelectMany(file => Trait().Matches(WorkingCopy.Read(file)))
            .Select(trait => trait.Groups["rule"].Value)
            .Except(Rules, StringComparer.Ordinal));

    [GeneratedRegex(
        @"^### (?<title>[\w -]+)",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        PatienceMilliseconds)]
    private static partial Regex Heading();

    [GeneratedRegex(
        @"\[Trait\(""Rule"", ""(?<rule>[^""]+)""\)\]", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Trait();
}
