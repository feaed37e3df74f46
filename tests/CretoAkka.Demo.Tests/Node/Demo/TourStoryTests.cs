using CretoAkka.Node.Demo;
using CretoAkka.Replicas.Nodes;
using Spectre.Console.Testing;

namespace CretoAkka.Node.Tests.Demo;

public sealed class TourStoryTests
{
    private static readonly RunSummary Summary = new(2400, 0, 0, 0, Lost: 3, 0, 0, 0, 0, 0, 0, RunSummary.Failed);

    private static readonly FaultReport HungPrimary = new("the primary hangs", "The primary hung")
    {
        Noticed = TimeSpan.FromSeconds(1.1),
        Resumed = TimeSpan.FromSeconds(1.3),
        LongestPause = TimeSpan.FromSeconds(1.2),
        Recovered = TimeSpan.FromSeconds(0.5),
        ViewTimeout = TimeSpan.FromSeconds(10),
    };

    [Fact]
    public async Task Five_faults_and_their_results_stay_on_a_screen_of_80_by_24()
    {
        using var console = new TestConsole().Width(80).Height(24).Interactive();
        var view = new LiveView(console, () => TimeSpan.Zero, Banner.Page(5080, token: null));
        var peer = new PeerSnapshot("node-4", default, null, null, default, new(0, 0, 0, true, 0, default));
        var nodes = Cluster.Names.Select(name => new NodeSnapshot(name, 1, [peer], null));
        var run = new RunSnapshot(default, 0, 0, null, [.. nodes]) { Faults = [.. Enumerable.Repeat(HungPrimary, 5)] };
        for (var step = 0; step < 30; step++)
            view.Step("a later step");

        await view.ShowAsync(() => Task.FromResult(run), new CancellationToken(canceled: true));

        var frame = console.Output.Split("writes committed")[^1].Split('\n').Select(line => line.Trim()).ToList();
        Assert.Equal(5, frame.Count(line => line == "the primary hangs"));
        Assert.Equal(
            5, frame.Count(line => line == "noticed after 1.1 s; writes resume after 1.3 s; recovery took 500 ms"));
    }

    [Fact]
    public void The_summary_has_the_figures_of_the_run_and_claims_nothing_that_was_not_seen() => Assert.Equal(
        """
        The primary hung. The others noticed it after 1.1 s.
          Writes paused for at most 1.2 s. All was well 500 ms after the fault ended.
          PBFT alone would have waited 10.0 s for its view timer.
        node-4 lied. The tour did not see all others notice it.
          Writes paused for at least 0.0 ms. No recovery was measured.
        2400 writes were acknowledged, and 3 were lost.
        The run has failed: a check.
        To build a node of your own, follow the tutorial in docs/tutorial.md.
        """,
        string.Join('\n', Epilogue.Lines([HungPrimary, new("", "node-4 lied")], Summary, ["a check."])).Trim());

    [Fact]
    public void The_longest_pause_begins_with_the_fault_and_need_not_have_ended()
    {
        var time = new ManualTime();
        var pauses = new WritePauses(time);
        time.Advance(TimeSpan.FromSeconds(9));
        pauses.OnWrite();

        pauses.Restart();
        time.Advance(TimeSpan.FromSeconds(2));
        pauses.OnWrite();
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.FromSeconds(2), pauses.Longest);

        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.FromSeconds(3), pauses.Longest);
    }
}
