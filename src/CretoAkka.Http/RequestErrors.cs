using System.Net.Sockets;

namespace CretoAkka.Http;

/// <summary>Tells from an exception of the inner handlers what made a request fail.</summary>
/// <remarks>
/// The type of an exception does not say where it came from. A missing file in the request's body and a handler that
/// cannot reach its token server give the same exceptions as a peer that fails. Only the stack trace differs.
/// </remarks>
internal static class RequestErrors
{
    /// <summary>Returns whether the body of the request could not be written.</summary>
    public static bool IsOfBody(Exception error) => HasPassed(error, "System.Net.Http.HttpContent.");

    /// <summary>Returns whether the connection to the host of the request has failed.</summary>
    public static bool IsOfConnection(Exception error) =>
        IsNetworkError(error) && !IsOfBody(error) && !HasPassed(error, "System.Net.Http.HttpClient.");

    // The inner exception decides, because .NET calls whatever a connect callback throws a ConnectionError.
    private static bool IsNetworkError(Exception error) => error switch
    {
        HttpRequestException { InnerException: null } plain => plain.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.ResponseEnded or HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError,
        HttpRequestException => Chain(error).Any(static cause => cause is SocketException or IOException),
        OperationCanceledException { InnerException: TimeoutException } => true, // SocketsHttpHandler.ConnectTimeout
        _ => false,
    };

    private static bool HasPassed(Exception error, string type) =>
        Chain(error).Any(cause => cause.StackTrace?.Contains(type, StringComparison.Ordinal) is true);

    private static IEnumerable<Exception> Chain(Exception? error)
    {
        for (; error is not null; error = error.InnerException)
            yield return error;
    }
}
