using CretoAkka.Configuration;
using CretoAkka.Dashboard.Feeds;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Dashboard.Http;

/// <summary>Helpers for the headers and bodies of all HTTP responses.</summary>
internal static class Responses
{
    private const string Localhost = "//localhost:";
    private const string Loopback = "//127.0.0.1:";

    /// <summary>Responds with a status and a sentence.</summary>
    public static Task WriteTextAsync(HttpContext context, int status, string sentence)
    {
        context.Response.StatusCode = status;
        if (status == StatusCodes.Status401Unauthorized)
            context.Response.Headers.WWWAuthenticate = "Bearer";
        context.Response.ContentType = "text/plain; charset=utf-8";
        SetNoStoreHeaders(context);
        return context.Response.WriteAsync(sentence + "\n", context.RequestAborted);
    }

    /// <summary>Sets <c>no-store</c> and <c>nosniff</c>.</summary>
    public static void SetNoStoreHeaders(HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
    }

    /// <summary>Allows the pages of the configured nodes to read the response (CORS). Other origins may not.</summary>
    public static void SetCorsHeaders(HttpContext context, DashboardSettings settings)
    {
        context.Response.Headers.Append("Vary", "Origin");
        if (context.Request.Headers.Origin is [{ } origin] && settings.Origins.Any(
                node => node == origin || node == origin.Replace(Localhost, Loopback, StringComparison.Ordinal)))
            context.Response.Headers.AccessControlAllowOrigin = origin;
    }
}

/// <summary>
/// Finds the circuits that a request selects with <c>?instance=name</c>. A request without that parameter gets the
/// circuits that the page shows by default.
/// </summary>
internal static class RequestedInstance
{
    private const string Parameter = "instance";

    /// <summary>Returns the requested circuits, or null if there is no such instance.</summary>
    public static CircuitView? Of(HttpContext context, CircuitViews views) =>
        views.Of(context.Request.Query.TryGetValue(Parameter, out var requested) ? requested.ToString() : null);

    /// <summary>Responds that the instance named in <c>?instance=name</c> does not exist.</summary>
    public static Task RefuseAsync(HttpContext context) => Responses.WriteTextAsync(
        context,
        StatusCodes.Status404NotFound,
        "There is no such instance on this node: creto.instances does not contain it, or nothing has started it.");
}
