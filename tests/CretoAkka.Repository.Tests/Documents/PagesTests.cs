namespace CretoAkka.Repository.Tests.Documents;

public sealed class PagesTests
{
    private static readonly string[] Languages = ["csharp", "hocon", "", "sh", "text", "mermaid"];

    [Fact]
    public void The_cluster_node_that_is_shown_is_the_sample()
    {
        var shown = Pages.Fences("docs/hosting.md", WorkingCopy.Read("docs/hosting.md"))
            .Single(fence => fence.Text.Contains("WithClusterSensor", StringComparison.Ordinal));

        Assert.Contains(shown.Text, WorkingCopy.Read("src/samples/ClusteredNode/Program.cs"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DeclareTraits", "RaftCircuits.cs")]
    [InlineData("PrimarySuspected", "RaftCircuits.cs")]
    [InlineData("CoordinatedShutdown", "Member.cs")]
    public void The_code_for_raft_is_that_of_the_sample(string topic, string file)
    {
        var shown = Pages.Fences("docs/raft.md", WorkingCopy.Read("docs/raft.md"))
            .Single(fence => fence.Text.Contains(topic, StringComparison.Ordinal));

        Assert.Subset(Lines(WorkingCopy.Read($"src/samples/ActorRaft/{file}")), Lines(shown.Text));

        static HashSet<string> Lines(string text) =>
            [.. text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line != "using ActorRaft;")];
    }

    [Theory]
    [InlineData("docs/raft.md", "tests/CretoAkka.Delivery.Tests/Raft", "RaftPeers")]
    [InlineData("docs/members.md", "tests/CretoAkka.Tests/Proposers", "ProposerAdvisor")]
    public void The_code_of_a_guide_is_the_code_that_is_tested(string page, string folder, string type)
    {
        var shown = Pages.Fences(page, WorkingCopy.Read(page))
            .Single(fence => fence.Text.Contains($"class {type}", StringComparison.Ordinal));
        var lines = shown.Text.Split('\n').SkipWhile(line => line.StartsWith("using ", StringComparison.Ordinal));

        Assert.Contains(
            string.Join('\n', lines).Trim(), WorkingCopy.Read($"{folder}/{type}.cs"), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_fence_is_of_a_language_that_is_checked_or_shown_only() => Assert.All(
        Pages.All.SelectMany(page => Pages.Fences(page, WorkingCopy.Read(page))),
        fence => Assert.Contains(fence.Language, Languages));
}
