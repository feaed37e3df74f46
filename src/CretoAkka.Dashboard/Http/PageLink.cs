using CretoAkka.Configuration;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Dashboard.Http;

/// <summary>Logs the link that opens a page with the token for reading.</summary>
internal static partial class PageLink
{
    private const string Category = "CretoAkka.Dashboard";

    /// <summary>Logs the link if the page needs a token. Call this when the host has started.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="page">The metadata that marks the page's endpoint.</param>
    /// <param name="settings">The settings of the page.</param>
    public static void Log(IServiceProvider services, object page, DashboardSettings settings)
    {
        // Only the finished endpoint has the prefixes and the conventions of the groups around it.
        var endpoint = services.GetService<EndpointDataSource>()?.Endpoints.OfType<RouteEndpoint>()
            .FirstOrDefault(one => one.Metadata.Contains(page));
        var logs = services.GetService<ILoggerFactory>();
        if (endpoint is null || !PageAccess.NeedsToken(endpoint) || logs is null)
            return;
        var path = endpoint.RoutePattern.RawText?.TrimStart('/');
        var origin = OriginOf(
            services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [],
            endpoint.Metadata.GetMetadata<IHostMetadata>()?.Hosts is [var host, ..] ? host : "*");
        Write(logs.CreateLogger(Category), $"{origin}/{path}#token={Tokens.ForReading(settings)}");
    }

    /// <summary>Returns an address at which a browser can open the page, or an empty text.</summary>
    /// <param name="addresses">The addresses on which the server listens.</param>
    /// <param name="requiredHost">A pattern of <c>RequireHost</c>, such as <c>*:8081</c>.</param>
    public static string OriginOf(IEnumerable<string> addresses, string requiredHost)
    {
        var required = new HostString(requiredHost);
        var address = addresses.Select(BindingAddress.Parse).Where(one => !one.IsUnixPipe && !one.IsNamedPipe)
            .OrderByDescending(one => one.Port == required.Port).FirstOrDefault();
        if (address is null)
            return "";
        var host = !required.Host.Contains('*', StringComparison.Ordinal) ? required.Host
            : address.Host is "0.0.0.0" or "[::]" ? "localhost"
            : address.Host;
        return FormattableString.Invariant($"{address.Scheme}://{host}:{required.Port ?? address.Port}");
    }

    [LoggerMessage(LogLevel.Information, "To read the live page of the circuits, open {Link}")]
    private static partial void Write(ILogger log, string link);
}
