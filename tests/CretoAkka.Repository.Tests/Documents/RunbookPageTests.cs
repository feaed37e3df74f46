using System.Text.RegularExpressions;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>The copy of the runbook that a node serves with its live page.</summary>
public sealed partial class RunbookPageTests
{
    private const string Head = """
        <!doctype html>
        <!-- Made from docs/runbook.md by RunbookPageTests. -->
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>Runbook</title>
        <link rel="icon" href="icon.svg" type="image/svg+xml">
        <link rel="stylesheet" href="runbook.css">

        """;

    [Fact]
    public void The_runbook_of_the_live_page_is_that_of_the_manual()
    {
        var pipeline = new MarkdownPipelineBuilder()
            .UsePipeTables()
            .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
            .Build();
        var markdown = LinkToAnotherPage().Replace(WorkingCopy.Read("docs/runbook.md"), "${text}");

        GeneratedFile.Expect("src/CretoAkka.Dashboard/Page/runbook.html", Head + Markdown.ToHtml(markdown, pipeline));
    }

    [Fact]
    public void The_runbook_explains_every_cause() => Assert.All(
        Enum.GetNames<TransitionCause>().Concat(Enum.GetNames<IsolationRefusal>()).Except(["None"]),
        cause => Assert.Contains($"`{cause}`", WorkingCopy.Read("docs/runbook.md"), StringComparison.Ordinal));

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\((?!#|https:)[^)]+\)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex LinkToAnotherPage();
}
