using CretoAkka.Core.Circuits;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>The page that an on-call operator sees when a node has trouble with a peer.</summary>
[Collection("browser")]
public sealed class TroublePageTests(Chromium chromium)
{
    private const int Members = 40;
    private const string Hung = "node-27";

    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    private static readonly BrowserNewContextOptions Phone =
        new() { ViewportSize = new() { Width = 390, Height = 844 }, IsMobile = true, HasTouch = true };

    [ChromiumFact]
    public async Task The_open_member_among_40_is_on_the_first_screen_even_on_a_phone()
    {
        await using var others = await ManyNodes.StartAsync(Members);
        await using var host = await DashboardHost.StartAsync(
            $"creto.dashboard.nodes = [{string.Join(", ", others.Addresses.Select(address => $"\"{address}\""))}]");
        var members = Enumerable.Range(1, Members).Select(number => (PeerId)ManyNodes.Name(number)).ToList();
        host.Circuits.SetMembership(1, members);
        foreach (var peer in members.Skip(1))
            host.Circuits.AddPeer(peer);
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        await using var phone = await chromium.OpenAsync(new Uri(host.Url, "/circuits"), Phone);
        await Expect(page.Page.Locator("#nodes")).ToHaveTextAsync("40 of 40 nodes live", new() { Timeout = 30_000 });
        await Expect(page.Page.Locator("#trouble")).ToBeHiddenAsync();

        others.Open = Hung;
        for (var i = 0; i < 5; i++)
            host.Circuits.RecordFailure(Hung, cause: FailureCause.Timeout);

        foreach (var one in new[] { page, phone })
        {
            var line = one.Page.Locator("#troubles li").First;
            await Expect(line).ToContainTextAsync(Hung, Patient);
            await Expect(line).ToContainTextAsync("39 of 40 nodes", Patient);
            await Expect(line).ToBeInViewportAsync(new() { Ratio = 1 });
            await Expect(one.Page.Locator("#cards article").First).ToHaveAttributeAsync("aria-label", Hung);
            await Expect(one.Page.Locator("table.matrix thead th").Nth(1)).ToHaveTextAsync(Hung);
            Assert.Equal("", await one.StandsOutAsync());
        }
        await page.PictureAsync("many");
        await phone.PictureAsync("many-phone");
        Assert.Empty(page.Errors.Concat(phone.Errors));
    }

    [ChromiumFact]
    public async Task The_peer_that_most_nodes_have_trouble_with_comes_before_one_that_only_this_node_misses()
    {
        await using var others = await ManyNodes.StartAsync(members: 5);
        await using var host = await DashboardHost.StartAsync(
            $"creto.dashboard.nodes = [\"{string.Join("\", \"", others.Addresses)}\"]");
        others.Open = "node-5";
        host.Circuits.ForceOpen("node-2");

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator("#troubles strong"))
            .ToContainTextAsync(["node-5", "node-1 → node-2"], Patient);
    }

    [ChromiumFact]
    public async Task Two_dead_members_of_three_are_a_lost_quorum_although_the_circuits_only_observe()
    {
        using var network = CutTriangle.Start("creto.circuit-breaker.mode = observe-only", seed: null);
        await using var host = await DashboardHost.StartAsync(system: network.Nodes["node-1"].System);
        network.Nodes["node-2"].Kill();
        network.Nodes["node-3"].Kill();
        network.Pass(Seconds(20));

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("No quorum", Patient);
        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync("reaches 1 of 3 members", Patient);
        await Expect(page.Page.Locator("#cards article").First).ToContainTextAsync("No answer", Patient);
        await page.PictureAsync("observe-only");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task Calls_over_the_limit_are_trouble_although_the_circuit_is_closed()
    {
        using var network = new Testing.VirtualNetwork { Hocon = "creto.circuit-breaker.max-concurrent-calls = 18" };
        await using var host = await DashboardHost.StartAsync(system: network.Start("server").System);
        var answer = new TaskCompletionSource();
        for (var call = 0; call < 300; call++)
            _ = host.Circuits.TryExecuteAsync("store", _ => answer.Task).AsTask();
        answer.SetResult();
        network.Pass(Seconds(6));

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator("#troubles li")).ToContainTextAsync("282 calls refused", Patient);
        await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync("Calls refused");
        await Expect(page.Page.Locator("#troubles a[href$='#calllimitreached']")).ToBeVisibleAsync();
        await page.PictureAsync("at-limit");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_flooding_peer_is_trouble_although_its_circuit_is_closed()
    {
        using var network = new Testing.VirtualNetwork();
        var server = network.Start("server");
        server.System.ActorOf(SlowWorker.Props(server.Time), "slow");
        await using var host = await DashboardHost.StartAsync(system: server.System);
        var flooder = network.Start("node-2").Circuits;
        flooder.AddPeer("server", "akka.tcp://server@server:1/user/slow");
        host.Circuits.AddPeer("node-2", Testing.VirtualNode.AddressOf("node-2"));
        network.Pass(Seconds(10), () => SlowWorker.Flood(flooder, "server"));

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator("#troubles li")).ToContainTextAsync("more than this node can handle", Patient);
        await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync("Flooding");
        await Expect(page.Page.Locator("#troubles a[href$='#peerflooding']")).ToBeVisibleAsync();
        await page.PictureAsync("flooding");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_quarantined_member_has_words_of_its_own_and_puts_a_weighted_quorum_at_risk()
    {
        await using var host = await DashboardHost.StartAsync(
            "creto.quorum.members { node-1 = 10, node-2 = 10, node-3 = 10, node-4 = 10 }");
        host.Circuits.ReportEvidence("node-4", Quorums.EvidenceKind.Equivocation);

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("Quorum at risk", Patient);
        await Expect(page.Page.Locator("#troubles a")).ToHaveTextAsync("What to do: Quarantined");
        await Expect(page.Card("node-4").Locator(".tag")).ToHaveTextAsync("by evidence");
        await page.PictureAsync("quarantined");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_service_whose_calls_mostly_fail_is_trouble_although_its_circuit_is_closed()
    {
        using var network = new Testing.VirtualNetwork();
        await using var host = await DashboardHost.StartAsync(system: network.Start("server").System);
        var calls = 0;
        network.Pass(Seconds(11), () => _ = host.Circuits.TryExecuteAsync(
            "store", _ => calls++ % 4 > 0 ? Task.FromException<int>(new IOException()) : Task.FromResult(1)).AsTask());

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("Needs attention", Patient);
        await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync("Failing");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task Of_four_members_only_the_two_dead_ones_are_in_trouble_and_not_the_other_survivor()
    {
        await using var other = await ManyNodes.StartAsync(members: 4, running: 1);
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.nodes = [\"{other.Addresses[0]}\"]");
        other.Open = "node-3 node-4";
        host.Circuits.AddPeer("node-2");
        for (var i = 0; i < 10; i++)
            host.Circuits.RecordFailure(i < 5 ? "node-3" : "node-4");

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator("#troubles li").First).ToContainTextAsync("seen by node-1, node-2", Patient);
        // The earlier outage comes first, and these two begin in the same millisecond.
        await Expect(page.Page.Locator("#troubles .peer")).ToHaveCountAsync(2);
        Assert.Equal(["node-3", "node-4"], (await page.Page.Locator("#troubles .peer").AllTextContentsAsync()).Order());
    }

    [ChromiumFact]
    public async Task A_client_that_has_ended_has_a_card_but_is_no_trouble()
    {
        using var network = new Testing.VirtualNetwork();
        await using var host = await DashboardHost.StartAsync(system: ShortJob.StartServer(network).System);
        host.Circuits.AddPeer("node-2");
        ShortJob.Run(network);

        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator(".verdict.tone-closed")).ToContainTextAsync("All reached", Patient);
        await Expect(page.Page.Locator(".sentence")).ToContainTextAsync("server reaches 1 of 1 peer.", Patient);
        await Expect(page.Page.Locator("#cards article", new() { HasText = "job" })).ToContainTextAsync("Open");
        await Expect(page.Page.Locator("#trouble")).ToBeHiddenAsync();
        await Expect(page.Page).ToHaveTitleAsync("server");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task A_detour_is_shown_with_its_carrier_and_what_to_do()
    {
        using var network = CutTriangle.Start(seed: null);
        await using var host = await DashboardHost.StartAsync(system: network.Nodes["node-1"].System);
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        await Expect(page.Page.Locator("table.matrix td[title='node-1 to node-3: Detour via node-2']"))
            .ToContainTextAsync("via node-2", Patient);
        await Expect(page.Page.Locator("#troubles li a[href$='#linkcut']"))
            .ToHaveTextAsync("What to do: LinkCut", new() { Timeout = Patient.Timeout });
        await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync("Detour");
        await Expect(page.Page.Locator(".verdict")).ToHaveTextAsync("Needs attention");
        await page.PictureAsync("detour");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task The_page_shows_lost_messages_and_then_leads_with_the_lost_quorum()
    {
        using var network = new Testing.VirtualNetwork
        {
            Hocon = "creto { session.delivery-timeout = 2s, quorum { fault-model = crash, members { node-1 = 1, node-2 = 1, node-3 = 1 } } }",
        };
        var nodes = Enumerable.Range(1, 3).Select(number => network.Start($"node-{number}")).ToList();
        network.Introduce();
        await using var host = await DashboardHost.StartAsync(system: nodes[0].System);
        host.Circuits.UpdatePeer("node-2", Testing.VirtualNode.AddressOf("node-2") + "-misspelt");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        Send("node-2", 112);
        await Expect(page.Page.Locator("#troubles li")).ToContainTextAsync("112 messages lost", Patient);
        await Expect(page.Page.Locator("#troubles .pill")).ToHaveTextAsync("Messages lost");
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("Needs attention", Patient);
        await page.PictureAsync("lost");

        nodes[1].Kill();
        nodes[2].IsPaused = true;
        Send("node-3", 75);
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("No quorum", Patient);
        await Expect(page.Page.Locator("#troubles")).ToContainTextAsync("75 messages undelivered", Patient);
        await Expect(page.Page.Locator("a[href$='#quorumlost']")).ToBeVisibleAsync();
        await page.PictureAsync("no-quorum");
        Assert.Empty(page.Errors);

        void Send(string peer, int messages)
        {
            for (var i = 0; i < messages; i++)
                host.Circuits.Send(peer, i);
            network.Pass(TimeSpan.FromSeconds(15));
        }
    }

    [ChromiumFact]
    public async Task Without_members_the_verdict_says_whether_any_peer_is_still_reached()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        host.Circuits.ForceOpen("node-3");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("Needs attention", Patient);

        host.Circuits.ForceOpen("node-2");

        await Expect(page.Page.Locator(".verdict")).ToContainTextAsync("None reached", Patient);
    }

    [ChromiumFact]
    public async Task A_circuit_that_may_not_open_is_explained_on_its_card_and_leaves_no_count_in_the_headline()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.SetMembership(1, ["node-1", "node-2", "node-3"]);
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));

        for (var i = 0; i < 5; i++)
            host.Circuits.RecordFailure("node-2");

        await Expect(page.Card("node-2")).ToContainTextAsync("stays closed, because the quorum needs", Patient);
        host.Circuits.Reset("node-2");
        await Expect(page.Page.Locator(".quorum-words"))
            .ToHaveTextAsync("All reachednode-1 reaches 3 of 3 members, and needs 2.");
    }

    [ChromiumFact]
    public async Task An_outage_is_one_line_that_grows_with_its_probes_and_says_how_it_ended()
    {
        await using var host = await DashboardHost.StartAsync(
            "creto { circuit-breaker.timeout = 100ms, session.probe-interval = 100ms }");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        host.Circuits.AddPeer("node-2");
        await page.SaysAsync("node-2", "Closed");

        for (var i = 0; i < 5; i++)
            host.Circuits.RecordFailure("node-2", cause: FailureCause.Timeout);
        for (var probe = 0; probe < 12; probe++)
        {
            await Await.ThatAsync(() => host.Circuits.GetState("node-2") == CircuitState.HalfOpen, "it is half-open");
            host.Circuits.RecordFailure("node-2");
        }

        var lines = page.Page.Locator("#timeline li");
        await Expect(lines).ToContainTextAsync(["12 probes failed"]);
        await Expect(lines).ToContainTextAsync(["its calls timed out"]);
        host.Circuits.Reset("node-2");
        await Expect(lines).ToContainTextAsync(["Outage overafter "]);
        await Expect(lines).ToHaveCountAsync(1);
        await Expect(page.Page.Locator("#trouble")).ToBeHiddenAsync();
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task The_banner_is_not_healthy_above_a_peer_in_trouble_that_is_no_member()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        PeerId[] others = ["m-1", "m-2", "m-3", "m-4", "m-5", "m-6"];
        Array.ForEach(others, host.Circuits.AddPeer);
        host.Circuits.AddPeer("client");
        host.Circuits.SetMembership(9, [host.Circuits.Self, .. others]);
        await Expect(page.Page.Locator(".verdict")).ToHaveTextAsync("All reached");

        host.Circuits.ForceOpen("client");

        await Expect(page.Page.Locator(".verdict")).ToHaveTextAsync("Needs attention");
    }

    [ChromiumFact]
    public async Task By_default_a_trouble_links_into_a_runbook_that_the_node_serves()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        host.Circuits.ForceOpen("node-2");

        await page.Page.GotoAsync((await page.Page.Locator("#troubles a").GetAttributeAsync("href"))!);

        await Expect(page.Page.Locator(":target")).ToHaveTextAsync("CircuitOpen");
        Assert.Empty(page.Errors);
    }

    [ChromiumFact]
    public async Task Each_trouble_links_into_the_runbook_of_this_node()
    {
        await using var host = await DashboardHost.StartAsync(
            "creto.dashboard.runbook = \"https://example.org/runbook\"");
        await using var page = await chromium.OpenAsync(new Uri(host.Url, "/circuits"));
        host.Circuits.ForceOpen("node-2");

        await Expect(page.Page.Locator("#troubles a"))
            .ToHaveAttributeAsync("href", "https://example.org/runbook#circuitopen");
        await Expect(page.Card("node-2").Locator("a"))
            .ToHaveAttributeAsync("href", "https://example.org/runbook#circuitopen");
    }
}
