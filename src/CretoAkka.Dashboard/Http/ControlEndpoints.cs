using System.Globalization;
using System.Text.Json;
using CretoAkka.Configuration;
using CretoAkka.Dashboard.Feeds;
using CretoAkka.Dashboard.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Dashboard.Http;

/// <summary>
/// <c>POST /api/circuits/{id}/{act}</c> runs force-open, force-close, reset or release on a circuit.
/// <c>POST /api/circuit-panel/{target}/{act}</c> runs a command of the application. <c>POST
/// /api/circuit-access</c> only checks the token. All work only where control is allowed.
/// </summary>
internal sealed class ControlEndpoints
{
    private readonly CircuitViews _views;

    private ControlEndpoints(CircuitViews views) => _views = views;

    /// <summary>Maps the endpoints.</summary>
    public static void Map(IEndpointRouteBuilder routes, CircuitViews views)
    {
        var endpoints = new ControlEndpoints(views);
        routes.MapPost("/api/circuits/{id}/{act}", endpoints.ActAsync);
        routes.MapPost("/api/circuit-panel/{id}/{act}", endpoints.PressAsync);
        routes.MapPost("/api/circuit-access", endpoints.CheckAsync);
    }

    private async Task CheckAsync(HttpContext context)
    {
        if (await AuthorizeAsync(context) is { } source)
            await ReplyAsync(context, new(StatusCodes.Status200OK, "", new(source.Node, "access", "Done", "Done.")));
    }

    private async Task ActAsync(HttpContext context)
    {
        if (await AuthorizeAsync(context) is not { } source)
            return;
        var (id, act) = PathSegments.OfLastTwo(context);
        if (await ActBody.ReadAsync(context) is { } body)
            await ReplyAsync(context, CommandsOf(context, source).Do(id, act, body));
    }

    private async Task PressAsync(HttpContext context)
    {
        if (await AuthorizeAsync(context) is not { } source)
            return;
        var (target, name) = PathSegments.OfLastTwo(context);
        await ReplyAsync(context, await CommandsOf(context, source).PressAsync(target, name, context.RequestAborted));
    }

    // Returns the circuits that the request may change. If the request is refused, responds with the reason and returns
    // null. The token is checked first, so only an authorized client learns that an instance does not exist.
    private async Task<CircuitSource?> AuthorizeAsync(HttpContext context)
    {
        var source = RequestedInstance.Of(context, _views)?.Source;
        if (ControlGuard.Refuse(context, (source ?? _views.Main.Source).Settings) is not var (status, sentence))
        {
            if (source is null)
                await RequestedInstance.RefuseAsync(context);
            return source;
        }
        await Responses.WriteTextAsync(context, status, sentence);
        return null;
    }

    private static Task ReplyAsync(HttpContext context, ActOutcome outcome)
    {
        if (outcome.Reply is not { } reply)
            return Responses.WriteTextAsync(context, outcome.Status, outcome.Sentence);
        Responses.SetNoStoreHeaders(context);
        context.Response.StatusCode = outcome.Status;
        context.Response.ContentType = "application/json; charset=utf-8";
        return JsonSerializer.SerializeAsync(
            context.Response.Body, reply, DashboardJson.Default.ActReplyJson, context.RequestAborted);
    }

    // The optional header Creto-Deadline holds a time on this node's clock. It keeps a node that hangs from running old
    // commands when it resumes. A deadline that cannot be read counts as passed.
    private static ControlCommands CommandsOf(HttpContext context, CircuitSource source) => new(
        source,
        context.Connection.RemoteIpAddress?.ToString() ?? "unknown",
        context.Request.Headers["Creto-Deadline"] is not [var text, ..] ? DateTimeOffset.MaxValue
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var deadline) ? deadline
        : DateTimeOffset.MinValue);
}

/// <summary>Reads the options in the body of a command.</summary>
internal static class ActBody
{
    /// <summary>The maximum length of a body, in bytes.</summary>
    public const int MaxBytes = 1024;

    private const double MinSeconds = 0.001;
    private const double MaxSeconds = 24 * 60 * 60;
    private const string Expected =
        "The body must be empty, or JSON such as {\"seconds\": 60, \"overrideBudget\": false}, with "
        + "seconds from 0.001 to 86400.";

    /// <summary>Returns the options. If the body is not valid, responds with the reason and returns null.</summary>
    public static async Task<ActBodyJson?> ReadAsync(HttpContext context)
    {
        var buffer = new byte[MaxBytes + 1];
        var length = context.Request.ContentLength > MaxBytes
            ? buffer.Length
            : await context.Request.Body.ReadAtLeastAsync(
                buffer, buffer.Length, throwOnEndOfStream: false, context.RequestAborted);
        if (length > MaxBytes)
        {
            await Responses.WriteTextAsync(
                context, StatusCodes.Status413PayloadTooLarge, $"A body has at most {MaxBytes} bytes.");
            return null;
        }
        if (length == 0)
            return new ActBodyJson();
        if (Parse(buffer.AsSpan(0, length)) is { Seconds: null or >= MinSeconds and <= MaxSeconds } body)
            return body;
        await Responses.WriteTextAsync(context, StatusCodes.Status400BadRequest, Expected);
        return null;
    }

    private static ActBodyJson? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, DashboardJson.Default.ActBodyJson);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Checks whether a request may run commands.</summary>
internal static class ControlGuard
{
    /// <summary>Returns the status and the reason for refusing a request, or null if the request is allowed.</summary>
    public static (int Status, string Sentence)? Refuse(HttpContext context, DashboardSettings settings)
    {
        if (!settings.AllowControl)
            return (StatusCodes.Status403Forbidden, "Commands are refused: creto.dashboard.allow-control is off.");
        if (!IsSameOrigin(context.Request))
            return (
                StatusCodes.Status403Forbidden,
                "The command comes from the page of another site or node. Use this node's own page.");
        return Tokens.IsIn(context.Request, settings.Token)
            ? null
            : (StatusCodes.Status401Unauthorized, "The token, creto.dashboard.token, is missing or wrong.");
    }

    // A browser always sends the Origin header with a POST. A request without that header does not come from a web
    // page, so it cannot be cross-site.
    private static bool IsSameOrigin(HttpRequest request) =>
        request.Headers.Origin.Count == 0
        || request.Headers.Origin is [var origin] && origin == $"{request.Scheme}://{request.Host}";
}

/// <summary>Reads segments of a request's path.</summary>
internal static class PathSegments
{
    /// <summary>Returns the values of <c>{id}/{act}</c> at the end of the path, unescaped.</summary>
    /// <remarks>
    /// The raw path is parsed because ASP.NET Core's routing leaves an escaped slash escaped, and so cannot distinguish
    /// the names <c>a/b</c> and <c>a%2Fb</c>. A peer may have either name.
    /// </remarks>
    public static (string Id, string Act) OfLastTwo(HttpContext context)
    {
        var raw = context.Features.Get<IHttpRequestFeature>()?.RawTarget.Split('?')[0].TrimEnd('/').Split('/');
        return raw is [.., var id, var act]
            ? (Uri.UnescapeDataString(id), Uri.UnescapeDataString(act))
            : ((string)context.GetRouteValue("id")!, (string)context.GetRouteValue("act")!);
    }
}
