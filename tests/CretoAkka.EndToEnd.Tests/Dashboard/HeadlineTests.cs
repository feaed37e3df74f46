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
