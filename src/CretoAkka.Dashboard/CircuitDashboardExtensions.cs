using Akka.Actor;
using CretoAkka.Dashboard.Feeds;
using CretoAkka.Dashboard.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Dashboard;

/// <summary>Adds the live page of the circuits to an ASP.NET Core application.</summary>
public static class CircuitDashboardExtensions
{
    /// <summary>Maps the live page of this node's circuits, and the HTTP API that the page uses.</summary>
    /// <param name="routes">The application, or a group of its routes.</param>
    /// <param name="pattern">The path of the page. It does not affect the paths of the API.</param>
    /// <param name="configure">
    /// Sets the page's options. If null, the page shows the circuits that the host's services provide.
    /// </param>
    /// <returns>All mapped endpoints, for conventions such as <c>RequireAuthorization</c>.</returns>
    /// <exception cref="InvalidOperationException">
    /// A page is already mapped to this path, or the path is <c>/</c> and another page was mapped earlier.
    /// </exception>
    /// <remarks>
    /// <para>
    /// A reader needs a token, unless you add <c>RequireAuthorization</c> or <c>AllowAnonymous</c>. When the host has
    /// started, it logs a link with a token that only reads. <c>creto.dashboard.token</c> works too. A client sends
    /// the token in the header <c>Creto-Token</c>, or as a bearer token. The host's fallback policy does not apply.
    /// </para>
    /// <para>
    /// The API has <c>GET /api/circuits</c> (the state as JSON) and <c>GET /api/circuits/stream</c> (server-sent
    /// events). It also has <c>POST /api/circuits/{id}/{act}</c>, which refuses every request unless
    /// <c>creto.dashboard.allow-control</c> is on. To address a named instance of circuits, add <c>?instance=name</c>
    /// to any of these URLs.
    /// </para>
    /// <para>
    /// A host can have several pages, each with its own path. <c>/api/circuits</c> serves the first page. Each further
    /// page has its API below its own path, for example <c>/bulk/api/circuits</c>.
    /// </para>
    /// <para>
    /// In the JSON, a peer's <c>trouble</c> is null if nothing is wrong, and otherwise has <c>since</c>, <c>cause</c>,
    /// <c>why</c>, <c>failedProbes</c> and <c>runbook</c>. <c>lately</c> covers the last minute. <c>silentFor</c> has
    /// the seconds since the last answer of a peer that has stopped answering. <c>undelivered</c> is the sum of
    /// <c>queued</c> and <c>outstanding</c>, and <c>via</c> names the carrier of a detour. The node's
    /// <c>notReady</c> names a failing health check of the host that has the tag <c>ready</c>, with its description.
    /// </para>
    /// </remarks>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder();
    /// builder.Services.AddAkka("node", akka => akka.WithCircuitBreakers()); // CretoAkka.Hosting
    /// var app = builder.Build();
    /// app.MapCircuitDashboard();
    /// await app.RunAsync();
    /// </code>
    /// </example>
    public static IEndpointConventionBuilder MapCircuitDashboard(
        this IEndpointRouteBuilder routes,
        string pattern = "/circuits",
        Action<CircuitDashboardOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentNullException.ThrowIfNull(pattern);
        var path = "/" + pattern.Trim('/');
        var earlierPages = MappedPages.Add(routes, path);
        var services = routes.ServiceProvider;
        var time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        var options = new CircuitDashboardOptions
        {
            PagePath = path,
            Readiness = services.GetService<HealthCheckService>() is { } checks ? new(checks, time) : null,
        };
        configure?.Invoke(options);
        var views = new CircuitViews(options, options.Circuits ?? (() => CircuitsOf(services)), time);
        var group = routes.MapGroup("");
        ((IEndpointConventionBuilder)group).Finally(PageAccess.ReplaceFallbackPolicy);
        var page = PageEndpoints.Map(group, path, hasOwnApi: earlierPages > 0);
        if (services.GetService<IHostApplicationLifetime>() is { } lifetime)
        {
            lifetime.ApplicationStarted.Register(() => views.Main.Source.Find());
            lifetime.ApplicationStarted.Register(() => PageLink.Log(services, page, views.Main.Source.Settings));
            lifetime.ApplicationStopping.Register(views.Dispose); // Open streams would delay the shutdown.
        }

        MapApi(group.MapGroup("").WithOrder(earlierPages), views); // For equal paths, the lowest order wins.
        if (earlierPages > 0)
            MapApi(group.MapGroup(path), views);
        return group;
    }

    /// <inheritdoc cref="MapCircuitDashboard(IEndpointRouteBuilder, string, Action{CircuitDashboardOptions})"/>
    /// <param name="routes">The application.</param>
    /// <param name="pattern">The path of the page. It does not affect the paths of the API.</param>
    /// <param name="circuits">The circuits to show.</param>
    public static IEndpointConventionBuilder MapCircuitDashboard(
        this IEndpointRouteBuilder routes, string pattern, PeerCircuits circuits) =>
        routes.MapCircuitDashboard(pattern, options => options.Circuits = () => circuits);

    private static void MapApi(IEndpointRouteBuilder routes, CircuitViews views)
    {
        CircuitEndpoints.Map(routes, views);
        ControlEndpoints.Map(routes, views);
    }

    private static PeerCircuits? CircuitsOf(IServiceProvider services) =>
        services.GetService<PeerCircuits>()
        ?? (services.GetService<ActorSystem>() is { } system ? PeerCircuits.Get(system) : null);
}
