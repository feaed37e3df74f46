namespace CretoAkka.Calls;

/// <summary>Recognizes the errors of HTTP/2 that say nothing against the health of a peer.</summary>
internal static class HttpRejections
{
    // The error codes with which a healthy HTTP/2 server rejects a request (RFC 9113, section 7): STREAM_CLOSED,
    // REFUSED_STREAM and ENHANCE_YOUR_CALM for too many streams, COMPRESSION_ERROR for a header that is too large, and
    // HTTP_1_1_REQUIRED.
    private static readonly long[] Rejections = [0x5, 0x7, 0xb, 0x9, 0xd];

    /// <summary>Returns whether the peer did not accept the request, or the client did not accept its answer.</summary>
    public static bool IsRejected(Exception? error) => ExceptionChain.Of(error).Any(IsRejection);

    // An HTTP/2 server resets the stream of a request that it does not accept, where HTTP/1.1 has a status 4xx.
    // .NET gives the same code to its own keep-alive ping that times out, but does not name it in that message.
    private static bool IsRejection(Exception error) => error switch
    {
        HttpProtocolException { ErrorCode: var code } when Rejections.Contains(code) => true,
        HttpProtocolException => error.Message.Contains("PROTOCOL_ERROR", StringComparison.Ordinal),
        HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => true,
        _ => error.GetType().Name is "HPackDecodingException", // A single header is above the client's limit.
    };
}
