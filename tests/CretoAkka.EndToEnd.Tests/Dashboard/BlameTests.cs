using CretoAkka.Quorums;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The page names the members that have failed, and no other.</summary>
[Collection("browser")]
public sealed class BlameTests(Chromium chromium)
{
    // A hung node still reports, and misses all others. A resumed one has lost messages to them. A liar reports no
    // trouble but other faults. One link between healthy members may be cut too.
    private const string AllFaults = """
        async (size) => {
          const { blame } = await import("/circuits/blame.js");
          const kinds = ["healthy", "dead", "hung", "resumed", "liar"];
          const nodes = [...Array(size).keys()];
          const cuts = [[], ...nodes.flatMap((a) => nodes.filter((b) => a < b).map((b) => [a, b]))];
          const wrong = [];
          for (let number = 0; number < kinds.length ** size; number++) {
            const kind = nodes.map((n) => kinds[Math.floor(number / kinds.length ** n) % kinds.length]);
            const healthy = nodes.filter((n) => kind[n] === "healthy");
            for (const cut of cuts.filter((ends) => ends.every((n) => healthy.includes(n)))) {
              const fails = (a, b) => (cut.includes(a) && cut.includes(b)) || ["hung", "resumed"].includes(kind[a])
                || ["dead", "hung", "liar"].includes(kind[b]);
              const circuit = (a, b) =>
                ({ peer: `n${b}`, trouble: fails(a, b) ? {} : null, reach: fails(a, b) ? "CutOff" : "Reached" });
              const rows = nodes.filter((a) => kind[a] !== "dead")
                .map((a) => ({ name: `n${a}`, circuits: nodes.filter((b) => b !== a).map((b) => circuit(a, b)) }));
              const hasWitness = healthy.length > (cut.length ? 2 : 1);
              for (const page of rows.keys()) {
                const { causes } = blame([...rows.slice(page), ...rows.slice(0, page)]);
                const isRight = (n) => causes.has(`n${n}`) ? !healthy.includes(n) : healthy.includes(n) || !hasWitness;
                if (!nodes.every(isRight)) wrong.push(`${kind}, cut ${cut}: ${[...causes]}`);
              }
            }
          }
          return wrong.slice(0, 5);
        }
        """;

    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 30_000 };

    [ChromiumFact]
    public async Task Whatever_fails_among_four_or_five_members_only_the_failed_ones_are_causes()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        Assert.Empty(await page.Page.EvaluateAsync<string[]>(AllFaults, 4));
        Assert.Empty(await page.Page.EvaluateAsync<string[]>(AllFaults, 5));
    }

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
