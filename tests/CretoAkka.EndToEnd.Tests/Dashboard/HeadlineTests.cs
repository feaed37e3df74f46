using CretoAkka.Testing;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The first screen of the page, for a reader who does not know the manual.</summary>
[Collection("browser")]
public sealed class HeadlineTests(Chromium chromium)
{
    private const string Members =
        "creto.quorum { fault-model = crash, members { node-1 = 1, node-2 = 1, node-3 = 1 } }";

    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    [ChromiumFact]
    public async Task The_page_tells_of_a_dead_member_a_lost_quorum_and_the_recovery()
    {
        using var network = new VirtualNetwork { Hocon = Members };
        await using var host = await ServeAsync(network.Start("node-1"));
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        var timeline = page.Page.Locator("#timeline");
        network.Start("node-2");
        network.Start("node-3");
        network.Introduce();
        await StepAsync("healthy", "All reached", "node-1 reaches 3 of 3 members, and needs 2.", filled: 3);
        await Expect(timeline).ToHaveTextAsync("No circuit has changed yet.");

        network.Nodes["node-3"].Kill();
        await StepAsync(
            "one-dead", "Quorum at risk", "node-1 reaches 2 of 3 members, and needs 2; node-3 is missing.", filled: 2);
        await Expect(page.Page.Locator("#troubles .why")).ToHaveTextAsync("the connection ended");

        network.Nodes["node-2"].Kill();
        await StepAsync(
            "quorum-lost", "No quorum", "node-1 reaches 1 of 3 members, and needs 2; node-2 and node-3 are missing.",
            filled: 1);
        await Expect(timeline).ToContainTextAsync("Quorum lostreaches 1 of 3 members, and needs 2");
        foreach (var wrong in (string[])["cut off", "BudgetSpent", "Disconnected", "limit", "%"])
            await Expect(page.Page.Locator("main")).Not.ToContainTextAsync(wrong, new() { IgnoreCase = true });

        network.Start("node-2");
        network.Start("node-3");
        await StepAsync("recovered", "All reached", "node-1 reaches 3 of 3 members, and needs 2.", filled: 3);
        await Expect(timeline).ToContainTextAsync("Quorum backafter ");
        await Expect(page.Card("node-3")).ToContainTextAsync("Success100 %");
        Assert.Empty(page.Errors);

        async Task StepAsync(string picture, string verdict, string headline, int filled)
        {
            for (var second = 0; second < 20; second++)
            {
                host.Circuits.Broadcast(new byte[2000]);
                network.Pass(Seconds(1));
            }
            await page.QuorumSaysAsync(headline);
            await Expect(page.Page.Locator(".verdict")).ToContainTextAsync(verdict, Patient);
            await Expect(page.Page.Locator("#quorum .block.tone-closed")).ToHaveCountAsync(filled);
            await ShowWideAndNarrowAsync(page, picture);
        }
    }

    [ChromiumFact]
    public async Task With_two_of_nine_nodes_dead_the_page_names_the_worst_groups_and_counts_the_rest()
    {
        var names = Enumerable.Range(1, 9).Select(i => $"node-{i}").ToArray();
        using var network = new VirtualNetwork
        {
            Hocon = $"creto.quorum {{ fault-model = crash, members {{ {string.Join(" = 1, ", names)} = 1 }} }}",
        };
        Array.ForEach(names, name => network.Start(name));
        network.Introduce();
        await using var host = await ServeAsync(network.Nodes["node-1"]);
        for (var shard = 0; shard < 56; shard++)
            host.Circuits.SetGroup($"<b>shard</b>-{shard:00}", ["node-1", .. names[(1 + (shard % 7))..][..2]]);
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        await StepAsync("All reached", "node-1 reaches a quorum in 56 of 56 groups.");

        network.Nodes["node-8"].Kill();
        await StepAsync("Quorum at risk", "node-1 reaches a quorum in 56 of 56 groups; node-8 is missing.");
        network.Nodes["node-9"].Kill();
        await StepAsync("Groups lost", "node-1 reaches a quorum in 48 of 56 groups; node-8 and node-9 are missing.");
        foreach (var text in (string[])
            ["No quorum: <b>shard</b>-06, ", "-34 and 3 more. At risk: ", "QuorumLost", "40 safe · 8 at risk · 8 lost"])
            await Expect(page.Page.Locator("#quorum")).ToContainTextAsync(text);
        await Expect(page.Page.Locator("#timeline")).ToContainTextAsync("Quorum lostin 8 of 56 groups");
        await ShowWideAndNarrowAsync(page, "groups-lost");

        network.Start("node-8");
        network.Start("node-9");
        network.Introduce();
        await StepAsync("All reached", "node-1 reaches a quorum in 56 of 56 groups.");
        Assert.Empty(page.Errors);

        async Task StepAsync(string verdict, string headline)
        {
            network.Pass(Seconds(20));
            await page.QuorumSaysAsync(headline);
            await Expect(page.Page.Locator(".verdict")).ToContainTextAsync(verdict, Patient);
        }
    }

    [ChromiumFact]
    public async Task A_quorum_that_returns_twice_is_dated_by_its_return_and_not_by_the_log()
    {
        using var network = new VirtualNetwork { Hocon = Members };
        var node = network.Start("node-1");
        await using var host = await ServeAsync(node);
        network.Start("node-2");
        network.Start("node-3");
        network.Introduce();
        network.Pass(Seconds(5));
        network.Nodes["node-3"].Kill();
        for (var i = 0; i < 2; i++)
        {
            network.Nodes["node-2"].Kill();
            network.Pass(Seconds(5));
            network.Start("node-2");
            network.Pass(Seconds(5));
        }
        var back = node.Time.GetUtcNow();
        network.Pass(Seconds(40));

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        var times = page.Page.Locator("#timeline li", new() { HasText = "Quorum back" }).Locator("time");
        await Expect(times).ToHaveCountAsync(2);
        var shown = DateTimeOffset.Parse((await times.First.GetAttributeAsync("datetime"))!, formatProvider: null);
        Assert.InRange(shown, back - Seconds(5), back + Seconds(1));
    }

    [ChromiumFact]
    public async Task A_node_whose_members_fall_silent_together_is_told_to_check_its_network()
    {
        using var network = new VirtualNetwork { Hocon = Members };
        await using var host = await ServeAsync(network.Start("node-1"));
        network.Start("node-2");
        network.Start("node-3");
        network.Introduce();
        network.Pass(Seconds(5));

        network.Freeze("node-1");
        network.Pass(Seconds(20));

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        await Expect(page.Page.Locator("#quorum")).ToContainTextAsync("seems to be cut off", Patient);
        await Expect(page.Page.Locator("#timeline")).ToContainTextAsync("Cut off");
    }

    [ChromiumFact]
    public async Task Peers_that_only_get_calls_show_their_calls_and_the_type_of_their_exception()
    {
        using var network = new VirtualNetwork();
        await using var host = await ServeAsync(network.Start("api"));
        for (var second = 0; second < 20; second++)
        {
            foreach (var peer in Enumerable.Range(1, 30))
                await host.Circuits.TryExecuteAsync($"store-{peer}", _ => AnswerAsync(peer));
            network.Pass(Seconds(1));
        }

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await page.QuorumSaysAsync("api reaches 29 of 30 peers; store-7 is missing.");
        await Expect(page.Page.Locator("#troubles .why")).ToHaveTextAsync("its calls threw IOException");
        await Expect(page.Card("store-1").Locator("dt:visible"))
            .ToHaveTextAsync(["Calls/s", "Success", "Latency, p99"]);
        await Expect(page.Card("store-1")).ToContainTextAsync("Success100 %");
        var calls = await page.Card("store-1").Locator("dd").First.InnerTextAsync();
        Assert.InRange(double.Parse(calls, System.Globalization.CultureInfo.InvariantCulture), 0.8, 1.2);
        await Expect(page.Page.Locator(".queue:visible")).ToHaveCountAsync(0);
        await Expect(page.Page.Locator("main")).Not.ToContainTextAsync("secret");
        await ShowWideAndNarrowAsync(page, "calls");
        Assert.Empty(page.Errors);

        static Task AnswerAsync(int peer) =>
            peer == 7 ? Task.FromException(new IOException("secret")) : Task.CompletedTask;
    }

    private static Task<DashboardHost> ServeAsync(VirtualNode node) =>
        DashboardHost.StartAsync(system: node.System, time: node.Time);

    private static async Task ShowWideAndNarrowAsync(CircuitPage page, string picture)
    {
        foreach (var width in (int[])[390, 1280])
        {
            await page.Page.SetViewportSizeAsync(width, 844);
            Assert.Equal("", await page.StandsOutAsync());
            await page.PictureAsync($"{picture}-{width}");
        }
    }
}
