using CretoAkka.Dashboard;
using CretoAkka.TestSupport.Dashboard;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Checks the accessibility tree that Chromium gives a screen reader.</summary>
[Collection("browser")]
public sealed class ReaderTests(Chromium chromium)
{
    private static readonly string[] Places = ["navigation", "region", "article", "table", "list"];

    [ChromiumFact]
    public async Task A_card_is_an_article_of_the_peers_name_whose_heading_is_followed_by_its_state_as_a_word()
    {
        await using var host = await HostAsync();
        await using var page = await OpenAsync(host);

        var reader = await Reader.OfAsync(page.Page);

        var cards = reader.Of("article").ToList();
        Assert.Equal(["node-3", "node-2"], cards.Select(card => card.Name)); // The worst first.
        Assert.All(cards, card => Assert.Equal(
            (card.Name, 3), reader.Of("heading", card).Select(title => (title.Name, title.Level!.Value)).Single()));
        Assert.StartsWith("node-3|by an operator|Forced open|", reader.Text(cards[0]), StringComparison.Ordinal);
        Assert.StartsWith("node-2|Closed|closed for|", reader.Text(cards[1]), StringComparison.Ordinal);
    }

    [ChromiumFact]
    public async Task A_tables_cells_have_headers_of_both_directions_and_the_table_a_name()
    {
        await using var host = await HostAsync();
        await using var page = await OpenAsync(host);

        var reader = await Reader.OfAsync(page.Page);

        var tables = reader.Of("table").ToList();
        Assert.Equal(
            ["The state of each node's circuit to each peer", "Messages by class", "Messages by class"],
            tables.Select(table => table.Name));
        Assert.All(tables, table => Assert.All(
            reader.Of("row", table).Skip(1), row => Assert.Single(reader.Of("rowheader", row))));
        Assert.All(tables, table => Assert.Equal(
            reader.Of("columnheader", table).Count(),
            1 + reader.Of("cell", reader.Of("row", table).Last()).Count()));
        Assert.Equal(
            ["observer", "node-1", "node-2", "node-3"], reader.Of("columnheader", tables[0]).Select(head => head.Name));
        Assert.Equal("node-1 live", Assert.Single(reader.Of("rowheader", tables[0])).Name);
        Assert.Equal(
            ["itself", "Closed", "Forced open"],
            reader.Of("cell", tables[0]).Select(cell => reader.Text(cell).TrimEnd('|')));
    }

    [ChromiumFact]
    public async Task Every_control_and_link_has_an_accessible_name()
    {
        await using var host = await HostAsync();
        await using var page = await OpenAsync(host);

        var reader = await Reader.OfAsync(page.Page);

        Assert.NotEmpty(reader.Of("button"));
        Assert.NotEmpty(reader.Of("combobox"));
        Assert.All(
            reader.All.Where(node => node.Role is "button" or "link" or "combobox" or "textbox" or "image" or "img"),
            node => Assert.NotEqual("", node.Name));
        var groups = reader.Of("group").Where(group => reader.Of("button", group).Any()).Select(group => group.Name);
        Assert.Equal(["Commands for node-3", "Commands for node-2", "node-2"], groups);
        Assert.All(
            reader.All.Where(node => Places.Contains(node.Role, StringComparer.Ordinal)),
            place => Assert.NotEqual("", place.Name));
        // A section is a landmark only if it has a name.
        Assert.Equal(
            [
                "Quorum", "In trouble", "Who reaches whom", "Who reaches whom", "What happened", "Peers", "Latency",
                "Operator commands", "Faults",
            ],
            reader.Of("region").Select(region => region.Name));
        Assert.Equal(1, reader.Of("heading").Count(title => title.Level == 1));
        // No heading level is skipped, so that navigation by headings finds them all.
        var levels = reader.Of("heading").Select(title => title.Level!.Value).ToList();
        Assert.All(levels.Zip(levels.Skip(1)), pair => Assert.True(pair.Second <= pair.First + 1));
    }

    [ChromiumFact]
    public async Task Every_state_change_is_announced_with_its_effect_on_the_quorum()
    {
        await using var host = await HostAsync();
        await using var page = await OpenAsync(host);
        await Expect(page.Page.Locator("#quorum .verdict")).ToHaveTextAsync("Quorum at risk");

        await page.Page.EvaluateAsync("""
            () => {
              window.said = [];
              const news = document.getElementById("news");
              new MutationObserver(() => window.said.push(news.textContent)).observe(news, { childList: true });
            }
            """);
        // These two changes are back to back, so they may arrive in one update.
        host.Circuits.Reset("node-3");
        host.Circuits.ForceOpen("node-2");
        await page.SaysAsync("node-2", "Forced open");
        await page.SaysAsync("node-3", "Closed");
        await page.Card("node-2").GetByRole(Microsoft.Playwright.AriaRole.Button, new() { Name = "Reset" })
            .ClickAsync();
        await Expect(page.Page.Locator("#quorum .verdict")).ToHaveTextAsync("All reached");

        var reader = await Reader.OfAsync(page.Page);
        var live = reader.Of("status").ToList();
        Assert.All(live, node => Assert.Equal("polite", node.Live));
        Assert.Contains(live, node => reader.Text(node) == "All reached");
        Assert.Contains(live, node => reader.Text(node).StartsWith("node-2: reset.", StringComparison.Ordinal));
        var said = await page.Page.EvaluateAsync<string>("window.said.join(' ')");
        string[] moves =
        [
            "node-3: Closed, an operator reset its circuit.", "node-2: Open, an operator opened its circuit.",
            "node-2: Closed, an operator reset its circuit.",
        ];
        foreach (var move in moves)
            Assert.Contains(move, said, StringComparison.Ordinal);
    }

    private static async Task<DashboardHost> HostAsync()
    {
        var host = await DashboardHost.WithControlAsync(
            "creto.quorum.members { node-1 = 1, node-2 = 1, node-3 = 1 }\ncreto.quorum.fault-model = crash",
            options => options.Panel = new DashboardPanel(
                "Faults", [new DashboardAct("node-2", "pause", _ => Task.FromResult("Paused."))]));
        host.Circuits.AddPeer("node-2", host.System.DeadLetters);
        host.Circuits.AddPeer("node-3", host.System.DeadLetters);
        host.Circuits.ForceOpen("node-3");
        return host;
    }

    private async Task<CircuitPage> OpenAsync(DashboardHost host)
    {
        var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits#token=" + DashboardHost.Token));
        await page.SaysAsync("node-3", "Forced open");
        await Expect(page.Page.Locator("#panel button")).ToHaveCountAsync(1);
        return page;
    }
}
