using System.Text.Json;
using CretoAkka.Prometheus;
using CretoAkka.Quorums;
using CretoAkka.TestSupport.Dashboard;
using Prometheus;

namespace CretoAkka.Node.Tests.Process;

/// <summary>Runs the Grafana dashboard's queries against a Prometheus server that scrapes the demo.</summary>
[Collection("process")]
[Trait("Rule", "names")]
[Trait("Category", "Long")]
public sealed class DashboardTests
{
    private const string Anomalies = "Session anomalies";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly JsonElement Dashboard =
        JsonElement.Parse(File.ReadAllText(PrometheusServer.Of("dashboard.json")));

    [PrometheusFact]
    public async Task Every_query_of_the_dashboard_has_data_while_the_demo_runs()
    {
        await using var node = CretoTool.Start("--plain", "--tour", "none", "--duration", "infinite");
        await using var server = new PrometheusServer((await node.UrlAsync()).Port);
        await server.ReadyAsync();
        await Await.ThatAsync(() => server.CountAsync("circuit_breaker_state").Result == 12, "all is scraped", Limit);
        await Await.ThatAsync(
            () => server.CountAsync("sum by (instance) (rate(circuit_breaker_success_total[10s])) > 0").Result == 4,
            "there is traffic", Limit);

        foreach (var (panel, query) in Queries())
        {
            await Await.ThatAsync(
                () => server.CountAsync(Filled(query)).Result > 0, $"{panel} shows something: {query}", Limit);
        }

        foreach (var query in QueriesOf(Panels().Single(panel => panel.GetProperty("title").ValueEquals(Anomalies))))
            Assert.Equal(0, await server.CountAsync($"({Filled(query)}) == 0"));

        // No annotation fires here, but its query must be valid. The node selector must offer all four nodes.
        foreach (var query in Annotations())
            Assert.Equal(0, await server.CountAsync(Filled(query)));
        Assert.Equal(4, (await OptionsAsync(server, "instance")).Length);
        Assert.Empty(await OptionsAsync(server, "namespace"));
    }

    [PrometheusFact]
    public async Task The_variables_for_job_and_namespace_select_a_group_in_every_panel()
    {
        await using var node = CretoTool.Start("--plain", "--tour", "none", "--duration", "infinite");
        var url = await node.UrlAsync();
        // All three groups have this address, so a query that sums by instance alone would merge them.
        await using var server = new PrometheusServer(url.Port, $$"""
              - job_name: pods
                static_configs:
                  - { targets: ["{{url.Authority}}"], labels: { namespace: blue } }
                  - { targets: ["{{url.Authority}}"], labels: { namespace: red } }
            """);
        await server.ReadyAsync();

        foreach (var (_, query) in Queries())
        {
            await ShowsAsync(Filled(query), "circuits/", "pods/blue", "pods/red");
            await ShowsAsync(Filled(query, job: "circuits"), "circuits/");
            await ShowsAsync(Filled(query, space: "red"), "pods/red");
        }

        Assert.Equal(["circuits", "pods"], await OptionsAsync(server, "job"));
        Assert.Equal(["blue", "red"], await OptionsAsync(server, "namespace", job: "pods"));
        Assert.Empty(await OptionsAsync(server, "namespace", job: "circuits"));
        Assert.Equal(url.Authority, Assert.Single(await OptionsAsync(server, "instance", space: "red")));

        Task ShowsAsync(string query, params string[] groups) => Await.ThatAsync(
            () => GroupsAsync(server, query).Result.SetEquals(groups),
            $"{query} shows {string.Join(", ", groups)}", Limit);
    }

    [PrometheusFact]
    public async Task The_panels_of_groups_and_quorum_calls_show_a_lost_group_and_its_failing_calls()
    {
        using var network = new Testing.VirtualNetwork { Hocon = "creto.quorum.fault-model = crash" };
        var (node, registry) = (network.Start("node-1"), new CollectorRegistry());
        using var metrics = PrometheusCircuitMetrics.Create(registry, node.Circuits.Settings.Metrics);
        node.Circuits.ExportTo(metrics);
        node.Circuits.SetGroup("shard", ["node-1", "node-2"]);
        node.Circuits.ForceOpen("node-2", overrideBudget: true);
        await using var host = await DashboardHost.StartAsync(
            system: node.System, map: app => app.MapMetrics("/metrics", registry));
        await using var server = new PrometheusServer(host.Url.Port);
        await server.ReadyAsync();

        var queries = Panels().Where(IsOfGroups).SelectMany(QueriesOf).ToList();
        Assert.Equal(3, queries.Count);
        foreach (var query in queries)
            await Await.ThatAsync(() => CallAndFindAsync($"({Filled(query)}) > 0"), $"{query} shows something", Limit);
        Assert.Equal("lost", Assert.Single(await server.SeriesAsync($"({Filled(queries[0])}) > 0"))["state"]);

        async Task<bool> CallAndFindAsync(string query)
        {
            var call = node.Circuits.AskQuorum<string>("read", new() { Among = ["node-2"], Timeout = Seconds(1) });
            network.Pass(Seconds(2));
            await Assert.ThrowsAsync<NoQuorumException>(async () => await call);
            return await server.CountAsync(query) > 0;
        }
    }

    [Fact]
    public void Every_panel_has_a_number_a_meaning_and_queries()
    {
        var panels = Panels();

        Assert.Equal(panels.Length, panels.Select(panel => panel.GetProperty("id").GetInt32()).Distinct().Count());
        Assert.All(panels.Where(IsChart), panel => Assert.EndsWith(
            ".", panel.GetProperty("description").GetString(), StringComparison.Ordinal));
        Assert.All(panels.Where(IsChart), panel => Assert.NotEmpty(QueriesOf(panel)));
    }

    // Substitutes the variables as Grafana does. Null stands for "All".
    private static string Filled(string query, string? job = null, string? space = null) => query
        .Replace("$job", job ?? AllOf("job"), StringComparison.Ordinal)
        .Replace("$namespace", space ?? AllOf("namespace"), StringComparison.Ordinal)
        .Replace("$instance", AllOf("instance"), StringComparison.Ordinal)
        .Replace("$__rate_interval", "10s", StringComparison.Ordinal);

    // A healthy demo has no anomalies, so these queries include the series that are zero.
    private static IEnumerable<(string Panel, string Query)> Queries() =>
        from panel in Panels().Where(panel => IsChart(panel) && !IsOfGroups(panel))
        from query in QueriesOf(panel)
        let title = panel.GetProperty("title").GetString()!
        select (title, title == Anomalies ? query.Replace(" > 0", " >= 0", StringComparison.Ordinal) : query);

    // The demo has neither groups nor quorum calls.
    private static bool IsOfGroups(JsonElement panel) =>
        panel.GetProperty("title").GetString() is "Groups by state" or "Quorum calls" or "Quorum calls p99";

    private static IEnumerable<string> QueriesOf(JsonElement panel) =>
        panel.GetProperty("targets").EnumerateArray().Select(target => target.GetProperty("expr").GetString()!);

    private static IEnumerable<string> Annotations() => Dashboard.GetProperty("annotations").GetProperty("list")
        .EnumerateArray().Select(annotation => annotation.GetProperty("expr").GetString()!);

    private static async Task<HashSet<string>> GroupsAsync(PrometheusServer server, string query) =>
        (await server.SeriesAsync(query))
            .Select(labels => $"{labels.GetValueOrDefault("job")}/{labels.GetValueOrDefault("namespace")}")
            .ToHashSet(StringComparer.Ordinal);

    // Evaluates a variable's query, which has the form "label_values(series, label)".
    private static async Task<string[]> OptionsAsync(
        PrometheusServer server, string variable, string? job = null, string? space = null)
    {
        var query = Variable(variable).GetProperty("query").GetProperty("query").GetString()!;
        var (start, end) = ("label_values(", $", {variable})");
        Assert.StartsWith(start, query, StringComparison.Ordinal);
        Assert.EndsWith(end, query, StringComparison.Ordinal);
        var selector = Filled(query[start.Length..^end.Length], job, space);
        var series = await server.SeriesAsync($"group by ({variable}) ({selector})");
        return [.. series.SelectMany(labels => labels.Values).Order(StringComparer.Ordinal)];
    }

    private static string AllOf(string variable) => Variable(variable).GetProperty("allValue").GetString()!;

    private static JsonElement Variable(string name) => Dashboard.GetProperty("templating").GetProperty("list")
        .EnumerateArray().Single(variable => variable.GetProperty("name").GetString() == name);

    private static bool IsChart(JsonElement panel) => panel.GetProperty("type").GetString() != "row";

    private static JsonElement[] Panels() => [.. Dashboard.GetProperty("panels").EnumerateArray()];
}
