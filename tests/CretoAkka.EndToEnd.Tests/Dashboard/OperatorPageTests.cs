using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard;
using CretoAkka.Quorums;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>An operator uses the page with a keyboard, with many tabs, and over a bad connection.</summary>
[Collection("browser")]
public sealed class OperatorPageTests(Chromium chromium)
{
    private const string WithToken = "/circuits#token=" + DashboardHost.Token;

    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    [ChromiumFact]
    public async Task Links_and_buttons_keep_the_focus_while_the_lists_change_and_Tab_moves_on()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.ForceOpen("node-5");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, WithToken));
        ILocator[] controls =
        [
            page.Page.Locator("button.row"), page.Card("node-5").Locator("a"), page.Button("node-5", "Reset"),
            page.Page.Locator("#troubles li", new() { HasText = "node-5" }).Locator("a"),
        ];

        foreach (var (number, control) in controls.Index())
        {
            await control.FocusAsync();
            var element = await control.ElementHandleAsync();
            for (var i = 0; i < 5; i++)
                host.Circuits.RecordFailure($"node-{number}0"); // A worse peer comes first.
            await Expect(page.Page.Locator("#troubles li")).ToHaveCountAsync(number + 2);
            Assert.True(await element.EvaluateAsync<bool>("(element) => element === document.activeElement"));
        }
        await page.Page.Keyboard.PressAsync("Tab");

        await Expect(page.Page.Locator("#matrix")).ToBeFocusedAsync();
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_ninth_tab_works_and_the_hidden_tabs_still_follow_the_node()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        await using var first = await chromium.OpenAsync(new Uri(host.Url, WithToken));
        var front = first;
        for (var tab = 2; tab <= 9; tab++)
        {
            await front.SaysAsync("node-2", "Closed");
            await front.HideAsync();
            front = await CircuitPage.OpenAsync(first.Page.Context, new Uri(host.Url, WithToken));
        }

        await front.PressAsync("node-2", "Force open");

        await front.SaysAsync("node-2", "Forced open");
        await Expect(first.Page).ToHaveTitleAsync("None reached · node-1", new() { Timeout = 30_000 });
    }

    [ChromiumFact]
    public async Task A_page_without_a_token_shows_nothing_and_a_wrong_token_for_commands_does_not_end_the_reading()
    {
        await using var host = await DashboardHost.WithControlAsync(map: app => app.MapCircuitDashboard());
        host.Circuits.AddPeer("node-2");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("Token needed", Patient);
        await Expect(page.Page.Locator("#timeline")).ToHaveTextAsync("The node has not been read yet.");
        Assert.DoesNotContain("node-", await page.Page.ContentAsync(), StringComparison.Ordinal);
        await page.Page.Locator("#access input").FillAsync("wrong");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Said).ToContainTextAsync("The token is wrong", Patient);

        await page.Page.Locator("#access input").FillAsync(DashboardHost.Token);
        await page.Page.Keyboard.PressAsync("Enter");
        await page.Page.GetByText("Forget token").ClickAsync();
        await page.Page.Locator("#access input").FillAsync("wrong");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Said).ToContainTextAsync("is missing or wrong", Patient);
        await page.Page.ReloadAsync();

        await page.SaysAsync("node-2", "Closed");
        await Expect(page.Page.Locator("#cards button")).ToHaveCountAsync(0);
    }

    [ChromiumFact]
    public async Task After_a_pasted_link_a_bookmark_reads_but_runs_no_commands()
    {
        await using var host = await DashboardHost.WithControlAsync(map: app => app.MapCircuitDashboard());
        host.Circuits.AddPeer("node-2");
        var bookmark = new Uri(host.Url, "/circuits");
        await using var first = await chromium.OpenAsync(bookmark);
        await first.Page.Locator("#access input").FillAsync(new Uri(host.Url, WithToken).ToString());
        await first.Page.Keyboard.PressAsync("Enter");
        await Expect(first.Page.Locator("#access")).ToContainTextAsync("Commands are allowed.", Patient);

        var tab = await CircuitPage.OpenAsync(first.Page.Context, bookmark);

        await tab.SaysAsync("node-2", "Closed");
        await Expect(tab.Page.Locator("#timeline")).ToHaveTextAsync("No circuit has changed yet.");
        await tab.Page.Locator("#access input").FillAsync($"read-{new string('0', 32)}");
        await tab.Page.Keyboard.PressAsync("Enter");
        await Expect(tab.Said).ToContainTextAsync("This token only reads.");
        var stored = await tab.Page.Context.StorageStateAsync();
        Assert.DoesNotContain(DashboardHost.Token, stored, StringComparison.Ordinal);
    }

    [ChromiumFact]
    public async Task A_stream_that_is_dropped_silently_is_opened_again()
    {
        await using var host = await DashboardHost.StartAsync();
        using var proxy = new TcpProxy(host.Url.Port);
        host.Circuits.AddPeer("node-2");
        await using var page = await chromium.OpenAsync(new Uri($"http://127.0.0.1:{proxy.Port}/circuits"));
        await page.SaysAsync("node-2", "Closed");

        proxy.Blocked = "/api/circuits/stream";
        proxy.SwallowOpenConnections();
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("No connection", Patient);
        proxy.Blocked = null;
        host.Circuits.ForceOpen("node-2");

        await page.SaysAsync("node-2", "Forced open", seconds: 120);
    }

    [ChromiumFact]
    public async Task After_a_restart_the_old_state_does_not_count_as_live_until_a_new_one_arrives()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var restarted = await LyingNode.StartAsync(
            ("hello", """{"node":"node-1","instance":"new","interval":1,"nodes":[],"control":true}"""));
        using var proxy = new TcpProxy(host.Url.Port);
        host.Circuits.AddPeer("node-2");
        await using var page = await chromium.OpenAsync(new Uri($"http://127.0.0.1:{proxy.Port}/circuits"));
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("All reached", Patient);
        proxy.SwallowOpenConnections();
        proxy.Target = new Uri(restarted.Address).Port;
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("No connection", Patient);

        proxy.CloseOpenConnections();
        await Expect(page.Page.Locator("#access")).ToContainTextAsync("Commands need a token.", Patient);

        Assert.Equal("No connection", await page.Page.Locator(".verdict").TextContentAsync());
    }

    [ChromiumFact]
    public async Task Only_the_right_token_allows_commands_and_a_link_gives_it_to_an_open_page()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await page.Page.Locator("#access input").FillAsync("any téxt ☃");
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Said).ToContainTextAsync("is missing or wrong");
        await Expect(page.Page.Locator("#cards button")).ToHaveCountAsync(0);

        await page.Page.GotoAsync(new Uri(host.Url, WithToken).ToString());
        await Expect(page.Page.Locator("#access")).ToContainTextAsync("Commands are allowed.");
        await Expect(page.Page).ToHaveURLAsync(new Uri(host.Url, "/circuits").ToString());
        await page.PressAsync("node-2", "Force open");
        await page.SaysAsync("node-2", "Forced open");
    }

    [ChromiumFact]
    public async Task The_focus_stays_near_when_the_token_field_or_a_pressed_button_disappears()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.SetMembership(1, ["node-1", "node-2", "node-3", "node-4"]);
        host.Circuits.ReportEvidence("node-4", EvidenceKind.Equivocation);
        host.Circuits.AddPeer("node-2");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await page.Page.Locator("#access input").FillAsync(DashboardHost.Token);
        await page.Page.Keyboard.PressAsync("Enter");
        await Expect(page.Page.GetByText("Forget token")).ToBeFocusedAsync();
        await page.PressAsync("node-2", "Force open");
        await page.Button("node-2", "Force open anyway").PressAsync("Enter");
        await Expect(page.Button("node-2", "Reset")).ToBeFocusedAsync();
        await page.Button("node-4", "Release").PressAsync("Enter");
        await Expect(page.Button("node-4", "Reset")).ToBeFocusedAsync();
    }

    [ChromiumFact]
    public async Task The_offer_to_force_a_circuit_open_anyway_ends_by_itself()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        host.Circuits.SetMembership(1, ["node-1", "node-2"]);
        await using var page = await chromium.OpenAsync(new Uri(host.Url, WithToken));

        await page.PressAsync("node-2", "Force open");

        await Expect(page.Button("node-2", "Force open anyway")).ToBeVisibleAsync();
        await Expect(page.Button("node-2", "Force open anyway")).ToBeHiddenAsync(new() { Timeout = 60_000 });
        Assert.Equal(CircuitState.Closed, host.Circuits.GetState("node-2"));
    }

    [ChromiumFact]
    public async Task The_runbook_opens_on_a_phone_while_its_node_is_dead_and_says_how_to_end_a_force()
    {
        await using var host = await DashboardHost.StartAsync();
        using var proxy = new TcpProxy(host.Url.Port);
        host.Circuits.ForceOpen("node-2");
        await using var page = await chromium.OpenAsync(
            new Uri($"http://127.0.0.1:{proxy.Port}/circuits"),
            new() { ViewportSize = new() { Width = 360, Height = 740 } });
        await page.Page.WaitForFunctionAsync(
            "() => performance.getEntriesByType('resource').filter((e) => e.name.includes('runbook')).length === 2");
        await page.SaysAsync("node-2", "Forced open");
        proxy.Dispose();

        var link = page.Card("node-2").Locator("a");
        Assert.InRange((await link.BoundingBoxAsync())!.Height, 44, 88);
        var runbook = await page.Page.Context.RunAndWaitForPageAsync(() => link.ClickAsync());

        await Expect(runbook.Locator(":target ~ p", new() { HasText = "Press Reset" })).ToHaveCountAsync(1);
        await runbook.WaitForLoadStateAsync();
        Assert.Equal(360, await runbook.EvaluateAsync<int>("document.documentElement.scrollWidth"));
    }
}
