using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>
/// One server that simulates many nodes, from node-2 on. Each node streams the state of its circuits once a second.
/// </summary>
internal sealed class ManyNodes : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A placeholder for the time, so that each frame is serialized only once.
    private const string Now = "NOW";

    private readonly ConcurrentDictionary<(string Node, string? Open), string> _texts = new();
    private readonly WebApplication _app;
    private readonly int _members;

    private ManyNodes(WebApplication app, int members) => (_app, _members) = (app, members);

    /// <summary>The nodes' addresses, for <c>creto.dashboard.nodes</c>.</summary>
    public IReadOnlyList<string> Addresses => [.. _app.Urls];

    /// <summary>The peers whose circuits are open on all nodes, with spaces between them.</summary>
    public string? Open { get; set; }

    /// <summary>Starts the server.</summary>
    /// <param name="members">How many members there are, node-1 among them.</param>
    /// <param name="running">How many of them this server simulates. By default, all except node-1.</param>
    public static async Task<ManyNodes> StartAsync(int members, int? running = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls([.. Enumerable.Repeat("http://127.0.0.1:0", running ?? members - 1)]);
        builder.Services.AddRoutingCore();
        var app = builder.Build();
        app.UseRouting();
        var nodes = new ManyNodes(app, members);
        app.MapGet("/api/circuits/stream", nodes.SayAsync);
        await app.StartAsync();
        return nodes;
    }

    /// <summary>The name of a member. Numbers start at 1.</summary>
    public static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"node-{number}");

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private async Task SayAsync(HttpContext context)
    {
        var port = context.Connection.LocalPort;
        var number = 2 + Addresses.Select(address => new Uri(address).Port).ToList().IndexOf(port);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, _app.Lifetime.ApplicationStopping);
        context.Response.Headers.AccessControlAllowOrigin = "*";
        context.Response.ContentType = "text/event-stream";
        using var timer = new PeriodicTimer(Interval);
        try
        {
            do
            {
                var time = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);
                var state = Text(Name(number)).Replace(Now, time, StringComparison.Ordinal);
                var frame = $"event: state\ndata: {state}\n\n";
                await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(frame), end.Token);
                await context.Response.Body.FlushAsync(end.Token);
            }
            while (await timer.WaitForNextTickAsync(end.Token));
        }
        catch (OperationCanceledException)
        {
            // The page is closed, or the test is over.
        }
    }

    private string Text(string node) =>
        _texts.GetOrAdd((node, Open), static (key, all) => all.State(key.Node, key.Open).ToJsonString(), this);

    private JsonObject State(string node, string? open)
    {
        var state = Frames.State([.. Enumerable.Range(1, _members).Select(Name).Where(name => name != node)]);
        state["node"] = node;
        state["time"] = Now;
        var names = open?.Split(' ') ?? [];
        foreach (var circuit in state["circuits"]!.AsArray().Where(one => names.Contains((string?)one!["peer"])))
        {
            circuit!["state"] = "Open";
            circuit["reach"] = "CutOff";
            circuit["trouble"] = JsonNode.Parse("""{"cause":"ProbeFailed","failedProbes":3,"alert":"CircuitOpen"}""");
        }
        return state;
    }
}
