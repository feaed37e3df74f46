using System.Globalization;
using System.Text.Json.Nodes;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The latencies of a node that measured node-1 and node-3 at four moments, ten seconds apart.</summary>
[Collection("browser")]
public sealed class LatencyChartTests(Chromium chromium)
{
    private const string First = "p50 1.0 ms, p99 10 ms";
    private const string Second = "p50 2.0 ms, p99 20 ms";
    private const string Latest = "p50 4.0 ms, p99 40 ms";

    [ChromiumFact]
    public async Task The_legend_has_the_latest_values_or_those_under_the_mouse()
    {
        await using var node = await NodeAsync();
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{node.Address}\"]");
        await using var page = await OpenAsync(host);
        await Expect(Value(page)).ToHaveTextAsync(Latest);
        await Expect(page.Page.Locator("#chart .cursor path")).ToHaveCountAsync(0);

        var chart = page.Page.Locator("#chart");
        await chart.HoverAsync(new() { Position = new() { X = 60, Y = 50 } });
        await Expect(Value(page)).ToHaveTextAsync(First);
        await Expect(page.Page.Locator("#chart .cursor path")).ToHaveCountAsync(1);

        await page.Page.Locator("#latency-title").HoverAsync();
        await Expect(Value(page)).ToHaveTextAsync(Latest);
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task The_arrow_keys_choose_a_moment_and_a_screen_reader_reads_its_values()
    {
        await using var node = await NodeAsync();
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{node.Address}\"]");
        await using var page = await OpenAsync(host);
        await Expect(Value(page)).ToHaveTextAsync(Latest);
        var chart = page.Page.GetByRole(AriaRole.Slider, new() { Name = "Latency measured by node-2" });

        foreach (var (key, values) in new[]
        {
            ("Home", First), ("ArrowLeft", First), ("ArrowRight", Second), ("End", Latest), ("Home", First),
            ("Escape", Latest),
        })
        {
            await chart.PressAsync(key);
            await Expect(Value(page)).ToHaveTextAsync(values);
        }
        await chart.PressAsync("Home");
        await Expect(chart).ToHaveAttributeAsync("aria-valuetext", new System.Text.RegularExpressions.Regex(
            $"; node-1 {First}; node-3 ", System.Text.RegularExpressions.RegexOptions.None, TimeSpan.FromSeconds(1)));
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_touch_selection_stays_when_the_finger_is_lifted()
    {
        await using var node = await NodeAsync();
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{node.Address}\"]");
        await using var page = await OpenAsync(
            host, new() { ViewportSize = new() { Width = 390, Height = 844 }, IsMobile = true, HasTouch = true });
        await Expect(Value(page)).ToHaveTextAsync(Latest);

        await page.Page.Locator("#chart").TapAsync(new() { Position = new() { X = 60, Y = 50 } });

        await Expect(Value(page)).ToHaveTextAsync(First);
        Assert.Equal("", await page.StandsOutAsync());
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_latency_that_no_scale_has_leaves_a_gap_or_the_edge_and_breaks_nothing()
    {
        await using var node = await NodeAsync(null, 0, -1, 1e-300, 1e300);
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{node.Address}\"]");
        await using var page = await OpenAsync(host);

        await Expect(page.Page.Locator("#chart .lines .p99")).ToHaveCountAsync(2);
        await Expect(page.Page.Locator("#chart .grid text")).Not.ToHaveCountAsync(0);
        var picture = await page.Page.Locator("#chart").InnerHTMLAsync();
        Assert.DoesNotContain("NaN", picture, StringComparison.Ordinal);
        Assert.DoesNotContain("Infinity", picture, StringComparison.Ordinal);
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_frozen_peer_has_a_gap_in_its_line_and_its_card_says_for_how_long_it_is_silent()
    {
        static string Frozen(int moment)
        {
            var state = JsonNode.Parse(StateAt(moment, 0.002))!;
            var circuit = state["circuits"]![0]!;
            (circuit["state"], circuit["changesIn"], circuit["silentFor"]) = ("Open", 3600, 27.2);
            return state.ToJsonString();
        }
        string[] states = [StateAt(0, 0.001), StateAt(1, 0.002), Frozen(2), StateAt(3, 0.002), Frozen(4)];
        await using var node = await LyingNode.StartAsync([.. states.Select(state => ("state", state))]);
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{node.Address}\"]");
        await using var page = await OpenAsync(host);

        await Expect(page.Card("node-1")).ToContainTextAsync("silent for 27 s");
        await Expect(page.Card("node-1")).ToContainTextAsync("Failures in a row–");
        await Expect(page.Page.Locator("table.matrix td.tone-open")).ToContainTextAsync("retry in ");
        await Expect(Value(page)).ToHaveTextAsync("p50 –, p99 –");
        var line = await page.Page.Locator("#chart .lines .line-1.p50").GetAttributeAsync("d");
        Assert.Equal("MLM", string.Concat(line!.Where(char.IsUpper)));
        Assert.Empty(page.Errors);
    }

    private static Task<LyingNode> NodeAsync() => NodeAsync(0.001, 0.002, 0.003, 0.004);

    // Sends one state for each median, with timestamps ten seconds apart. The p99 is ten times the median.
    private static Task<LyingNode> NodeAsync(params double?[] medians) => LyingNode.StartAsync(
        [.. medians.Select((median, i) => ("state", StateAt(i, median)))]);

    private static string StateAt(int moment, double? median)
    {
        var state = Frames.State("node-1", "node-3");
        state["time"] = string.Create(CultureInfo.InvariantCulture, $"2026-01-01T00:00:{10 * moment:00}Z");
        state["circuits"]![0]!["latencyP50"] = median;
        state["circuits"]![0]!["latencyP99"] = 10 * median;
        return state.ToJsonString();
    }

    // Opens the page and chooses the row of the node that measured.
    private async Task<CircuitPage> OpenAsync(DashboardHost host, BrowserNewContextOptions? options = null)
    {
        var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"), options);
        await page.Page.Locator("button.row", new() { HasText = "node-2" }).ClickAsync();
        return page;
    }

    private static ILocator Value(CircuitPage page) => page.Page.Locator("#series .value").First;
}
