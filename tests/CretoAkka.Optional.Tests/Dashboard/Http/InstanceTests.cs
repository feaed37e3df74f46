using System.Net;
using System.Text.Json;
using CretoAkka.Dashboard.Feeds;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>The dashboard with several named instances of the circuits.</summary>
public sealed class InstanceTests
{
    private const string Bulk = "?instance=bulk";
    private const string Section = "creto.instances.bulk { }";

    [Fact]
    public async Task An_instance_is_requested_by_name_and_each_response_names_it_and_lists_all_instances()
    {
        await using var host = await DashboardHost.StartAsync(Section);
        host.Circuits.AddPeer("node-2");
        PeerCircuits.Get(host.System, "bulk").AddPeer("node-3");

        Assert.Equal(("", "node-2"), await ReadAsync(host, ""));
        Assert.Equal(("", "node-2"), await ReadAsync(host, "?instance="));
        Assert.Equal(("bulk", "node-3"), await ReadAsync(host, Bulk));
    }

    [Fact]
    public async Task Events_of_an_instance_reach_only_its_own_clients()
    {
        await using var host = await DashboardHost.StartAsync(Section);
        var bulk = PeerCircuits.Get(host.System, "bulk");
        await using var unnamed = await host.StreamAsync();
        await unnamed.UntilAsync("state");

        bulk.ForceOpen("node-3");
        host.Circuits.ForceOpen("node-2");

        // The event is recorded even though no client has viewed this instance yet.
        await using var named = await host.StreamAsync(query: Bulk);
        Assert.Equal(["node-3"], Peers(await named.UntilAsync("entries")));
        Assert.Equal(["node-2"], Peers(await unnamed.UntilAsync("entries")));
    }

    [Fact]
    public async Task A_page_that_is_given_an_instance_streams_its_events()
    {
        await using var host = await DashboardHost.StartAsync(
            Section);
        await using var other = await DashboardHost.StartAsync(
            configure: options => options.Circuits = () => PeerCircuits.Get(host.System, "bulk"));
        _ = PeerCircuits.Get(host.System, "bulk");
        await using var stream = await other.StreamAsync();
        var state = await stream.UntilAsync("state");

        host.Circuits.ForceOpen("node-2");
        PeerCircuits.Get(host.System, "bulk").ForceOpen("node-3");

        Assert.Equal("bulk", state.GetProperty("instance").GetString());
        Assert.Equal(["node-3"], Peers(await stream.UntilAsync("entries")));
    }

    [Fact]
    [Trait("Rule", "modes")]
    public async Task A_command_affects_only_the_requested_instance()
    {
        await using var host = await DashboardHost.WithControlAsync(Section);
        var bulk = PeerCircuits.Get(host.System, "bulk");
        bulk.AddPeer("node-2");
        host.Circuits.AddPeer("node-2");

        using var refused = await host.ActAsync("node-2", "force-open", token: null, query: Bulk);
        using var done = await host.ActAsync("node-2", "force-open", query: Bulk);

        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        Assert.Equal(HttpStatusCode.OK, done.StatusCode);
        Assert.Equal(Core.Circuits.CircuitState.Open, bulk.GetState("node-2"));
        Assert.Equal(Core.Circuits.CircuitState.Closed, host.Circuits.GetState("node-2"));
    }

    [Fact]
    public async Task An_unknown_instance_gets_an_error_and_is_not_created()
    {
        await using var host = await DashboardHost.WithControlAsync(Section);
        foreach (var path in new[] { "/api/circuits", "/api/circuits/stream" })
        {
            using var answer = await host.Http.GetAsync(new Uri(host.Url, path + Bulk));
            Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
            Assert.Contains("creto.instances", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
        using var act = await host.ActAsync("node-2", "reset", query: Bulk);
        using var unknown = await host.ActAsync("node-2", "reset", token: "another-token-than-it", query: Bulk);

        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.Unauthorized), (act.StatusCode, unknown.StatusCode));
        Assert.Null(PeerCircuits.Find(host.System, "bulk"));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_client_limit_applies_to_all_instances_together()
    {
        await using var host = await DashboardHost.StartAsync(Section);
        PeerCircuits.Get(host.System, "bulk").AddPeer("node-3");
        var open = new Stack<EventReader>();
        for (var i = 0; i < ClientLimit.MaxPerNode; i++)
        {
            open.Push(await host.StreamAsync(query: i % 2 == 0 ? Bulk : ""));
            await open.Peek().UntilAsync("hello");
        }

        foreach (var query in new[] { "", Bulk })
        {
            using var refused = await host.Http.GetAsync(new Uri(host.Url, "/api/circuits/stream" + query));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        }

        // The instances share the stream limit: closing a stream of one frees a slot for the other.
        await open.Pop().DisposeAsync();
        Assert.True(SpinWait.SpinUntil(() => Freed(host, Bulk), TimeSpan.FromSeconds(20)));
        foreach (var stream in open)
            await stream.DisposeAsync();
    }

    private static bool Freed(DashboardHost host, string query)
    {
        using var answer = host.Http.GetAsync(
            new Uri(host.Url, "/api/circuits/stream" + query), HttpCompletionOption.ResponseHeadersRead).Result;
        return answer.IsSuccessStatusCode;
    }

    private static async Task<(string? Instance, string? Peer)> ReadAsync(DashboardHost host, string query)
    {
        using var json = JsonDocument.Parse(await host.Http.GetStringAsync(new Uri(host.Url, "/api/circuits" + query)));
        var state = json.RootElement;
        Assert.Equal(["", "bulk"], state.GetProperty("instances").EnumerateArray().Select(name => name.GetString()));
        return (state.GetProperty("instance").GetString(),
            Assert.Single(state.GetProperty("circuits").EnumerateArray()).GetProperty("peer").GetString());
    }

    private static IEnumerable<string?> Peers(JsonElement entries) =>
        entries.EnumerateArray().Select(entry => entry.GetProperty("peer").GetString());
}
