using System.Net;
using CretoAkka.Dashboard.Feeds;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Dashboard.Http;

/// <summary>Lets a page answer only its own machine, until the application has said who may read it.</summary>
internal static class PageAccess
{
    // UseForwardedHeaders replaces the X-Forwarded headers that it has applied by X-Original ones.
    private static readonly string[] ProxyHeaders = ["X-Forwarded-", "X-Original-", "X-Real-IP", "Forwarded", "Via"];

    /// <summary>Guards every endpoint of a page that has no authorization of its own.</summary>
    public static void Guard(IEndpointConventionBuilder page, CircuitViews views, string howToOpen) =>
        page.Finally(endpoint =>
        {
            if (!endpoint.Metadata.Any(IsAuthorization) && endpoint.RequestDelegate is { } answer)
                endpoint.RequestDelegate = context => IsFromThisMachine(context) || ListsAnotherMachine(views)
                    ? answer(context)
                    : Responses.WriteTextAsync(
                        context,
                        StatusCodes.Status403Forbidden,
                        $"This page answers only its own machine, as localhost and without a proxy. {howToOpen}");
        });

    private static bool IsAuthorization(object metadata) =>
        metadata is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous;

    private static bool ListsAnotherMachine(CircuitViews views) => views.Main.Source.Settings.Nodes
        .Any(node => Uri.TryCreate(node, UriKind.Absolute, out var url) && !url.IsLoopback);

    private static bool IsFromThisMachine(HttpContext context) =>
        IsLocal(context.Connection) && IsOwnName(context.Request.Host.Host) && !IsProxied(context.Request);

    // A connection without an address comes through a socket file, or from a test server.
    private static bool IsLocal(ConnectionInfo connection) => connection.RemoteIpAddress is not { } from
        || IPAddress.IsLoopback(from)
        || from.Equals(connection.LocalIpAddress);

    // Any other name may belong to a foreign site that points it to this address (DNS rebinding).
    private static bool IsOwnName(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _);

    // By default nginx adds no header, but speaks HTTP/1.0, which no browser does.
    private static bool IsProxied(HttpRequest request) => HttpProtocol.IsHttp10(request.Protocol)
        || request.Headers.Keys.Any(
            name => ProxyHeaders.Any(start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase)));
}
