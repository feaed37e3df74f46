using CretoAkka.Configuration;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Dashboard.Http;

/// <summary>Asks the readers of a page for a token, unless the application has said who may read it.</summary>
/// <remarks>The page's files hold nothing about the node, so only its state and its stream are guarded.</remarks>
internal static class PageAccess
{
    /// <summary>Returns whether an endpoint has neither authorization nor <c>AllowAnonymous</c>.</summary>
    public static bool NeedsToken(Endpoint? endpoint) => endpoint?.Metadata.Any(ChoosesReaders) != true;

    /// <summary>Lets the token guard an endpoint instead of the host's fallback policy.</summary>
    /// <remarks>
    /// That policy would refuse the logged link. Nor can it replace the token, because it usually admits every user of
    /// the application.
    /// </remarks>
    public static void ReplaceFallbackPolicy(EndpointBuilder endpoint)
    {
        if (!endpoint.Metadata.Any(one => ChoosesReaders(one) || one is IAuthorizationRequirementData))
            endpoint.Metadata.Add(new GuardedByToken());
    }

    /// <summary>Returns whether a request may read the circuits that have these settings.</summary>
    public static bool Allows(HttpContext context, DashboardSettings settings) =>
        !NeedsToken(context.GetEndpoint())
        || Tokens.IsIn(context.Request, Tokens.ForReading(settings))
        || Tokens.IsIn(context.Request, settings.Token);

    public static Task RefuseAsync(HttpContext context) => Responses.WriteTextAsync(
        context,
        StatusCodes.Status401Unauthorized,
        "The token is missing or wrong. Use the link that the node logged at its start, or creto.dashboard.token.");

    private static bool ChoosesReaders(object metadata) =>
        metadata is IAuthorizeData or AuthorizationPolicy or (IAllowAnonymous and not GuardedByToken);

    private sealed class GuardedByToken : IAllowAnonymous;
}
