using System.Net;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The page of the running demo, in a browser.</summary>
[Collection("browser")]
public sealed class DemoPageTests(Chromium chromium)
{
    private const float SeenWithin = 2;

    [ChromiumFact]
    public async Task A_peer_that_opens_is_seen_within_two_seconds_its_countdown_runs_and_its_recovery_shows()
    {
        await using var demo = await Demo.StartAsync(control: true);
        await using var page = await chromium.OpenAsync(demo.Page);
        await using var dark = await chromium.OpenAsync(
            demo.Link, new() { ViewportSize = new() { Width = 1280, Height = 800 }, ColorScheme = ColorScheme.Dark });
        await using var phone = await chromium.OpenAsync(
            demo.Page, new() { ViewportSize = new() { Width = 390, Height = 844 }, IsMobile = true, HasTouch = true });
        await page.QuorumSaysAsync("node-1 reaches 4 of 4 members, and needs 3.");
        await Expect(page.Page.Locator("table.matrix tbody tr")).ToHaveCountAsync(4);
        await page.PictureAsync("page-healthy");

        await demo.FaultAsync("node-4", "hang");
        await demo.StateAsync("node-4", "Open");
        await page.SaysAsync("node-4", "Open", SeenWithin);
        await page.QuorumSaysAsync("node-1 reaches 3 of 4 members, and needs 3; node-4 is missing.", SeenWithin);
        await CountsDownAsync(page, "node-4");
        await Expect(page.Page.Locator("#timeline")).ToContainTextAsync("node-4Openit does not answer · since ");
        await Expect(page.Page.Locator("#troubles")).ToContainTextAsync("seen by node-1, node-2, node-3");
        await page.SaysAsync("node-4", "Open");
        await page.PictureAsync("page-open");
        await dark.PictureAsync("page-dark");
        await phone.PictureAsync("page-phone");
        Assert.Equal("", await phone.StandsOutAsync());

        await demo.FaultAsync("node-4", "resume");
        await page.SaysAsync("node-4", "Closed");
        await page.QuorumSaysAsync("reaches 4 of 4");
        Assert.Empty(page.Errors.Concat(dark.Errors).Concat(phone.Errors));
        Assert.All(page.Requests, url => Assert.StartsWith("http://127.0.0.1:", url, StringComparison.Ordinal));
    }

    [ChromiumFact]
    public async Task A_user_who_follows_the_link_can_force_and_reset_a_circuit_and_it_is_logged()
    {
        await using var demo = await Demo.StartAsync(control: true);
        await using var page = await chromium.OpenAsync(demo.Link);
        await page.SaysAsync("node-2", "Closed");
        Assert.DoesNotContain(demo.Token, page.Page.Url, StringComparison.Ordinal);

        await page.PressAsync("node-2", "Force open");
        await page.SaysAsync("node-2", "Forced open", SeenWithin);
        await page.PressAsync("node-3", "Force open");
        await Expect(page.Page.Locator("#said")).ToContainTextAsync("too few members would be left for a quorum");
        await Expect(page.Button("node-3", "Force open anyway")).ToBeVisibleAsync();
        await page.PressAsync("node-2", "Reset");
        await page.SaysAsync("node-2", "Closed", SeenWithin);

        await Expect(page.Page.Locator("#acts")).ToContainTextAsync("resetdone · from 127.0.0.1");
        await Expect(page.Page.Locator("#acts")).ToContainTextAsync("force-openrefused, because the quorum needs");
        await Expect(page.Page.Locator("#panel button")).ToHaveCountAsync(11);
    }

    [ChromiumFact]
    public async Task Control_needs_both_the_setting_and_the_token()
    {
        await using (var demo = await Demo.StartAsync(control: false))
        {
            await using var page = await chromium.OpenAsync(demo.Page);
            await page.SaysAsync("node-4", "Closed");
            await Expect(page.Page.Locator("#cards button, #access input, #panel *")).ToHaveCountAsync(0);
            await Expect(page.Page.Locator("#access")).ToContainTextAsync("Commands are off");
            using var refused = await demo.PostAsync("/api/circuits/node-4/force-open", token: "any");
            Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        }

        await using var open = await Demo.StartAsync(control: true);
        await using var stranger = await chromium.OpenAsync(open.Page);
        await stranger.SaysAsync("node-4", "Closed");
        await Expect(stranger.Page.Locator("#access")).ToContainTextAsync("Commands need a token.");
        await Expect(stranger.Page.Locator("#cards button, #panel *")).ToHaveCountAsync(0);
        using var unknown = await open.PostAsync("/api/circuits/node-4/force-open", token: null);
        Assert.Equal(HttpStatusCode.Unauthorized, unknown.StatusCode);
    }

    [ChromiumFact]
    public async Task The_page_says_that_it_is_stale_and_comes_back_by_itself_when_its_server_does()
    {
        var demo = await Demo.StartAsync(control: false, Demo.UnusualPort());
        await using var page = await chromium.OpenAsync(demo.Page);
        await page.QuorumSaysAsync("reaches 4 of 4");
        await Expect(page.Page.Locator("#nodes .live")).ToHaveCountAsync(4);
        Assert.Empty(page.Errors);

        await demo.DisposeAsync();
        await Expect(page.Page.Locator("#quorum .verdict"))
            .ToHaveTextAsync("No connection", new() { Timeout = 10_000 });
        await page.QuorumSaysAsync("node-1 has not answered this page for");
        await Expect(page.Page.Locator("#quorum .bar")).ToBeHiddenAsync();
        await Expect(page.Page.Locator("#nodes .stale")).ToHaveCountAsync(4);

        await using var again = await Demo.StartAsync(control: false, demo.Url.Port);
        await Expect(page.Page.Locator("#nodes .live")).ToHaveCountAsync(4, new() { Timeout = 20_000 });
        await page.QuorumSaysAsync("reaches 4 of 4");
        await page.SaysAsync("node-4", "Closed");
        // The only errors are the failed connections.
        Assert.All(page.Errors, error => Assert.Contains("net::ERR_", error, StringComparison.Ordinal));
    }

    [ChromiumFact]
    public async Task Opened_as_localhost_the_page_shows_all_four_nodes()
    {
        await using var demo = await Demo.StartAsync(control: false);

        await using var page = await chromium.OpenAsync(new UriBuilder(demo.Page) { Host = "localhost" }.Uri);

        await Expect(page.Page.Locator("#nodes .live")).ToHaveCountAsync(4);
        await Expect(page.Page.Locator("table.matrix tbody tr")).ToHaveCountAsync(4);
    }

    private static async Task CountsDownAsync(CircuitPage page, string peer)
    {
        var first = await page.LeftAsync(peer);
        Assert.InRange(first, 0, 10);
        await page.Page.WaitForFunctionAsync(
            "([name, first]) => { const left = parseFloat(document.querySelector("
            + "`article[aria-label='${name}'] .left`).textContent); return left > 0 && left < first - 0.3; }",
            new object[] { peer, first });
    }
}
