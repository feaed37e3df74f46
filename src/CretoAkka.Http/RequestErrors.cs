using System.Net;
using System.Net.Sockets;
using CretoAkka.Calls;

namespace CretoAkka.Http;

/// <summary>Tells from an exception of the inner handlers what made a request fail.</summary>
/// <remarks>
/// The type of an exception does not say where it came from. A missing file in the request's body and a handler that
/// cannot reach its token server give the same exceptions as a peer that fails. Only the stack trace differs.
/// </remarks>
internal static class RequestErrors
{
    // Where a handler buffers a body, and where HTTP/1.1, HTTP/2 and HTTP/3 send it.
    private static readonly string[] Sending =
    [
        $"{typeof(HttpContent)}.",
        PrivateNames.SendsHttp1Body, PrivateNames.SendsHttp2Body, PrivateNames.SendsHttp3Body,
    ];

    /// <summary>Returns whether the caller could not produce the body of the request.</summary>
    /// <remarks>Returns false if the upload was cancelled from outside.</remarks>
    public static bool IsOfBody(Exception error) =>
        MayBeOfBody(error)
        && !ExceptionChain.Of(error).TakeWhile(static outer => !ExceptionChain.HasFrame(outer, Sending))
            .Any(static outer => outer is OperationCanceledException);

    /// <summary>Returns whether the connection to the host of the request has failed.</summary>
    public static bool IsOfConnection(Exception error) =>
        IsNetworkError(error)
        && !HttpRejections.IsRejected(error)
        && !MayBeOfBody(error)
        && !ExceptionChain.HasPassed(error, $"{typeof(HttpClient)}.");

    // Includes a failed write of HTTP/1.1, where a healthy server rejects a large body by closing the connection.
    private static bool MayBeOfBody(Exception error) => ExceptionChain.HasPassed(error, Sending)
        && !ExceptionChain.HasPassed(error, PrivateNames.WritesToHttp2Connection);

    // The inner exception decides, because .NET calls whatever a connect callback throws a ConnectionError.
    private static bool IsNetworkError(Exception error) => error switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError, StatusCode: { } status } =>
            status >= HttpStatusCode.InternalServerError,
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => true,
        HttpRequestException { InnerException: null } plain => plain.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.ResponseEnded or HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError,
        HttpRequestException => ExceptionChain.Of(error).Any(static cause => cause is SocketException or IOException),
        OperationCanceledException { InnerException: TimeoutException } => true, // SocketsHttpHandler.ConnectTimeout
        _ => false,
    };
}
