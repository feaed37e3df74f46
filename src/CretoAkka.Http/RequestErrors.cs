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
    // The error codes with which a healthy HTTP/2 server rejects a request (RFC 9113, section 7): STREAM_CLOSED,
    // REFUSED_STREAM and ENHANCE_YOUR_CALM for too many streams, COMPRESSION_ERROR for a header that is too large, and
    // HTTP_1_1_REQUIRED.
    private static readonly long[] Rejections = [0x5, 0x7, 0xb, 0x9, 0xd];

    // Where a handler buffers a body, and where HTTP/1.1, HTTP/2 and HTTP/3 send it.
    private static readonly string[] Sending =
    [
        "System.Net.Http.HttpContent.",
        "HttpConnection.SendRequestContentAsync",
        "Http2Stream.SendRequestBodyAsync",
        "Http3RequestStream.SendContentAsync",
    ];

    /// <summary>Returns whether the caller could not produce the body of the request.</summary>
    /// <remarks>Returns false if the upload was cancelled from outside.</remarks>
    public static bool IsOfBody(Exception error) =>
        MayBeOfBody(error)
        && !ExceptionChain.Of(error).TakeWhile(static outer => !ExceptionChain.HasFrame(outer, Sending))
            .Any(static outer => outer is OperationCanceledException);

    /// <summary>Returns whether the peer did not accept the request, or the client did not accept its answer.</summary>
    public static bool IsRejected(Exception error) => ExceptionChain.Of(error).Any(IsRejection);

    /// <summary>Returns whether the connection to the host of the request has failed.</summary>
    public static bool IsOfConnection(Exception error) =>
        IsNetworkError(error)
        && !IsRejected(error)
        && !MayBeOfBody(error)
        && !ExceptionChain.HasPassed(error, "System.Net.Http.HttpClient.");

    // An HTTP/2 server resets the stream of a request that it does not accept, where HTTP/1.1 has a status 4xx.
    // .NET gives the same code to its own keep-alive ping that times out, but does not name it in that message.
    private static bool IsRejection(Exception error) => error switch
    {
        HttpProtocolException { ErrorCode: var code } when Rejections.Contains(code) => true,
        HttpProtocolException => error.Message.Contains("PROTOCOL_ERROR", StringComparison.Ordinal),
        HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => true,
        _ => error.GetType().Name is "HPackDecodingException", // A single header is above the client's limit.
    };

    // Includes a failed write of HTTP/1.1, where a healthy server rejects a large body by closing the connection.
    private static bool MayBeOfBody(Exception error) =>
        ExceptionChain.HasPassed(error, Sending) && !ExceptionChain.HasPassed(error, "Http2Stream.SendDataAsync");

    // The inner exception decides, because .NET calls whatever a connect callback throws a ConnectionError.
    private static bool IsNetworkError(Exception error) => error switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError, StatusCode: { } status } =>
            status >= HttpStatusCode.InternalServerError,
        HttpRequestException { InnerException: null } plain => plain.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.ResponseEnded or HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError,
        HttpRequestException => ExceptionChain.Of(error).Any(static cause => cause is SocketException or IOException),
        OperationCanceledException { InnerException: TimeoutException } => true, // SocketsHttpHandler.ConnectTimeout
        _ => false,
    };
}
