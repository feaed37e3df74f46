using CretoAkka.Calls;
using CretoAkka.Gates;

namespace CretoAkka.Http;

/// <summary>Decides what the exception of a health check says about its peer.</summary>
internal static class CheckErrors
{
    /// <summary>Returns the result of a check that has thrown before its timeout.</summary>
    /// <remarks>
    /// A server may reject a check that it does not understand. gRPC's C core resets the stream of any GET. Like a
    /// status 4xx, that shows that the peer lives. A TLS server closes a connection that has no client certificate, but
    /// so does the forwarder in front of a dead peer, so that shows nothing.
    /// </remarks>
    public static CheckResult Judge(Exception error, Uri peer, bool mayBeMisunderstood) => CheckResult.Of(
        error switch
        {
            _ when RequestWitness.IsOfOtherHost(error, peer) => Outcome.Neutral,
            _ when HttpRejections.IsOverLimit(error) => Outcome.Failure,
            _ when mayBeMisunderstood && HttpRejections.IsReset(error) => Outcome.Success,
            _ when mayBeMisunderstood && IsClosedTlsConnection(error, peer) => Outcome.Neutral,
            _ => RequestErrors.IsOfConnection(error) ? Outcome.Failure : Outcome.Neutral,
        },
        error);

    /// <summary>Returns whether the same check might get through with another HTTP version.</summary>
    public static bool MayBeOfVersion(Exception error) => error is HttpRequestException && !IsUnreachable(error);

    /// <summary>Returns whether no server has accepted the connection.</summary>
    public static bool IsUnreachable(Exception? error) =>
        error is not null && IsWhileConnecting(error) && RequestErrors.IsOfConnection(error);

    private static bool IsClosedTlsConnection(Exception error, Uri peer) => peer.Scheme == Uri.UriSchemeHttps
        && error is HttpRequestException && !IsWhileConnecting(error);

    private static bool IsWhileConnecting(Exception error) => error is HttpRequestException
    {
        HttpRequestError:
        HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.ProxyTunnelError,
    };
}
