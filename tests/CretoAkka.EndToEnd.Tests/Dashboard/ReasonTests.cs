using System.Text.RegularExpressions;
using CretoAkka.Quorums;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Each trouble has its own reason, and leads to the place where it can be ended.</summary>
[Collection("browser")]
public sealed class ReasonTests(Chromium chromium)
{
    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 30_000 };

    [ChromiumFact]
    public async Task Only_a_circuit_that_has_opened_flaps_until_it_is_reset_or_stays_open()
    {
        await using var group = await FlapAsync();
        await using var page = await chromium.OpenAsync(group.PageOf("node-4"));
        await Expect(page.Page.Locator("#nodes .live")).ToHaveCountAsync(4);

        foreach (var peer in group["node-4"].GetPeers())
            await Expect(page.Card(peer.Peer.Value).GetByText("again and again"))
                .ToHaveCountAsync(peer.Stats.Trips > 3 ? 1 : 0);
        await Expect(Lines(page).Locator(".help")).ToHaveTextAsync(["What to do: CircuitFlapping"], Patient);
        Array.ForEach(VirtualGroup.Names[..3], name => group["node-4"].Reset(name));
        group["node-2"].Reset("node-4");
        await Expect(Lines(page).Locator("strong")).ToHaveTextAsync(["node-1, node-3 → node-4"], Patient);

        group.Network.Nodes["node-4"].Kill();
        group.Network.Pass(Seconds(6));

        await Expect(Lines(page).Locator(".help")).ToHaveTextAsync(["What to do: CircuitOpen"], Patient);
    }

    [ChromiumFact]
    public async Task A_circuit_that_flaps_is_not_listed_with_two_that_are_forced()
    {
        await using var group = await FlapAsync();
        Array.ForEach(["node-2", "node-3"], name => group[name].Reset("node-4"));
        Array.ForEach(VirtualGroup.Names[..3], name => group["node-4"].Reset(name));
        Array.ForEach(["node-2", "node-3"], name => group["node-1"].ForceOpen(name, overrideBudget: true));

        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));

        await Expect(Lines(page).Locator(".why")).ToHaveTextAsync(
            [
                "towards node-2, node-3: an operator opened its circuit",
                "towards node-4: its circuit opens again and again",
            ],
            Patient);
    }

    [ChromiumFact]
    public async Task A_release_says_where_the_liar_is_still_quarantined_and_links_there()
    {
        await using var group = await VirtualGroup.StartAsync();
        Array.ForEach(VirtualGroup.Names[..3], name => group[name].ReportEvidence("node-4", EvidenceKind.Equivocation));
        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));
        await Expect(page.Page.Locator(".elsewhere a")).ToHaveTextAsync(["node-2", "node-3"], Patient);

        await page.PressAsync("node-4", "Release");

        await Expect(page.Said).ToContainTextAsync("Done. It is still quarantined on:node-2node-3");
        await page.PictureAsync("still-quarantined");
        await page.Said.GetByText("node-3").ClickAsync();
        await Expect(page.Page).ToHaveURLAsync(group.PageOf("node-3").GetLeftPart(UriPartial.Path));
        await page.SaysAsync("node-4", "Quarantined");
    }

    [ChromiumFact]
    public async Task An_outage_that_a_detour_ends_is_not_called_over()
    {
        await using var group =
            await VirtualGroup.StartAsync("creto { session.detours = on, quorum.fault-model = crash }");
        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));

        Array.ForEach(VirtualGroup.Names[..3], name => group.Network.Wire(name, "node-4").IsCut = true);
        group.Network.Pass(Seconds(10));
        Array.ForEach(["node-2", "node-3"], name => group.Network.Wire(name, "node-4").IsCut = false);
        group.Network.Pass(Seconds(90));

        var link = page.Page.Locator("#timeline li", new() { HasText = "node-1→node-4" });
        await Expect(link.Locator(".word")).ToHaveTextAsync(["Link cut", "Detour"], Patient);
        await Expect(link.Locator(".tone-closed")).ToHaveCountAsync(0);
    }

    [ChromiumFact]
    public async Task A_half_open_card_says_what_its_time_means()
    {
        await using var host = await DashboardHost.StartAsync("creto.circuit-breaker.timeout = 10ms");
        for (var i = 0; i < 5; i++)
            host.Circuits.RecordFailure("node-2");

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Card("node-2").Locator(".now")).ToHaveTextAsync(
            new Regex("^half-open for[0-9.]+ s· 0 of ", RegexOptions.None, Await.Limit), Patient);
    }

    private static ILocator Lines(CircuitPage page) => page.Page.Locator("#troubles li");

    private static async Task<VirtualGroup> FlapAsync()
    {
        var group = await VirtualGroup.StartAsync();
        for (var i = 0; i < 8; i++)
        {
            group.Network.Freeze("node-4", i % 2 == 0);
            group.Network.Pass(Seconds(i % 2 == 0 ? 20 : 90));
        }
        return group;
    }
}
