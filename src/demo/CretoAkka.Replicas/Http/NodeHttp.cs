using System.Globalization;
using System.Net;
using System.Net.Sockets;
using CretoAkka.Configuration;
using CretoAkka.Dashboard;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Prometheus;

namespace CretoAkka.Replicas.Http;

/// <summary>
/// One node's HTTP server. It outlives the node's actor system, and then reports that the node is down.
/// </summary>
internal sealed class NodeHttp : IAsyncDisposable
{
    /// <summary>The path of the page that shows the node's circuits.</summary>
    public const string CircuitsPath = "/circuits";

    private readonly WebApplication _app;

    private NodeHttp(WebApplication app, IPEndPoint endpoint)
    {
        _app = app;
        Url = string.Create(CultureInfo.InvariantCulture, $"http://{endpoint}");
    }

    public string Url { get; }

    /// <summary>Starts the server on a socket that is already listening.</summary>
    /// <remarks>
    /// The empty builder reads no environment variables, files or command line, so the user's <c>ASPNETCORE_URLS</c>
    /// and <c>appsettings.json</c> have no effect.
    /// </remarks>
    /// <param name="node">The node to serve.</param>
    /// <param name="socket">The listening socket.</param>
    /// <param name="page">
    /// The dashboard's access settings, or null to follow the circuits' settings, including later changes.
    /// </param>
    /// <param name="panel">Additional dashboard controls, or null for none.</param>
    /// <param name="isPagePublic">Whether the dashboard can be read without a token.</param>
    public static async Task<NodeHttp> StartAsync(
        ReplicaNode node, Socket socket, DashboardSettings? page, DashboardPanel? panel, bool isPagePublic)
    {
        var endpoint = (IPEndPoint)socket.LocalEndPoint!;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = _ => socket);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(endpoint);
        });
        builder.Services.AddRoutingCore().AddHealthChecks().AddAsyncCheck(
            "replica",
            async () => await HealthEndpoints.FindFaultAsync(node) is { } fault
                ? HealthCheckResult.Unhealthy(fault)
                : HealthCheckResult.Healthy(),
            tags: ["ready"]);
        var app = builder.Build();
        app.UseRouting();
        KeyValueEndpoints.Map(app, node);
        RequestEndpoint.Map(app, node);
        ReplicaEndpoint.Map(app, node);
        var dashboard = app.MapCircuitDashboard(CircuitsPath, options =>
        {
            options.Circuits = () => node.System?.Circuits;
            options.Node = node.Name;
            options.Settings = page;
            options.Panel = panel;
        });
        if (isPagePublic)
            dashboard.AllowAnonymous();
        app.MapGet("/", Results.Redirect(CircuitsPath).ExecuteAsync);
        HealthEndpoints.Map(app, node);
        app.MapMetrics("/metrics", node.Spec.Registry);
        await app.StartAsync();
        return new NodeHttp(app, endpoint);
    }

    public async ValueTask DisposeAsync()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _app.StopAsync(patience.Token);
        await _app.DisposeAsync();
    }
}

/// <summary>
/// <c>GET /health/live</c>: the node runs. <c>GET /health/ready</c>: it also has a quorum to talk to, and its replica
/// votes and is up to date.
/// </summary>
internal static class HealthEndpoints
{
    public static void Map(IEndpointRouteBuilder routes, ReplicaNode node)
    {
        routes.MapGet("/health/live", context => AnswerAsync(context, WhyNotLive(node), "live"));
        routes.MapGet(
            "/health/ready", async context => await AnswerAsync(context, await FindFaultAsync(node), "ready"));
    }

    /// <summary>Null if the node is ready.</summary>
    public static async Task<string?> FindFaultAsync(ReplicaNode node) =>
        WhyNotLive(node) ?? WhyNotReady(node) ?? await ReplicaReadiness.WhyNotAsync(node, node.System!);

    /// <summary>Null if the node's actor system runs.</summary>
    internal static string? WhyNotLive(ReplicaNode node) =>
        node.System is { Terminated.IsCompleted: false } ? null : $"{node.Name} is down.";

    /// <summary>Null if the node reaches Q - 1 others: with itself, that is a quorum.</summary>
    /// <remarks>
    /// Closed circuits do not prove reachability. A node isolates only as many silent peers as its budget allows, and
    /// merely suspects the rest. If most peers are silent, the node assumes that it is isolated itself.
    /// </remarks>
    internal static string? WhyNotReady(ReplicaNode node)
    {
        if (node.System?.Circuits is not { } circuits)
            return $"{node.Name} is down.";
        if (circuits.GetQuorum().IsLocalIsolationSuspected)
            return $"Too few replicas answer {node.Name}.";
        var reached = 1 + circuits.GetPeers().Count(peer => peer.Reach == PeerReach.Reached);
        return reached >= node.Spec.Group.Quorum
            ? null
            : string.Create(
                System.Globalization.CultureInfo.InvariantCulture,
                $"{node.Name} reaches {reached} replicas, and a quorum needs {node.Spec.Group.Quorum}.");
    }

    private static Task AnswerAsync(HttpContext context, string? whyNot, string yes)
    {
        context.Response.StatusCode =
            whyNot is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync((whyNot ?? yes) + "\n", context.RequestAborted);
    }
}

/// <summary><c>GET /replica</c>: the replica's protocol state.</summary>
internal static class ReplicaEndpoint
{
    public static void Map(IEndpointRouteBuilder routes, ReplicaNode node) =>
        routes.MapGet("/replica", context => AnswerAsync(context, node));

    private static async Task AnswerAsync(HttpContext context, ReplicaNode node)
    {
        var status = node.System is { } system ? await system.StatusAsync() : null;
        if (status is null)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync($"{node.Name} is down.\n", context.RequestAborted);
            return;
        }
        await context.Response.WriteAsJsonAsync(
            new
            {
                replica = status.Replica,
                mode = status.Mode.ToString(),
                view = status.View,
                inView = status.InView,
                primary = node.Spec.Group.PrimaryOf(status.View),
                executed = status.Executed,
                stableCheckpoint = status.StableCheckpoint,
                state = status.State.ToString(),
                diverged = status.HasDiverged,
            },
            context.RequestAborted);
    }
}
