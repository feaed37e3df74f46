namespace CretoAkka.Repository.Tests.Documents;

public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("README.md", 1)]
    [InlineData("README.md", 2)]
    [InlineData("docs/calls.md", 0)]
    public async Task A_program_of_a_page_prints_the_lines_that_the_page_shows(string page, int index)
    {
        var source = Pages.FencesIn("csharp").Where(fence => fence.Page == page).ElementAt(index);
        var shown = Pages.FencesIn("text")
            .First(fence => fence.Page == page && fence.Line > source.Line).Text.Split('\n');
        using var ports = new NodeFiles();
        var code = ports.WithFreePorts(source.Text);

        await using var program = new Snippet(code).Start(AppContext.BaseDirectory);
        var status = await program.ExitAsync();

        Assert.Equal(shown, program.Output.Where(shown.Contains));
        Assert.Equal(0, status);
    }
}
