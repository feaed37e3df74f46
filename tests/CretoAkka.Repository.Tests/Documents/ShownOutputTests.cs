namespace CretoAkka.Repository.Tests.Documents;

public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/calls.md")]
    public async Task The_first_program_of_a_page_prints_the_lines_that_the_page_shows(string page)
    {
        var source = Pages.FencesIn("csharp").First(fence => fence.Page == page);
        var shown = Pages.FencesIn("text")
            .First(fence => fence.Page == page && fence.Line > source.Line).Text.Split('\n');
        var code = source.Text
            .Replace("2551", $"{NodeFiles.FreePort()}", StringComparison.Ordinal)
            .Replace("2552", $"{NodeFiles.FreePort()}", StringComparison.Ordinal);

        await using var program = new Snippet(code).Start(AppContext.BaseDirectory);
        var status = await program.ExitAsync();

        Assert.Equal(shown, program.Output.Where(shown.Contains));
        Assert.Equal(0, status);
    }
}
