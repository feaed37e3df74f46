namespace CretoAkka.Documents.Tests;

public sealed class PagesTests
{
    private static readonly string[] Languages = ["csharp", "hocon", "", "sh", "text", "mermaid"];

    [Fact]
    public void The_connection_that_is_shown_is_the_one_of_the_sample()
    {
        var shown = Pages.Fences("docs/connections.md", WorkingCopy.Read("docs/connections.md")).First().Text;
        var type = shown[shown.IndexOf("/// <summary>", StringComparison.Ordinal)..];

        Assert.Contains(type, WorkingCopy.Read("src/samples/OwnConnections/Program.cs"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_node_that_is_shown_is_the_sample()
    {
        var shown = Pages.Fences("docs/hosting.md", WorkingCopy.Read("docs/hosting.md"))
            .Single(fence => fence.Text.Contains("WithClusterSensor", StringComparison.Ordinal));

        Assert.Contains(shown.Text, WorkingCopy.Read("src/samples/ClusteredNode/Program.cs"), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_fence_is_of_a_language_that_is_checked_or_shown_only() => Assert.All(
        Pages.All.SelectMany(page => Pages.Fences(page, WorkingCopy.Read(page))),
        fence => Assert.Contains(fence.Language, Languages));
}
