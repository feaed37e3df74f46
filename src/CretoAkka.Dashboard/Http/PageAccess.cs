using CretoAkka.Configuration;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Dashboard.Http;

/// <summary>Asks the readers of a page for a token, unless the application has said who may read it.</summary>
/// <remarks>The page's files hold nothing about the node, so only its state and its stream are guarded.</remarks>
internal static partial class PageAccess
{
    private const string Category = "CretoAkka.Dashboard";

    /// <summary>Returns whether an endpoint has neither authorization nor <c>AllowAnonymous</c>.</summary>
    public static bool NeedsToken(Endpoint? endpoint) =>
        endpoint?.Metadata.Any(one => one is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous) != true;

    /// <summary>Returns whether a request may read the circuits that have these settings.</summary>
    public static bool Allows(HttpContext context, DashboardSettings settings) =>
        !NeedsToken(context.GetEndpoint())
        || Tokens.IsIn(context.Request, Tokens.ForReading(settings))
        || Tokens.IsIn(context.Request, settings.Token);

    public static Task RefuseAsync(HttpContext context) => Responses.WriteTextAsync(
        context,
        StatusCodes.Status401Unauthorized,
        "The token is missing or wrong. Use the link that the node logged at its start, or creto.dashboard.token.");

    /// <summary>Logs the link to a page that needs a token. Call this when the host has started.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="page">The metadata that marks the page's endpoint.</param>
    /// <param name="settings">The settings of the page.</param>
    public static void LogLink(IServiceProvider services, object page, DashboardSettings settings)
    {
        // Only the finished endpoint has the prefixes and the conventions of the groups around it.
        var endpoint = services.GetService<EndpointDataSource>()?.Endpoints.OfType<RouteEndpoint>()
            .FirstOrDefault(one => one.Metadata.Contains(page));
        if (endpoint is null || !NeedsToken(endpoint) || services.GetService<ILoggerFactory>() is not { } logs)
            return;
        var path = endpoint.RoutePattern.RawText?.TrimStart('/');
        var origin = OriginOf(services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? []);
        WriteLink(logs.CreateLogger(Category), $"{origin}/{path}#token={Tokens.ForReading(settings)}");
    }

    /// <summary>Returns the first of a server's addresses that a browser can open, or an empty text.</summary>
    public static string OriginOf(IEnumerable<string> addresses) =>
        addresses.Select(BindingAddress.Parse)
            .Where(address => !address.IsUnixPipe && !address.IsNamedPipe)
            .Select(address => FormattableString.Invariant($"{address.Scheme}://{HostOf(address)}:{address.Port}"))
            .FirstOrDefault() ?? "";

    private static string HostOf(BindingAddress address) =>
        address.Host is "0.0.0.0" or "[::]" ? "localhost" : address.Host;

    [LoggerMessage(LogLevel.Information, "To read the live page of the circuits, open {Link}")]
    private static partial void WriteLink(ILogger log, string link);
}
