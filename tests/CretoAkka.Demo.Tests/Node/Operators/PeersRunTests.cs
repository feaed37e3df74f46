using System.Text.Json;
using CretoAkka.Core.Circuits;
using CretoAkka.Dashboard;
using CretoAkka.Experiments;
using CretoAkka.Node.Commands;
using CretoAkka.Node.Operators;
using CretoAkka.Node.Simulations;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Processes;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>The command <c>peers</c> against a host that serves a node's circuits.</summary>
public sealed class PeersRunTests
{
    private readonly StringWriter _output = new() { NewLine = "\n" };
    private readonly StringWriter _error = new() { NewLine = "\n" };

    [Fact]
    public async Task Circuits_are_listed_with_their_state_and_why()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-3");
        for (var i = 0; i < CircuitPolicy.Default.FailureThreshold; i++)
            host.Circuits.RecordFailure("node-2");

        Assert.Equal(0, await RunAsync(host));

        var lines = Lines(_output);
        Assert.Equal("node-1 reaches 1 of 2 peers; node-2 is missing.", lines[0]);
        Assert.Matches("^peer    state   cause +since, UTC  calls/s  success", lines[1]);
        Assert.Matches("^node-2  Open    the application reported failures  [0-9]{2}:[0-9]{2} ", lines[2]);
        Assert.StartsWith("node-3  Closed  ", lines[3], StringComparison.Ordinal);
        Assert.Equal($"what to do: {host.Url}circuits/runbook.html#circuitopen", lines[4]);
    }

    [Fact]
    public async Task A_table_for_a_pipe_fits_120_columns_unless_all_columns_are_asked_for()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2", "akka.tcp://node-2@127.0.0.1:1/user/replica");
        host.Circuits.ForceOpen("node-2");

        await RunAsync(host);
        Assert.All(Lines(_output), line => Assert.InRange(line.Length, 1, 120));

        await RunAsync(host, "--wide");
        Assert.Single(Lines(_output), line => line.EndsWith("  trips", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/ops/peers")]
    public async Task The_link_to_the_runbook_works_wherever_the_page_is_mapped(string path)
    {
        await using var host =
            await DashboardHost.StartAsync(map: app => app.MapCircuitDashboard(path).AllowAnonymous());
        for (var i = 0; i < CircuitPolicy.Default.FailureThreshold; i++)
            host.Circuits.RecordFailure("node-2");

        await RunAsync(host);

        using var http = new HttpClient();
        var link = new Uri(Lines(_output)[^1]["what to do: ".Length..]);
        Assert.Contains($"id=\"{link.Fragment[1..]}\"", await http.GetStringAsync(link), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_failing_member_among_40_and_its_cause_stay_on_a_screen_of_80_by_24()
    {
        await using var host = await DashboardHost.StartAsync();
        for (var i = 2; i <= 40; i++)
            host.Circuits.AddPeer($"node-{i}");
        for (var i = 0; i < CircuitPolicy.Default.FailureThreshold; i++)
            host.Circuits.RecordFailure("node-27", cause: FailureCause.Unacknowledged);
        var options = new PeersOptions([NodeUrl.TryParse(host.Url.ToString())!], [], Json: false);

        Assert.Equal(0, await new PeersRun(options, _output, _error, 80, 24).RunAsync(CancellationToken.None));

        var lines = Lines(_output);
        Assert.InRange(lines.Length, 20, 23);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, 80));
        Assert.Matches("^node-27  Open +it does not answer", lines[2]);
        Assert.Equal("21 more, 0 of them in trouble; to see all, pipe this into a pager", lines[^2]);
    }

    [Fact]
    public async Task Several_nodes_are_one_list_with_a_row_for_each_peer_and_who_sees_it()
    {
        await using var host = await DashboardHost.StartAsync();
        await using var other = await DashboardHost.StartAsync("creto.node = node-4");
        foreach (var peer in new[] { "node-2", "node-3" })
        {
            host.Circuits.AddPeer(peer);
            other.Circuits.AddPeer(peer);
        }
        other.Circuits.ForceOpen("node-3");

        Assert.Equal(0, await RunAsync(host, other.Url.ToString()));

        var lines = Lines(_output);
        Assert.Equal(["node-1 reaches 2 of 2 peers.", "node-4 reaches 1 of 2 peers; node-3 is missing."], lines[..2]);
        Assert.Matches("^node-3  Forced open  an operator opened its circuit  [0-9:]+ +node-4 ", lines[3]);
        Assert.Matches("^node-2  Closed  +", lines[4]);
    }

    [Fact]
    public async Task A_command_applies_to_every_named_node()
    {
        await using var host = await DashboardHost.WithControlAsync();
        await using var other = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        other.Circuits.AddPeer("node-2");

        Assert.Equal(0, await ActAsync(host, other.Url.ToString(), "--force-open", "node-2"));

        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-2").Mode);
        Assert.Equal(CircuitMode.ForcedOpen, other.Circuits.GetStats("node-2").Mode);
        Assert.Equal($"{other.Url}".TrimEnd('/') + ": node-2: force-open: Done.", Lines(_output)[1]);
    }

    [Fact]
    public async Task A_node_that_is_silent_does_not_keep_the_others_from_being_listed()
    {
        await using var host = await DashboardHost.StartAsync();
        var gone = await DashboardHost.StartAsync();
        await gone.DisposeAsync();

        Assert.Equal(1, await RunAsync(host, gone.Url.ToString()));

        Assert.Equal("node-1 has no peers yet.", Lines(_output)[0]);
        Assert.Contains("does not answer", Assert.Single(Lines(_error)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_is_the_nodes_own_JSON_if_that_is_asked_for()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");

        Assert.Equal(0, await RunAsync(host, "--json"));

        using var json = JsonDocument.Parse(_output.ToString());
        Assert.Equal("node-2", json.RootElement.GetProperty("circuits")[0].GetProperty("peer").GetString());
    }

    [Fact]
    public async Task Circuits_are_forced_reset_and_released()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        host.Circuits.AddPeer("node-3");

        Assert.Equal(0, await ActAsync(host, "--force-open", "node-2", "--force-open", "node-3", "--for", "60s"));
        var forced = host.Circuits.GetStats("node-2");
        Assert.Equal(CircuitMode.ForcedOpen, forced.Mode);
        Assert.InRange(forced.ChangesIn!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(60));
        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-3").Mode);

        Assert.Equal(0, await ActAsync(host, "--reset", "node-2", "--force-close", "node-3"));
        Assert.Equal(CircuitMode.Automatic, host.Circuits.GetStats("node-2").Mode);
        Assert.Equal(CircuitMode.ForcedClosed, host.Circuits.GetStats("node-3").Mode);

        host.Circuits.ReportEvidence("node-2", EvidenceKind.Equivocation);
        Assert.Equal(0, await ActAsync(host, "--release", "node-2"));
        Assert.NotEqual(CircuitMode.Quarantined, host.Circuits.GetStats("node-2").Mode);
        Assert.Contains("node-2: release: Done.", Lines(_output));
    }

    [Fact]
    public async Task Circuits_that_have_a_name_are_listed_and_forced_by_it()
    {
        await using var host = await DashboardHost.WithControlAsync("creto.instances.bulk { }");
        var bulk = PeerCircuits.Get(host.System, "bulk");
        bulk.AddPeer("node-3");

        Assert.Equal(0, await RunAsync(host, "--instance", "bulk"));
        Assert.Equal("[bulk] node-1 reaches 1 of 1 peer.", Lines(_output)[0]);
        Assert.Equal(0, await ActAsync(host, "--instance", "bulk", "--force-open", "node-3"));
        Assert.Equal(CircuitMode.ForcedOpen, bulk.GetStats("node-3").Mode);
        await RunAsync(host, "--instance", "bulk");
        Assert.Equal($"what to do: {host.Url}circuits/runbook.html#circuitopen", Lines(_output)[^1]);

        Assert.Equal(1, await RunAsync(host, "--instance", "bulky"));
        Assert.Contains("There is no such instance", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_command_prints_the_nodes_reason_and_the_other_commands_still_run()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        host.Circuits.ReportEvidence("node-2", EvidenceKind.Equivocation);
        host.Circuits.AddPeer("node-3");

        Assert.Equal(1, await ActAsync(host, "--force-close", "node-2", "--force-close", "node-3", "--reset", "who"));

        var errors = Lines(_error);
        Assert.Equal(
            "error: node-2: force-close: Refused: the peer is quarantined. Release it first.", errors[0]);
        Assert.EndsWith("answered 404 (Not Found): There is no peer 'who'.", errors[1], StringComparison.Ordinal);
        Assert.Equal(CircuitMode.ForcedClosed, host.Circuits.GetStats("node-3").Mode);
    }

    [Fact]
    public async Task A_force_beyond_the_budget_must_insist()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");
        host.Circuits.SetMembership(1, ["node-1", "node-2", "node-3"]);

        Assert.Equal(1, await ActAsync(host, "--force-open", "node-2"));
        Assert.Matches("too few members would be left for a quorum.*add --override-budget", _error.ToString());
        Assert.Equal(0, await ActAsync(host, "--force-open", "node-2", "--override-budget"));
        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-2").Mode);
    }

    [Fact]
    public async Task A_command_is_refused_with_a_wrong_token_or_with_control_disabled()
    {
        await using (var host = await DashboardHost.WithControlAsync())
        {
            host.Circuits.AddPeer("node-2");
            Assert.Equal(1, await RunAsync(host, "--force-open", "node-2", "--token", "another-token-than-that"));
            Assert.Equal(1, await RunAsync(host, "--force-open", "node-2", "--token", "a\nb"));
            Assert.Equal(CircuitMode.Automatic, host.Circuits.GetStats("node-2").Mode);
        }
        await using (var host = await DashboardHost.StartAsync())
            Assert.Equal(1, await ActAsync(host, "--force-open", "node-2"));
        var errors = Lines(_error);
        Assert.Contains("401", errors[0], StringComparison.Ordinal);
        Assert.Equal("error: The token has characters that are not allowed.", errors[1]);
        Assert.Contains("creto.dashboard.allow-control is off", errors[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_link_of_the_page_brings_its_token()
    {
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer("node-2");

        Assert.Equal(0, await RunAsync($"{host.Url}circuits#token={DashboardHost.Token}", "--force-open", "node-2"));

        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-2").Mode);
    }

    [Fact]
    public async Task A_page_with_a_token_is_listed_without_sending_it_the_token_for_commands()
    {
        var sent = "";
        await using var host = await DashboardHost.WithControlAsync(map: app =>
        {
            app.Use((context, next) =>
            {
                sent = $"{context.Request.Headers["Creto-Token"]}";
                return next(context);
            });
            app.MapCircuitDashboard();
        });
        host.Circuits.AddPeer("node-2");

        Assert.Equal(1, await RunAsync(host));
        Assert.Equal(0, await RunAsync(host, "--token", DashboardHost.Token));
        Assert.NotEqual(DashboardHost.Token, sent);
        var link = $"{host.Url}circuits#token={sent}";
        Assert.Equal(0, await RunAsync(link));
        Assert.Equal(1, await RunAsync(link, "--force-open", "node-2"));
        Assert.Equal(0, await RunAsync(link, "--force-open", "node-2", "--token", DashboardHost.Token));
        Assert.Contains("Use the link that the node logged", Lines(_error)[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_passes_a_proxy_that_asks_for_a_password_which_is_never_printed()
    {
        await using var host = await DashboardHost.WithControlAsync(map: app =>
        {
            var login = $"Basic {Convert.ToBase64String("me:s@cret"u8)}";
            app.Use((context, next) => context.Request.Headers.Authorization == login
                ? next(context)
                : Results.Unauthorized().ExecuteAsync(context));
            app.MapCircuitDashboard();
        });
        host.Circuits.AddPeer("node-2");
        string[] command = ["--force-open", "node-2", "--token", DashboardHost.Token];

        Assert.Equal(1, await RunAsync($"http://me:no-s%40cret@{host.Url.Authority}", command));
        Assert.Equal(2, await RunAsync($"http://me:1/cret@{host.Url.Authority}", command));
        Assert.Equal(0, await RunAsync($"http://me:s%40cret@{host.Url.Authority}", command));

        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats("node-2").Mode);
        Assert.DoesNotContain("me:", $"{_output}{_error}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("htp://127.0.0.1:5080/circuits#token=very-secret")]
    [InlineData("http://me:secret@127.0.0.1:508000/circuits#token=very@secret")]
    public async Task A_malformed_link_is_named_without_its_token(string link)
    {
        Assert.Equal(2, await RunAsync(link));

        Assert.Contains("/circuits: expected the address of a node", $"{_error}", StringComparison.Ordinal);
        Assert.DoesNotContain("secret", $"{_output}{_error}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_passes_a_proxy_that_drops_unknown_headers()
    {
        await using var host = await DashboardHost.WithControlAsync(map: app =>
        {
            app.Use((context, next) =>
            {
                context.Request.Headers.Remove("Creto-Token");
                return next(context);
            });
            app.MapCircuitDashboard();
        });
        host.Circuits.AddPeer("node-2");

        Assert.Equal(0, await RunAsync(host, "--force-open", "node-2", "--token", DashboardHost.Token));
    }

    [Fact]
    public async Task A_token_is_not_sent_after_a_redirect_which_is_named_instead()
    {
        await using var host = await DashboardHost.StartAsync(
            map: app => app.MapGet("/api/circuits", Results.Redirect("/elsewhere").ExecuteAsync));

        Assert.Equal(1, await RunAsync(host, "--token", DashboardHost.Token));

        Assert.Contains("It redirects to /elsewhere", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hostile_name_can_be_named_and_does_not_steer_the_terminal()
    {
        const string name = "../a b#c?\u001b[2J\n\u2028\u202e";
        await using var host = await DashboardHost.WithControlAsync();
        host.Circuits.AddPeer(name);

        Assert.Equal(0, await ActAsync(host, "--force-open", name));
        Assert.Equal(0, await RunAsync(host));

        Assert.Equal(CircuitMode.ForcedOpen, host.Circuits.GetStats(name).Mode);
        Assert.Contains("../a b#c??[2J???", _output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', _output.ToString());
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_one_sentence_and_status_1()
    {
        var host = await DashboardHost.StartAsync();
        var url = host.Url.ToString();
        await host.DisposeAsync();

        Assert.Equal(1, await RunAsync(url));

        Assert.Empty(_output.ToString());
        Assert.StartsWith(
            $"error: {url.TrimEnd('/')} does not answer: ", Assert.Single(Lines(_error)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_includes_its_stack_trace_in_verbose_mode()
    {
        var host = await DashboardHost.StartAsync();
        var url = host.Url.ToString();
        await host.DisposeAsync();

        Assert.Equal(1, await RunAsync(url, "--verbose"));

        Assert.Contains("OperatorException", _error.ToString(), StringComparison.Ordinal);
        Assert.Contains("   at CretoAkka.Node.Operators.", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_without_circuits_is_reported_as_down()
    {
        await using var host = await DashboardHost.StartAsync(configure: options => options.Circuits = () => null);
        Assert.Equal(1, await RunAsync(host));
        Assert.Contains("is down", _output.ToString(), StringComparison.Ordinal);
    }

    private Task<int> ActAsync(DashboardHost host, params string[] more) =>
        RunAsync(host, [.. more, "--token", DashboardHost.Token]);

    private Task<int> RunAsync(DashboardHost host, params string[] more) => RunAsync(host.Url.ToString(), more);

    private Task<int> RunAsync(string url, params string[] more) => new NodeCommands(
            (_, _) => Task.FromResult(9), new ConfigCommands(), new ExperimentRunner(), new SimulationRunner(null),
            new ProcessRunner(null))
        .RunAsync(["peers", url, .. more], _output, _error);

    private static string[] Lines(StringWriter text) =>
        text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
