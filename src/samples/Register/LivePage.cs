using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Register;

/// <summary>Serves a node's live page on a free port.</summary>
public sealed class LivePage : IAsyncDisposable
{
    private readonly WebApplication _app;
    private CircuitDashboardOptions? _options;

    public LivePage(PeerCircuits circuits)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        _app = builder.Build();
        _app.Urls.Add("http://127.0.0.1:0");
        _app.MapCircuitDashboard("/circuits", options => (_options = options).Circuits = () => circuits);
    }

    /// <summary>Starts the server, and returns its address.</summary>
    public async Task<string> StartAsync()
    {
        await _app.StartAsync();
        return _app.Urls.Single();
    }

    /// <summary>Gives each node a row. With fixed ports, you would write this into <c>creto.dashboard</c>.</summary>
    public void Show(IEnumerable<string> nodes, string token) =>
        _options!.Settings = DashboardSettings.ReadOnly with { Nodes = [.. nodes], Token = token };

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    // The default lifetime would catch Ctrl-C, and stop only the server.
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
