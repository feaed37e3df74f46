using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using CretoAkka.Dashboard.Feeds;
using CretoAkka.Dashboard.Json;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Dashboard.Http;

/// <summary>
/// Serves the read-only API. <c>GET /api/circuits</c> returns the state of every circuit. <c>GET
/// /api/circuits/stream</c> streams that state and the timeline as the server-sent events <c>hello</c>, <c>entries</c>
/// and <c>state</c>.
/// </summary>
internal sealed class CircuitEndpoints
{
    /// <summary>The path of the API.</summary>
    public const string Path = "/api/circuits";

    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromSeconds(1);

    private readonly CircuitViews _views;

    private CircuitEndpoints(CircuitViews views) => _views = views;

    /// <summary>Maps the endpoints.</summary>
    public static void Map(IEndpointRouteBuilder routes, CircuitViews views)
    {
        var endpoints = new CircuitEndpoints(views);
        routes.MapGet(Path, endpoints.WriteAsync);
        routes.MapGet($"{Path}/stream", endpoints.StreamAsync);
        // The host's UseCors would answer a preflight by its own policy, so routing answers it first. A preflight has
        // no credentials, and routing refuses to run an endpoint that asks for other middleware.
        routes.MapMethods($"{Path}/stream", [HttpMethods.Options], endpoints.AllowTokenAsync).ShortCircuit()
            .Finally(endpoint =>
            {
                foreach (var need in endpoint.Metadata.Where(one => one is IAuthorizeData or ICorsMetadata).ToList())
                    endpoint.Metadata.Remove(need);
            });
    }

    // A browser asks before it sends a token to another node.
    private Task AllowTokenAsync(HttpContext context)
    {
        Responses.SetCorsHeaders(context, (RequestedInstance.Of(context, _views) ?? _views.Main).Source.Settings);
        context.Response.Headers.AccessControlAllowHeaders = $"Authorization, {Tokens.Header}";
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    // Returns the circuits that the request may read. If the request is refused, responds with the reason and returns
    // null. The token is checked first, so only an authorized client learns that an instance does not exist.
    private async Task<CircuitView?> AuthorizeAsync(HttpContext context)
    {
        var view = RequestedInstance.Of(context, _views);
        var settings = (view ?? _views.Main).Source.Settings;
        Responses.SetCorsHeaders(context, settings);
        if (!PageAccess.Allows(context, settings) && !PageAccess.Allows(context, _views.Main.Source.Settings))
        {
            await PageAccess.RefuseAsync(context);
            return null;
        }
        await (view?.Source.RefreshAsync() ?? RequestedInstance.RefuseAsync(context));
        return view;
    }

    private async Task WriteAsync(HttpContext context)
    {
        if (await AuthorizeAsync(context) is not { Source: var source })
            return;
        Responses.SetNoStoreHeaders(context);
        context.Response.ContentType = "application/json; charset=utf-8";
        await JsonSerializer.SerializeAsync(
            context.Response.Body, source.Read(), DashboardJson.Default.NodeJson, context.RequestAborted);
    }

    private async Task StreamAsync(HttpContext context)
    {
        if (await AuthorizeAsync(context) is not { } view)
            return;
        if (view.Feed.Join() is not { } client)
        {
            await Responses.WriteTextAsync(
                context,
                StatusCodes.Status503ServiceUnavailable,
                $"This node serves at most {ClientLimit.MaxPerNode} pages at a time, or is stopping. Try again later.");
            return;
        }
        context.Response.Headers["X-Accel-Buffering"] = "no"; // Otherwise nginx holds events back.
        try
        {
            var seen = LastSeenEntry(view, context.Request.Headers["Last-Event-ID"]);
            var hello = Hello(view, PageAccess.NeedsToken(context.GetEndpoint()));
            await TypedResults.ServerSentEvents(ReadEventsAsync(hello, view, client, seen, context.RequestAborted))
                .ExecuteAsync(context);
        }
        finally
        {
            view.Feed.Leave(client);
        }
    }

    private static async IAsyncEnumerable<SseItem<string>> ReadEventsAsync(
        string hello, CircuitView view, FeedClient client, long seen,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        yield return new SseItem<string>(hello, "hello") { ReconnectionInterval = ReconnectDelay };
        await foreach (var frame in client.ReadAsync(cancellation))
        {
            // The entries are read from the timeline, not from the frame, so a dropped frame loses no entries.
            var entries = view.Source.Timeline.Between(seen, frame.LastEntry);
            if (entries.Length > 0)
                yield return new SseItem<string>(
                    JsonSerializer.Serialize(entries, DashboardJson.Default.EntryJsonArray), "entries")
                {
                    EventId = string.Create(CultureInfo.InvariantCulture, $"{view.Feed.Instance}-{entries[^1].Number}"),
                };
            seen = Math.Max(seen, frame.LastEntry);
            yield return new SseItem<string>(frame.State, "state");
        }
    }

    private static string Hello(CircuitView view, bool needsToken)
    {
        var (source, settings, panel) = (view.Source, view.Source.Settings, view.Source.Panel);
        var peers = source.Find()?.GetPeers().Count ?? 0;
        var hello = new HelloJson(
            source.Node,
            view.Feed.Instance,
            CircuitFeed.IntervalFor(peers).TotalSeconds,
            [.. settings.Origins],
            settings.AllowControl,
            panel is null
                ? null
                : new PanelJson(panel.Title, [.. panel.Acts.Select(act => new ActJson(act.Target, act.Name))]),
            needsToken ? Tokens.ForReading(settings) : null);
        return JsonSerializer.Serialize(hello, DashboardJson.Default.HelloJson);
    }

    // A Last-Event-ID from an earlier process refers to another timeline, so that client starts again from the first
    // entry.
    private static long LastSeenEntry(CircuitView view, string? lastEvent) =>
        lastEvent?.Split('-') is [var instance, var number]
        && instance == view.Feed.Instance
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var seen)
            ? seen
            : 0;
}
