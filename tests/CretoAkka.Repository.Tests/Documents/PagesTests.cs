namespace CretoAkka.Repository.Tests.Documents;

public sealed class PagesTests
{
    private static readonly string[] Languages = ["csharp", "hocon", "", "sh", "text", "mermaid"];

    [Theory]
    [InlineData("DeclareTraits", "RaftCircuits.cs")]
    [InlineData("CoordinatedShutdown", "Member.cs")]
    public void The_code_for_raft_is_that_of_the_sample(string topic, string file)
    {
        var shown = Pages.FencesOf("src/samples/ActorRaft/README.md")
            .Single(fence => fence.Text.Contains(topic, StringComparison.Ordinal));

        Assert.Subset(Lines(WorkingCopy.Read($"src/samples/ActorRaft/{file}")), Lines(shown.Text));

        static HashSet<string> Lines(string text) =>
            [.. text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line != "using ActorRaft;")];
    }

    [Fact]
    public void Every_fence_is_of_a_language_that_is_checked_or_shown_only() => Assert.All(
        Pages.All.SelectMany(page => Pages.FencesOf(page)),
        fence => Assert.Contains(fence.Language, Languages));
}
