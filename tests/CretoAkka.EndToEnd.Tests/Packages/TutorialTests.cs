namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>The page supplies the commands, the files and the output. This test adds what its prose asks for.</summary>
[Collection("packages")]
public sealed class TutorialTests(PackageFeed feed)
{
    [Fact]
    public async Task A_reader_who_follows_the_tutorial_sees_what_it_shows()
    {
        await using var reader = new TutorialReader(feed);

        await DecideThroughAnOutageAsync(reader);
        await LogAndServeMetricsAsync(reader);

        await reader.FollowAsync();
        Assert.Matches(@"Failed: +0, Passed: +2, Skipped: +0", reader.LastOutput);
        Assert.True(reader.IsAtEnd);
    }

    private static async Task DecideThroughAnOutageAsync(TutorialReader reader)
    {
        await reader.FollowAsync();
        await reader.TypeAsync("color blue");
        await reader.SeesAsync("node-1", "node-2", "node-3");

        await reader.StopAsync("node-3");
        await reader.SeesAsync("node-1", "node-2"); // The circuit opens.
        await reader.TypeAsync("shape round");
        await reader.SeesAsync("node-1", "node-2"); // The majority decides.

        await reader.FollowAsync();
        await reader.SeesAsync("node-1", "node-2"); // The circuit closes.
        await reader.SeesAsync("node-3"); // The waiting messages arrive.
        await reader.StopAllAsync();
    }

    private static async Task LogAndServeMetricsAsync(TutorialReader reader)
    {
        await reader.FollowAsync();
        await reader.TypeAsync("size large");
        await reader.Nodes["node-2"].SaysAsync("Decided size");
        await reader.Nodes["node-3"].SaysAsync("Decided size");
        await reader.StopAsync("node-3");
        await reader.SeesAsync("node-1");
        await reader.SeesInBrowserAsync("http://127.0.0.1:5101/metrics");
        await reader.StopAllAsync();
    }
}
