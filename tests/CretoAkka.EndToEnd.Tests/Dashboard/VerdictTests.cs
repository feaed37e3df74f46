using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The verdict says whether the group can commit, on whichever node the page is open.</summary>
[Collection("browser")]
public sealed class VerdictTests(Chromium chromium)
{
    // A hung node still reports, and a stopped one does not. An unseen node works, but the browser cannot reach it. The
    // liar takes no part, and reports that it reaches everybody. The first member is the heaviest.
    private const string AllFaults = """
        async ([size, heaviest, quorum]) => {
          const { verdictOf } = await import("/circuits/verdict.js");
          const kinds = ["healthy", "unseen", "unready", "hung", "down", "stopped", "liar"];
          const nodes = [...Array(size).keys()];
          const weight = (n) => (n === 0 ? heaviest : 1);
          const total = size - 1 + heaviest;
          const wrong = [];
          for (let number = 0; number < kinds.length ** size; number++) {
            const kind = nodes.map((n) => kinds[Math.floor(number / kinds.length ** n) % kinds.length]);
            const of = (...some) => nodes.filter((n) => some.includes(kind[n]));
            const [talking, voting] = [of("healthy", "unseen", "unready"), of("healthy", "unseen")];
            const reaches = (a, b) => kind[a] === "liar" || (talking.includes(a) && talking.includes(b));
            const state = (a) => (kind[a] === "down" ? { running: false, circuits: [] } : {
              running: true,
              notReady: kind[a] === "unready" ? "it recovers" : null,
              quorum: {
                total, quorum, weight: weight(a),
                reached: nodes.filter((b) => a === b || reaches(a, b)).reduce((all, b) => all + weight(b), 0),
              },
              circuits: nodes.filter((b) => b !== a)
                .map((b) => ({ peer: `n${b}`, weight: weight(b), reach: reaches(a, b) ? "Reached" : "CutOff" })),
            });
            const sum = voting.reduce((all, n) => all + weight(n), 0);
            const expected = sum < quorum ? "No quorum"
              : sum === total ? "All reached"
              : sum - Math.max(...voting.map(weight)) < quorum ? "Quorum at risk" : "Needs attention";
            const states = nodes.map(state);
            for (const own of nodes) {
              // Without an honest witness, nobody can tell an unseen member from a stopped one.
              const isWitness = kind[own] === "healthy" || kind[own] === "unready";
              const isKnown = isWitness || (of("unseen").length === 0 && of("healthy", "unready", "hung").length > 0);
              if (!isKnown || kind[own] === "liar" || of("liar").length > 1) continue;
              const { verdict } = verdictOf(nodes.map((n) => ({
                name: `n${n}`, isOwn: n === own, state: states[n], silence: 5,
                flow: kind[n] === "unseen" || kind[n] === "stopped" ? "stale" : "live",
              })), false);
              if (verdict !== expected) wrong.push(`${kind} on n${own}: ${verdict}, not ${expected}`);
            }
          }
          return wrong.slice(0, 5);
        }
        """;

    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 120_000 };

    [ChromiumFact]
    public async Task Whatever_fails_the_verdict_is_that_of_the_members_which_really_vote()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        foreach (var group in (int[][])[[3, 1, 2], [4, 1, 3], [4, 3, 4], [5, 1, 3]])
            Assert.Empty(await page.Page.EvaluateAsync<string[]>(AllFaults, group));
    }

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
        await Expect(page.Page.Locator("#nodes .unready")).ToHaveTextAsync(["node-4 not ready"], Patient);
        await page.PictureAsync("verdict-unready");
        Assert.False(commit.IsCompleted);
        await demo.FaultAsync("node-2", "resume");
        await commit.WaitAsync(Await.Limit);
        await Expect(Verdict(page)).Not.ToHaveTextAsync("No quorum", Patient);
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
