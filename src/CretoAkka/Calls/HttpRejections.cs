namespace CretoAkka.Calls;

/// <summary>Recognizes the errors of HTTP/2 that say nothing against the health of a peer.</summary>
internal static class HttpRejections
{
    // Error codes of HTTP/2 (RFC 9113, section 7). A server that gets too many streams ends them with STREAM_CLOSED,
    // REFUSED_STREAM or ENHANCE_YOUR_CALM. NO_ERROR is missing, because some servers end a request that hangs with it.
    private static readonly long[] OverLimit = [0x5, 0x7, 0xb];

    // COMPRESSION_ERROR for a header that is too large, and HTTP_1_1_REQUIRED.
    private static readonly long[] Unacceptable = [0x9, 0xd];

    /// <summary>Returns whether the peer has too many streams. A peer that hangs may say so too.</summary>
    public static bool IsOverLimit(Exception error) => ExceptionChain.Of(error)
        .Any(static cause => cause is HttpProtocolException { ErrorCode: var code } && OverLimit.Contains(code));

    /// <summary>Returns whether the peer did not accept the request, or the client did not accept its answer.</summary>
    public static bool IsRejected(Exception? error) => ExceptionChain.Of(error).Any(IsRejection);

    // An HTTP/2 server resets the stream of a request that it does not accept, where HTTP/1.1 has a status 4xx.
    private static bool IsRejection(Exception error) => error switch
    {
        HttpProtocolException { ErrorCode: var code } when OverLimit.Contains(code) || Unacceptable.Contains(code) =>
            true,
        HttpProtocolException => error.Message.Contains(PrivateNames.ProtocolErrorText, StringComparison.Ordinal),
        HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => true,
        _ => error.GetType().Name is PrivateNames.HeaderDecodingError,
    };
}
