using CretoAkka.Quorums;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The page names the members that have failed, and no other.</summary>
[Collection("browser")]
public sealed class BlameTests(Chromium chromium)
{
    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 30_000 };

    [ChromiumFact]
    public Task Two_hung_members_are_in_trouble_on_every_page() => CheckAsync(["node-3", "node-4"], group =>
    {
        group.Network.Freeze("node-3");
        group.Network.Freeze("node-4");
    });

    [ChromiumFact]
    public Task A_dead_and_a_hung_member_are_in_trouble_on_every_page() => CheckAsync(["node-3", "node-4"], group =>
    {
        group.Network.Nodes["node-3"].Kill();
        group.Network.Freeze("node-4");
    });

    [ChromiumFact]
    public Task A_hung_member_is_in_trouble_on_its_own_page_too() =>
        CheckAsync(["node-1"], group => group.Network.Freeze("node-1"));

    [ChromiumFact]
    public Task Only_the_member_that_hung_has_lost_messages() => CheckAsync(["node-4"], group =>
    {
        group.Network.Freeze("node-4");
        for (var second = 0; second < 180; second++)
        {
            Array.ForEach(VirtualGroup.Names, name => group[name].Broadcast(new byte[5000]));
            group.Network.Pass(Seconds(1));
        }
        group.Network.Freeze("node-4", false);
    }, "Messages lost");

    [ChromiumFact]
    public async Task An_outage_that_one_node_ends_lasts_for_the_others()
    {
        await using var group = await VirtualGroup.StartAsync();
        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));
        Array.ForEach(VirtualGroup.Names[..3], name => group[name].ReportEvidence("node-4", EvidenceKind.Equivocation));
        group.Network.Pass(Seconds(5));

        group["node-1"].ReleaseQuarantine("node-4");
        group.Network.Pass(Seconds(20));

        await Expect(Lines(page, "Outage over").Locator(".path")).ToHaveTextAsync("node-1→node-4", Patient);
        await Expect(Lines(page, "seen by node-2, node-3").Locator(".word")).ToHaveTextAsync("Open", Patient);
        await Expect(Lines(page, "seen by node-1")).ToHaveCountAsync(0);
    }

    [ChromiumFact]
    public async Task A_force_that_is_refused_makes_nobody_a_suspect()
    {
        await using var group = await VirtualGroup.StartAsync();
        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));
        group["node-1"].ForceOpen("node-3");

        await page.PressAsync("node-4", "Force open");
        await Expect(page.Said).ToContainTextAsync("To override that, press \"Force open anyway\".");
        group["node-1"].Reset("node-3");
        group.Network.Pass(Seconds(6));

        await Expect(Lines(page, "Outage over")).ToHaveCountAsync(1);
        await Expect(Lines(page, "node-4")).ToContainTextAsync("force-openrefused");
    }

    [ChromiumFact]
    public async Task Members_that_hang_twice_each_do_not_flap()
    {
        await using var group = await VirtualGroup.StartAsync();
        foreach (var hung in (string[])["node-3", "node-3", "node-2", "node-2", "node-4", "node-4", "node-1", "node-1"])
        {
            group.Network.Freeze(hung);
            group.Network.Pass(Seconds(8));
            group.Network.Freeze(hung, false);
            group.Network.Pass(Seconds(30));
        }

        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));

        await Expect(page.Page.Locator("#nodes .live")).ToHaveCountAsync(4);
        await Expect(page.Page.Locator(".verdict")).ToHaveTextAsync("All reached", Patient);
    }

    [ChromiumFact]
    public async Task A_circuit_that_is_forced_and_reset_four_times_does_not_flap()
    {
        await using var group = await VirtualGroup.StartAsync();
        for (var i = 0; i < 4; i++)
        {
            group["node-1"].ForceOpen("node-2");
            group.Network.Pass(Seconds(6));
            group["node-1"].Reset("node-2");
            group.Network.Pass(Seconds(6));
        }

        await using var page = await chromium.OpenAsync(group.PageOf("node-1"));

        await Expect(page.Page.Locator(".verdict")).ToHaveTextAsync("All reached", Patient);
    }

    private static ILocator Lines(CircuitPage page, string text) =>
        page.Page.Locator("#timeline li", new() { HasText = text });

    private async Task CheckAsync(string[] failed, Action<VirtualGroup> fail, string? word = null)
    {
        await using var group = await VirtualGroup.StartAsync("creto.circuit-breaker.fallback.max-queue-size = 10");
        fail(group);
        group.Network.Pass(Seconds(20));

        foreach (var name in VirtualGroup.Names)
        {
            await using var page = await chromium.OpenAsync(group.PageOf(name));
            await Expect(page.Page.Locator("#nodes .live, #nodes .down")).ToHaveCountAsync(4);
            await Expect(page.Page.Locator("#troubles strong")).ToHaveCountAsync(failed.Length);
            var listed = await page.Page.Locator("#troubles .peer").AllTextContentsAsync();
            Assert.Equal(failed, listed.Order(StringComparer.Ordinal));
            if (word is not null)
                await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync(word);
            await page.PictureAsync($"blame-{string.Concat(failed)}-on-{name}");
        }
    }
}
