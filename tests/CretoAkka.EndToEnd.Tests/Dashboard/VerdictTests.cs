using CretoAkka.EndToEnd.Tests.Samples;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The verdict says whether the group can commit, on whichever node the page is open.</summary>
[Collection("browser")]
public sealed class VerdictTests(Chromium chromium)
{
    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 120_000 };

    [ChromiumFact]
    public async Task While_each_member_hangs_in_turn_the_group_commits_and_the_page_says_so()
    {
        await using var demo = await Demo.StartAsync(control: true);
        await using var page = await chromium.OpenAsync(demo.Page);

        for (var hung = 1; hung <= 4; hung++)
        {
            await page.QuorumSaysAsync("reaches 4 of 4", seconds: 120);
            await demo.FaultAsync($"node-{hung}", "hang");
            await page.QuorumSaysAsync(
                hung == 1 ? "node-1 is cut off. The others still have a quorum" : $"node-{hung} is missing", 120);
            await demo.CommitAsync(1 + (hung % 4)).WaitAsync(Await.Limit);
            await Expect(Verdict(page)).ToHaveTextAsync("Quorum at risk", Patient);
            await page.PictureAsync($"verdict-{hung}");
            await demo.FaultAsync($"node-{hung}", "resume");
        }
    }

    [ChromiumFact]
    public async Task A_member_that_does_not_vote_yet_makes_no_quorum()
    {
        await using var demo = await Demo.StartAsync(control: true);
        await using var page = await chromium.OpenAsync(demo.Page);
        await demo.CommitAsync(1).WaitAsync(Await.Limit);
        await demo.FaultAsync("node-4", "kill");
        await demo.FaultAsync("node-2", "hang");
        await demo.FaultAsync("node-4", "restart");

        var commit = demo.CommitAsync(1);
        await page.QuorumSaysAsync(
            "node-2 is cut off. node-4 is reached, but not ready. The others have no quorum", 120);

        await Expect(Verdict(page)).ToHaveTextAsync("No quorum", Patient);
        await Expect(page.Page).ToHaveTitleAsync("No quorum · node-1");
        await Expect(page.Page.Locator("#nodes .unready"))
            .ToHaveTextAsync(["node-2 not ready", "node-4 not ready"], Patient);
        await page.SaysAsync("node-4", "Not ready", seconds: 120);
        var line = page.Page.Locator("#troubles li", new() { HasText = "Not ready" });
        await Expect(line).ToContainTextAsync("fails: node-4 has lost its data", new() { Timeout = 120_000 });
        await Expect(line.Locator("a[href$='#notready']")).ToBeVisibleAsync();
        await page.PictureAsync("verdict-unready");
        Assert.False(commit.IsCompleted);
        await demo.FaultAsync("node-2", "resume");
        await commit.WaitAsync(Await.Limit);
        await Expect(Verdict(page)).Not.ToHaveTextAsync("No quorum", Patient);
    }

    [ChromiumFact]
    public async Task A_liar_that_only_one_member_has_released_makes_no_quorum()
    {
        await using var demo = await Demo.StartAsync(control: true);
        await using var page = await chromium.OpenAsync(demo.Link);
        await demo.CommitAsync(1).WaitAsync(Await.Limit);
        await demo.FaultAsync("node-4", "lie");
        await Expect(page.Page.Locator(".matrix td", new() { HasText = "Quarantined" })).ToHaveCountAsync(3);
        await page.QuorumSaysAsync("; node-4 is quarantined.");
        await page.PressAsync("node-4", "Release");
        await page.SaysAsync("node-4", "Closed", seconds: 120);

        await demo.FaultAsync("node-3", "hang");

        await Expect(Verdict(page)).ToHaveTextAsync("No quorum", Patient);
        await page.PictureAsync("verdict-released");
        await demo.FaultAsync("node-3", "resume");
        await demo.CommitAsync(1).WaitAsync(Await.Limit);
        await Expect(Verdict(page)).ToHaveTextAsync("Quorum at risk", Patient);
    }

    [ChromiumFact]
    public async Task With_two_of_nine_processes_dead_the_shards_at_risk_are_named_and_all_values_are_read()
    {
        await using var sample = BuiltSample.Start("Register", "--pause");
        await sample.SaysAsync("With nine nodes");
        await using var page = await chromium.OpenAsync(new(sample.Output.First().Split(' ')[^1]));
        await Expect(page.Page.Locator("#nodes")).ToHaveTextAsync("9 of 9 nodes live", Patient);
        await Expect(Verdict(page)).ToHaveTextAsync("All reached", Patient);

        await StepAsync("Without node-9, node-1 reads 200 of 200", "Quorum at risk");
        await StepAsync("After moving 21 shards", "Needs attention");
        await StepAsync("Without node-8 too, node-1 reads 200 of 200", "Quorum at risk");
        await page.QuorumSaysAsync("node-1 reaches a quorum in 22 of 22 groups; node-8 is missing.");
        await Expect(page.Page.Locator("#quorum")).ToContainTextAsync("At risk: shard-");
        await Expect(page.Page.Locator("#troubles .peer")).ToHaveCountAsync(2);
        await page.PictureAsync("shards");
        await StepAsync("Without node-4 too", "Groups lost");

        async Task StepAsync(string output, string verdict)
        {
            await sample.TypeAsync("");
            await sample.SaysAsync(output);
            await Expect(Verdict(page)).ToHaveTextAsync(verdict, Patient);
        }
    }

    [ChromiumFact]
    public async Task A_running_node_that_the_browser_cannot_reach_still_counts_and_has_its_name()
    {
        await using var group = await VirtualGroup.StartAsync();
        var window = await chromium.WindowAsync();
        await CutAsync(window, group.PageOf("node-3"));
        await using var page = await CircuitPage.OpenAsync(window, group.PageOf("node-1"));

        await Expect(page.Page.Locator("#nodes .none")).ToHaveTextAsync(["node-3 not connected"], Patient);
        await Expect(Verdict(page)).ToHaveTextAsync("All reached", Patient);

        await CutAsync(window, group.PageOf("node-1"));
        await page.HideAsync(); // Ends the open streams.

        await Expect(page.Page.Locator("#quorum")).ToContainTextAsync(
            "The members have a quorum: they are 4 of 4, and need 3.node-1 has not answered this page for",
            new() { Timeout = 120_000 });
    }

    private static ILocator Verdict(CircuitPage page) => page.Page.Locator("#quorum .verdict");

    private static Task<IAsyncDisposable> CutAsync(IBrowserContext window, Uri node) =>
        window.RouteAsync($"{node.GetLeftPart(UriPartial.Authority)}/api/**", route => route.AbortAsync());
}
