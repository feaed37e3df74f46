using System.Net;
using System.Text.Json;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>Operator commands over HTTP, and their authorization.</summary>
[Trait("Rule", "modes")]
public sealed class ControlTests
{
    [Fact]
    public async Task With_control_disabled_every_command_is_refused_regardless_of_the_token()
    {
        await using var host = await DashboardHost.StartAsync($"creto.dashboard.token = \"{DashboardHost.Token}\"");
        host.Circuits.AddPeer("node-2");

        foreach (var act in new[] { "force-open", "force-close", "reset", "release" })
            await AssertAsync(
                host.ActAsync("node-2", act),
                HttpStatusCode.Forbidden,
                "Commands are refused: creto.dashboard.allow-control is off.");

        Assert.Equal(CircuitMode.Automatic, host.Circuits.GetStats("node-2").Mode);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("wrong")]
    [InlineData(DashboardHost.Token + "x")]
    [InlineData("A-TOKEN-OF-THE-TESTS")]
    public async Task Without_the_token_every_command_is_refused(string? token)
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");

        using var answer = await host.ActAsync("node-2", "force-open", token);

        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        Assert.Equal("Bearer", answer.Headers.WwwAuthenticate.Single().Scheme);
        Assert.Equal(CircuitState.Closed, host.Circuits.GetState("node-2"));
    }

    [Fact]
    public async Task A_cross_origin_command_is_refused_even_with_the_token()
    {
        await using var host =
            await DashboardHost.WithControlAsync("creto.dashboard.nodes = [\"http://127.0.0.1:5081\"]");
        host.Circuits.AddPeer("node-2");
        var own = host.Url.GetLeftPart(UriPartial.Authority);

        foreach (var origin in new[] { "http://evil.example", "null", "http://127.0.0.1:5081", own + ".evil.example" })
            await AssertAsync(
                host.ActAsync("node-2", "force-open", origin: origin),
                HttpStatusCode.Forbidden,
                "The command comes from the page of another site or node. Use this node's own page.");
        Assert.Equal(CircuitState.Closed, host.Circuits.GetState("node-2"));
        using var done = await host.ActAsync("node-2", "force-open", origin: own);
        Assert.Equal(HttpStatusCode.OK, done.StatusCode);
    }

    [Fact]
    public async Task An_authorized_client_forces_resets_and_releases_and_it_is_recorded()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        await using var stream = await host.StreamAsync();

        await DoneAsync(host, "force-open", """{"seconds": 60}""");
        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-2").Mode);
        Assert.InRange(host.Circuits.GetStats("node-2").ChangesIn!.Value.TotalSeconds, 30, 60);
        await DoneAsync(host, "force-close");
        Assert.Equal(CircuitMode.ForcedClosed, host.Circuits.GetStats("node-2").Mode);
        await DoneAsync(host, "reset");
        Assert.Equal(CircuitMode.Automatic, host.Circuits.GetStats("node-2").Mode);
        host.Circuits.ReportEvidence("node-2", EvidenceKind.Equivocation);
        using var refused = await host.ActAsync("node-2", "reset");
        Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
        await DoneAsync(host, "release");
        Assert.NotEqual(CircuitMode.Quarantined, host.Circuits.GetStats("node-2").Mode);

        var told = new List<string>();
        while (!told.Contains("release Done"))
            told.AddRange((await stream.UntilAsync("entries")).EnumerateArray()
                .Where(entry => entry.GetProperty("kind").GetString() == "act")
                .Select(entry => $"{entry.GetProperty("word").GetString()} {entry.GetProperty("cause").GetString()}"));
        Assert.Equal(
            ["force-open Done", "force-close Done", "reset Done", "reset Quarantined", "release Done"], told);
    }

    [Fact]
    public async Task A_force_beyond_the_budget_is_refused_without_an_override()
    {
        await using var host = await DashboardHost.WithControlAsync(
            "creto.quorum.members { node-1 = 1, node-2 = 1, node-3 = 1, node-4 = 1 }");
        foreach (var peer in new[] { "node-2", "node-3" })
            host.Circuits.AddPeer(peer);
        host.Circuits.ForceOpen("node-3");

        using var refused = await host.ActAsync("node-2", "force-open");
        var reply = JsonElement.Parse(await refused.Content.ReadAsStringAsync());
        Assert.Equal(
            (HttpStatusCode.Conflict, "BudgetSpent"), (refused.StatusCode, reply.GetProperty("reply").GetString()));

        await DoneAsync(host, "force-open", """{"overrideBudget": true}""");
        using var state = JsonDocument.Parse(await host.Http.GetStringAsync(new Uri(host.Url, "/api/circuits")));
        Assert.Equal(-1, state.RootElement.GetProperty("quorum").GetProperty("margin").GetInt64());
        Assert.Equal(2, state.RootElement.GetProperty("quorum").GetProperty("reached").GetInt64());
        var sentence = reply.GetProperty("message").GetString()!;
        Assert.EndsWith("Not reached now: node-3.", sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/api/circuits/node-2/force-open", "2001-01-01T00:00:00Z", HttpStatusCode.Gone)]
    [InlineData("/api/circuit-panel/node-2/pause", "2001-01-01T00:00:00Z", HttpStatusCode.Gone)]
    [InlineData("/api/circuits/node-2/force-open", "soon", HttpStatusCode.Gone)]
    [InlineData("/api/circuits/node-2/force-open", "2999-01-01T00:00:00Z", HttpStatusCode.OK)]
    public async Task A_command_runs_only_before_its_deadline(string path, string deadline, HttpStatusCode expected)
    {
        var isPressed = false;
        await using var host = await DashboardHost.WithControlAsync(configure: options => options.Panel = new(
            "Faults", [new("node-2", "pause", _ => Task.FromResult($"{isPressed = true}"))]));
        host.Circuits.AddPeer("node-2");
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Headers = { { "Authorization", $"Bearer {DashboardHost.Token}" }, { "Creto-Deadline", deadline } },
        };

        using var answer = await host.Http.SendAsync(request);

        Assert.Equal(expected, answer.StatusCode);
        Assert.Equal(answer.IsSuccessStatusCode, isPressed || host.Circuits.GetState("node-2") == CircuitState.Open);
    }

    [Fact]
    public async Task An_unknown_target_or_command_gets_an_error_and_creates_nothing()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");

        await AssertAsync(host.ActAsync("node-9", "reset"), HttpStatusCode.NotFound, "There is no peer 'node-9'.");
        await AssertAsync(
            host.ActAsync("node-2", "destroy"), HttpStatusCode.NotFound,
            "There is no command 'destroy'; expected force-open, force-close, reset or release.");
        var endless = new string('x', PeerId.MaxLength + 1);
        await AssertAsync(
            host.ActAsync(endless, "reset"), HttpStatusCode.NotFound, $"There is no peer '{endless}'.");
        Assert.Equal(["node-2"], host.Circuits.GetPeers().Select(report => report.Peer.Value));
    }

    [Theory]
    [InlineData("{", HttpStatusCode.BadRequest)]
    [InlineData("{\"seconds\": 0}", HttpStatusCode.BadRequest)]
    [InlineData("{\"seconds\": -1}", HttpStatusCode.BadRequest)]
    [InlineData("{\"seconds\": 1e-9}", HttpStatusCode.BadRequest)]
    [InlineData("{\"seconds\": 1e300}", HttpStatusCode.BadRequest)]
    [InlineData("{\"second\": 1}", HttpStatusCode.BadRequest)]
    [InlineData("null", HttpStatusCode.BadRequest)]
    [InlineData(null, HttpStatusCode.RequestEntityTooLarge)]
    public async Task An_invalid_body_is_refused(string? body, HttpStatusCode status)
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");

        using var answer = await host.ActAsync("node-2", "force-open", body: body ?? new string(' ', 1025));

        Assert.Equal(status, answer.StatusCode);
        Assert.Equal(CircuitState.Closed, host.Circuits.GetState("node-2"));
    }

    [Theory]
    [InlineData(1024, HttpStatusCode.OK, CircuitState.Open)]
    [InlineData(1025, HttpStatusCode.RequestEntityTooLarge, CircuitState.Closed)]
    public async Task A_streamed_body_has_the_same_limit(int bytes, HttpStatusCode status, CircuitState state)
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        host.Http.DefaultRequestHeaders.TransferEncodingChunked = true;

        using var answer = await host.ActAsync("node-2", "force-open", body: "{\"seconds\": 600}".PadLeft(bytes));

        Assert.Equal((status, state), (answer.StatusCode, host.Circuits.GetState("node-2")));
    }

    [Theory]
    [InlineData("<script>alert(1)</script>")]
    [InlineData("a/b")]
    [InlineData("a%2Fb")]
    [InlineData("%")]
    [InlineData("a b?c#d&e=f+g")]
    [InlineData("節点二 \" ' \\")]
    [Trait("Rule", "names")]
    public async Task Any_name_can_be_controlled_and_is_data_in_every_answer(string peer)
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer(peer);

        using var answer = await host.ActAsync(peer, "force-open");

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.FindPeer(peer)!.Stats.Mode);
        Assert.DoesNotContain("<script", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        var all = await host.Http.GetStringAsync(new Uri(host.Url, "/api/circuits"));
        Assert.DoesNotContain("<script", all, StringComparison.Ordinal);
        Assert.Equal(
            peer, JsonElement.Parse(all).GetProperty("circuits")[0].GetProperty("peer").GetString());
        await AssertAsync(
            host.ActAsync(peer + "x", "reset"), HttpStatusCode.NotFound, $"There is no peer '{peer}x'.");
    }

    private static async Task DoneAsync(DashboardHost host, string act, string? body = null)
    {
        using var answer = await host.ActAsync("node-2", act, body: body);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }

    private static async Task AssertAsync(Task<HttpResponseMessage> asked, HttpStatusCode status, string sentence)
    {
        using var answer = await asked;
        Assert.Equal((status, sentence + "\n"), (answer.StatusCode, await answer.Content.ReadAsStringAsync()));
    }
}
