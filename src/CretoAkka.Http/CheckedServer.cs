using System.Net;
using CretoAkka.Calls;
using CretoAkka.Gates;

namespace CretoAkka.Http;

/// <summary>What the checks have learned of the server at an endpoint, and what their errors mean there.</summary>
/// <remarks>
/// A healthy server may reject every check. gRPC's C core resets the stream of any GET, and TLS fails if only another
/// client has the certificates. Both pass, like a status 4xx, until the server has answered a check. Thread-safe.
/// </remarks>
/// <param name="getsRequests">Whether the client sends plain requests here, so that its checks must work too.</param>
internal sealed class CheckedServer(bool getsRequests)
{
    // A rejection may take long. It can cost a new connection, and some servers delay it on purpose.
    private static readonly CheckResult Slow =
        new(Outcome.Success, "it took too long, and the peer has rejected the earlier checks");

    private volatile bool _needsHttp2;
    private volatile bool _acceptsGet;
    private volatile bool _acceptsHandshake;
    private volatile bool _rejectsChecks;

    /// <summary>Whether the server has answered HTTP/2, and not the client's default version.</summary>
    public bool NeedsHttp2 { get => _needsHttp2; set => _needsHttp2 = value; }

    /// <summary>The result of a check that times out.</summary>
    public CheckResult TimedOut => _rejectsChecks ? Slow : CheckResult.TimedOut with { IsUnanswered = true };

    /// <summary>Returns whether the same check might get through with another HTTP version.</summary>
    public static bool MayBeOfVersion(Exception error) => error is HttpRequestException && !IsUnreachable(error);

    /// <inheritdoc cref="MayBeOfVersion(Exception)"/>
    /// <remarks>The HTTP/2 server of Node.js turns HTTP/1.1 away with status 403, in HTTP/1.0.</remarks>
    public static bool MayBeOfVersion(HttpResponseMessage response) => response.StatusCode switch
    {
        HttpStatusCode.BadRequest or HttpStatusCode.UpgradeRequired or HttpStatusCode.HttpVersionNotSupported => true,
        HttpStatusCode.Forbidden => response.Version == HttpVersion.Version10,
        _ => false,
    };

    /// <summary>Returns the result of a check that has thrown before its timeout.</summary>
    public CheckResult Judge(Exception error, Uri peer)
    {
        var outcome = error switch
        {
            _ when RequestWitness.IsOfOtherHost(error, peer) => Outcome.Neutral,
            _ when HttpRejections.IsOverLimit(error) => Outcome.Failure,
            _ when IsRejection(error, peer) => Outcome.Success,
            _ => RequestErrors.IsOfConnection(error) ? Outcome.Failure : Outcome.Neutral,
        };
        var isUnanswered = outcome == Outcome.Failure && !IsUnreachable(error);
        return CheckResult.Of(outcome, error) with { IsUnanswered = isUnanswered };
    }

    /// <summary>Records that the server has understood a check.</summary>
    public void OnAnswer() => (_acceptsGet, _acceptsHandshake, _rejectsChecks) = (true, true, false);

    /// <summary>Records how a check has ended without an answer.</summary>
    public void OnError(Exception error, CheckResult result)
    {
        if (error is not HttpRequestException)
            return;
        _rejectsChecks = result.Outcome == Outcome.Success;
        if (HttpRejections.IsReset(error))
            _acceptsHandshake = true;
        else // The connection has ended, and the next one may lead to a different server.
            (_needsHttp2, _acceptsGet, _acceptsHandshake) = (false, false, _acceptsHandshake && !IsUnreachable(error));
    }

    private static bool IsUnreachable(Exception error) => RequestErrors.IsOfConnection(error)
        && (error as HttpRequestException)?.HttpRequestError is null or HttpRequestError.ConnectionError
            or HttpRequestError.NameResolutionError or HttpRequestError.ProxyTunnelError;

    private bool IsRejection(Exception error, Uri peer) => !getsRequests && error switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => !_acceptsHandshake,
        _ when _acceptsGet || IsUnreachable(error) => false,
        _ => HttpRejections.IsReset(error) || (peer.Scheme == "https" && RequestErrors.IsOfConnection(error)),
    };
}
