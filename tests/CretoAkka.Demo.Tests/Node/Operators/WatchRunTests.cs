using System.Text.Json;
using CretoAkka.Node.Operators;
using CretoAkka.TestSupport.Dashboard;
using Spectre.Console;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>The command <c>watch</c> against a host that serves a node's circuits.</summary>
[Trait("Category", "Long")]
public sealed class WatchRunTests
{
    private static readonly string[] Forced = ["Forced open"];

    private readonly KeptText _output = new();
    private readonly KeptText _error = new();
    private readonly KeptText _screen = new();

    private string Output => _output.ToString();

    private string Screen => _screen.ToString();

    [Fact]
    public async Task Each_change_is_a_line_and_Ctrl_C_ends_it_with_status_0()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        using var interruption = new CancellationTokenSource();
        var run = Watch(host, json: false).RunAsync(interruption.Token);
        await SaysAsync("node-2 is Closed");

        host.Circuits.ForceOpen("node-2");
        await SaysAsync("node-1: node-2 is Open (ForcedOpen) because of ForcedOpen");
        host.Circuits.RemovePeer("node-2");
        await SaysAsync("node-1: node-2 was removed");
        await interruption.CancelAsync();

        Assert.Equal(0, await run);
        Assert.Empty(_error.ToString());
        Assert.Single(Output.Split('\n'), line => line.Contains("node-2 is Closed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task JSON_output_has_one_line_per_update()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        using var interruption = new CancellationTokenSource();
        var run = Watch(host, json: true).RunAsync(interruption.Token);
        await Await.ThatAsync(() => Output.Count(c => c == '\n') >= 2, "it told twice");
        await interruption.CancelAsync();
        Assert.Equal(0, await run);

        foreach (var line in Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using var json = JsonDocument.Parse(line);
            Assert.Equal("node-1", json.RootElement.GetProperty("node").GetString());
        }
    }

    [Fact]
    public async Task Watching_resumes_once_the_node_is_back()
    {
        var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("before");
        using var interruption = new CancellationTokenSource();
        var run = Watch(host, json: false).RunAsync(interruption.Token);
        await SaysAsync("before is Closed");

        await host.DisposeAsync();
        await using var again = await DashboardHost.StartAsync(port: host.Url.Port);
        again.Circuits.AddPeer("after");

        await SaysAsync("after is Closed");
        await interruption.CancelAsync();
        Assert.Equal(0, await run);
        Assert.NotEmpty(_error.ToString());
    }

    // The host sends its state twice a second, so a shorter timeout makes it look hung.
    [Fact]
    public async Task A_node_that_hangs_is_told_of_and_asked_again()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        using var interruption = new CancellationTokenSource();
        var run = new WatchRun(
            [NodeUrl.TryParse(host.Url.ToString())!],
            WatchRun.ViewOf(json: true, terminal: null, _output, _error),
            TimeSpan.FromSeconds(0.25)).RunAsync(interruption.Token);

        await Await.ThatAsync(
            () => _error.ToString().Split("has stopped sending updates.").Length > 2, "it told of the silence twice");
        await interruption.CancelAsync();
        Assert.Equal(0, await run);
        Assert.NotEmpty(Output);
    }

    [Fact]
    public async Task A_node_that_is_not_there_at_first_is_an_error()
    {
        var host = await DashboardHost.StartAsync();
        await host.DisposeAsync();

        var thrown = await Assert.ThrowsAsync<OperatorException>(
            () => Watch(host, json: false).RunAsync(CancellationToken.None));
        Assert.Contains("does not answer", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watching_on_a_terminal_draws_a_table_in_place()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        using var interruption = new CancellationTokenSource();
        var run = new WatchRun(
            [NodeUrl.TryParse(host.Url.ToString())!],
            new TableWatch(Terminal(width: 140, height: 40))).RunAsync(interruption.Token);
        await Await.ThatAsync(() => Screen.Contains("Closed", StringComparison.Ordinal), "it shows a table");

        host.Circuits.ForceOpen("node-2");
        await Await.ThatAsync(
            () => Forced.All(word => Screen.Contains(word, StringComparison.Ordinal)), "it shows the force");
        await interruption.CancelAsync();

        Assert.Equal(0, await run);
        Assert.Contains("\u001b[3F\u001b[J", Screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Several_nodes_are_one_table_and_one_that_is_silent_is_told_of()
    {
        await using var one = await DashboardHost.StartAsync();
        await using var other = await DashboardHost.StartAsync("creto.node = node-3");
        var gone = await DashboardHost.StartAsync();
        await gone.DisposeAsync();
        one.Circuits.AddPeer("node-2");
        other.Circuits.AddPeer("node-2");
        using var interruption = new CancellationTokenSource();
        var run = new WatchRun(
            [.. new[] { one, other, gone }.Select(host => NodeUrl.TryParse(host.Url.ToString())!)],
            new TableWatch(Terminal(width: 80, height: 24))).RunAsync(interruption.Token);
        await Await.ThatAsync(() => Screen.Contains("node-3 reaches", StringComparison.Ordinal), "both answer");

        other.Circuits.ForceOpen("node-2");
        await Await.ThatAsync(
            () => Screen.Split("peer ")[^1].Contains("node-3", StringComparison.Ordinal), "one sees it open");
        one.Circuits.ForceOpen("node-2");
        await Await.ThatAsync(() => Screen.Contains("all 2", StringComparison.Ordinal), "both see it open");
        await Await.ThatAsync(
            () => Screen.Contains("does not answer", StringComparison.Ordinal), "it tells of the silent one");
        await interruption.CancelAsync();

        Assert.Equal(0, await run);
    }

    private IAnsiConsole Terminal(int width, int height)
    {
        var terminal = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.Yes,
            Out = new AnsiConsoleOutput(_screen),
        });
        (terminal.Profile.Width, terminal.Profile.Height) = (width, height);
        return terminal;
    }

    private WatchRun Watch(DashboardHost host, bool json) => new(
        [NodeUrl.TryParse(host.Url.ToString())!],
        WatchRun.ViewOf(json, terminal: null, _output, _error));

    private Task SaysAsync(string what) =>
        Await.ThatAsync(() => Output.Contains(what, StringComparison.Ordinal), $"it says '{what}'");
}
