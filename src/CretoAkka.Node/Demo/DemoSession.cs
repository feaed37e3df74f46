using System.Collections.Immutable;
using System.Diagnostics;
using System.Security.Cryptography;
using CretoAkka.Configuration;
using CretoAkka.Dashboard;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Demo;

/// <summary>Runs the demo with validated options: starts the cluster, displays it and checks the result.</summary>
internal sealed class DemoSession
{
    private readonly DemoOptions _options;
    private readonly RunConsole _console;
    private readonly CretoSettings _creto;
    private readonly DemoDashboard _page;
    private readonly DemoSettings _settings;
    private readonly TextWriter _talk;
    private readonly IRunView _view;
    private readonly List<string> _failedChecks = [];
    private readonly long _started = Stopwatch.GetTimestamp();

    public DemoSession(DemoOptions options, RunConsole console, DemoDashboard page, DemoSettings settings)
    {
        (_options, _console, _page, _settings) = (options, console, page, settings);
        _creto = page.Configuration.ToSettings();
        // With --input, standard output is reserved for the results of reads.
        _talk = options.Input is null ? console.Output : console.Error;
        _view = ViewOf(options, console, _talk, Elapsed, Banner.Page(page.Port, page.Token));
    }

    /// <summary>
    /// Chooses the live table if there is a terminal, except with <c>--plain</c>, or with <c>--input</c>, which needs
    /// the terminal for the results of reads.
    /// </summary>
    internal static IRunView ViewOf(
        DemoOptions options, RunConsole console, TextWriter talk, Func<TimeSpan> clock, string page) =>
        options.Plain || options.Input is not null || console.Terminal is null
            ? new PlainView(talk, clock)
            : new LiveView(console.Terminal, clock, page);

    /// <summary>Runs the demo and writes its summary.</summary>
    /// <returns>The exit status.</returns>
    public async Task<int> RunAsync(
        Func<string, IStateMachine> store,
        HttpPorts ports,
        TextReader? input,
        CancellationToken cancellation)
    {
        using var log = RunLog.Open(
            visible: _view is PlainView, faulty: _options.Tour == TourKind.None ? null : Cluster.Victim,
            stopsAllNodes: true);
        foreach (var line in Banner.Lines(ports, _creto, _settings, _options, _page.Token))
            await _talk.WriteLineAsync(line, CancellationToken.None);
        RunSummary summary;
        FaultTour tour;
        await using (var cluster = Cluster.Start(_page.Configuration.ToConfig(), _settings, store, _view.Changed))
        {
            using var faults = new FaultPanel(cluster, _view.Step);
            // Manually injected faults would conflict with the tour.
            var panel = _options.Tour == TourKind.None ? faults.ToPanel() : null;
            await using var servers = await NodeServers.StartAsync(cluster, ports, _creto.Dashboard, panel);
            tour = new FaultTour(cluster, _settings, _view.Step);
            summary = await RunAsync(cluster, tour, faults, input, cancellation);
            _view.End();
        }
        if (input is null)
            await _talk.WriteLineAsync(
                string.Join(_talk.NewLine, Epilogue.Lines(tour.Faults, summary, _failedChecks)), CancellationToken.None);
        await _talk.WriteLineAsync(summary.ToJson(), CancellationToken.None);
        return summary.ExitStatus;
    }

    private async Task<RunSummary> RunAsync(
        Cluster cluster, FaultTour tour, FaultPanel faults, TextReader? input, CancellationToken cancellation)
    {
        ImmutableArray<BuiltInClient> clients = input is null
            ? [.. cluster.Observers.Select(node => new BuiltInClient(node, _settings.ClientInterval))]
            : [];
        using var shown = new CancellationTokenSource();
        var showing = _view.ShowAsync(
            async () => await RunSnapshot.TakeAsync(cluster, clients, Elapsed()) with { Faults = tour.Faults },
            shown.Token);
        var agreed = await LiveAsync(cluster, tour, clients, input, cancellation);
        await faults.EndAsync();
        _view.Step("the run is over: waiting until all replicas have caught up and all circuits are closed");
        var summary = await new Judgement(cluster, clients, _settings.Converge, OnFailedCheck).ReachAsync(agreed);
        await shown.CancelAsync();
        await showing;
        return summary;
    }

    /// <summary>
    /// Runs the clients and the tour until the duration elapses, the input ends, or the run is cancelled.
    /// </summary>
    private async Task<bool> LiveAsync(
        Cluster cluster, FaultTour tour, IEnumerable<BuiltInClient> clients, TextReader? input,
        CancellationToken cancellation)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        if (_options.Duration is { } duration)
            end.CancelAfter(duration);
        var running = clients.Select(client => client.RunAsync(end.Token)).ToList();
        if (_options.Tour == TourKind.Default)
            running.Add(tour.RunAsync(end.Token));
        var agreed = true;
        if (input is null)
            running.Add(Task.Delay(Timeout.Infinite, end.Token).ContinueWith(_ => { }, TaskScheduler.Default));
        else
            agreed = await RunInput.RunAsync(input, cluster.Nodes[0], _console, end.Token);
        await Task.WhenAll(running);
        return agreed;
    }

    private void OnFailedCheck(string sentence)
    {
        _failedChecks.Add(sentence);
        _view.Step(sentence);
    }

    private TimeSpan Elapsed() => Stopwatch.GetElapsedTime(_started);
}

/// <summary>The configuration with the demo's dashboard defaults filled in.</summary>
/// <param name="Configuration">All settings.</param>
/// <param name="Port">The HTTP port of the first node.</param>
/// <param name="Token">The token generated for this run, or null if none was generated.</param>
internal sealed record DemoDashboard(CretoConfiguration Configuration, int Port, string? Token)
{
    private const string Section = "creto.dashboard";
    private const string Control = "--control";

    /// <summary>Configures the page to show all four nodes, and enables its controls for <c>--control</c>.</summary>
    public static DemoDashboard Of(CretoConfiguration configuration, int firstPort, DemoOptions options)
    {
        var own = configuration.ToSettings().Dashboard;
        if (own.Nodes.IsEmpty)
        {
            var urls = Enumerable.Range(firstPort, Cluster.Size)
                .Select(port => FormattableString.Invariant($"http://127.0.0.1:{port}"));
            configuration = configuration.WithValue($"{Section}.nodes", string.Join(", ", urls), "the demo");
        }
        if (!options.Control)
            return new DemoDashboard(configuration, firstPort, Token: null);
        configuration = configuration.WithValue($"{Section}.allow-control", "on", Control);
        if (own.Token.Length > 0)
            return new DemoDashboard(configuration, firstPort, Token: null);
        var token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
        return new DemoDashboard(configuration.WithValue($"{Section}.token", token, Control), firstPort, token);
    }
}

/// <summary>The HTTP endpoints of all nodes.</summary>
internal sealed class NodeServers : IAsyncDisposable
{
    private readonly ImmutableArray<NodeHttp> _servers;

    private NodeServers(ImmutableArray<NodeHttp> servers) => _servers = servers;

    /// <summary>The URLs of the servers, in node order.</summary>
    public IReadOnlyList<string> Urls => [.. _servers.Select(server => server.Url)];

    /// <summary>Starts a server for each node, on ports that the caller has reserved.</summary>
    public static async Task<NodeServers> StartAsync(
        Cluster cluster, HttpPorts ports, DashboardSettings? page = null, DashboardPanel? panel = null)
    {
        page ??= DashboardSettings.ReadOnly;
        var servers = cluster.Nodes.Select(
            (node, index) => NodeHttp.StartAsync(node, ports[index], page, panel, isPagePublic: true));
        return new NodeServers([.. await Task.WhenAll(servers)]);
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
}
