using System.Net;
using CretoAkka.Calls;

namespace CretoAkka.Http;

/// <summary>
/// Options of a <see cref="PeerCircuitHandler"/>. Do not change them after passing them to a handler.
/// </summary>
public sealed class PeerCircuitHandlerOptions
{
    /// <summary>
    /// Returns the peer whose circuit a request goes through. The default is the authority of the request's URI, such
    /// as <c>127.0.0.1:5002</c>. It is in lower case, and leaves out a default port.
    /// </summary>
    public Func<HttpRequestMessage, PeerId> PeerOf { get; set; } = static request => request.RequestUri!.Authority;

    /// <summary>
    /// Returns the <see cref="CallOptions.Kind"/> of a request. If the function is null, no request has a kind.
    /// </summary>
    public Func<HttpRequestMessage, string?>? KindOf { get; set; }

    /// <summary>
    /// Returns how long a request may wait for the headers of its response, or null for the default. Return
    /// <see cref="Timeout.InfiniteTimeSpan"/> for a request whose response begins only after a long upload or wait.
    /// </summary>
    /// <remarks>
    /// By default a request with a kind gets the timeout of a call of that kind. Any other request gets at least
    /// <c>request-timeout</c>, and is never overdue.
    /// </remarks>
    public Func<HttpRequestMessage, TimeSpan?>? TimeoutOf { get; set; }

    /// <summary>
    /// Returns whether a response is a failure of the peer. The default: status 408, status 500 or above, and gRPC's
    /// status <c>Unavailable</c> in the headers. The caller gets the response in any case.
    /// </summary>
    public Func<HttpResponseMessage, bool> IsFailure { get; set; } = static response =>
        response.StatusCode is HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError
        || (response.Headers.NonValidated.TryGetValues("grpc-status", out var status) && status.ToString() == "14");

    /// <summary>
    /// Returns how an exception of a request counts for the peer, or null for the default. The caller gets the
    /// exception in any case.
    /// </summary>
    /// <remarks>
    /// By default, a failed connection and a response body that is cut off are failures, and a request body that cannot
    /// be written is not. Any other exception is a failure only if it comes after <see cref="CancellationFailsAfter"/>.
    /// The function is not called for health checks, for the handler's own timeouts, or after the caller has cancelled.
    /// </remarks>
    public Func<Exception, Outcome?>? ClassifyException { get; set; }

    /// <summary>
    /// A request that its caller cancels after at least this time counts as a failure of the peer. If null, a
    /// cancellation never counts as a failure. The default is 1 s, and does not apply to a request whose timeout is
    /// infinite. A value that you set applies to all requests.
    /// </summary>
    /// <remarks>
    /// A handler cannot distinguish <see cref="HttpClient.Timeout"/> from any other cancellation. Set this value a
    /// little below that timeout. It also applies to the silence after which a caller gives up a response's body.
    /// </remarks>
    public TimeSpan? CancellationFailsAfter
    {
        get;
        set => (field, HasOwnCancellationTime) = (value, true);
    } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The path to which health checks send a GET, such as <c>/health</c>. Null turns health checks off.
    /// <see cref="IsFailure"/> classifies the response. A peer that already has a session or another health check does
    /// not get this check.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A check also fails if it times out or its connection fails. Any other exception says nothing about the peer.
    /// While this node has members but reaches no quorum, any response passes.
    /// </para>
    /// <para>
    /// A check uses the client that last called the peer. Allow three round trips in <c>session.min-timeout</c>, and at
    /// least two connections in <c>MaxConnectionsPerServer</c>. A handler that copies requests must copy their
    /// <c>Options</c>, or a check counts as a request. Use checks if all your requests have bodies of tens of KB: a
    /// dead peer behind a TCP forwarder looks like a healthy peer that rejects them.
    /// </para>
    /// </remarks>
    public string? HealthCheckPath { get; set; }

    /// <summary>
    /// The addresses of peers whose health checks start as soon as the handler exists, such as
    /// <c>http://127.0.0.1:5002</c>. Other peers are checked from their first request on. The address of this node may
    /// be in this list.
    /// </summary>
    public IList<Uri> Peers { get; } = [];

    /// <summary>Whether the application has set <see cref="CancellationFailsAfter"/>.</summary>
    internal bool HasOwnCancellationTime { get; private set; }

    internal PeerCircuitHandlerOptions Validate(string parameter) =>
        Problem() is { } problem ? throw new ArgumentException(problem, parameter) : this;

    private string? Problem() => this switch
    {
        { PeerOf: null } or { IsFailure: null } => $"{nameof(PeerOf)} and {nameof(IsFailure)} must not be null.",
        { CancellationFailsAfter.Ticks: < 0 } =>
            $"{nameof(CancellationFailsAfter)} must not be negative. Null turns it off.",
        { HealthCheckPath: not (null or ['/', ..]) } =>
            $"{nameof(HealthCheckPath)} is '{HealthCheckPath}', and must begin with '/'.",
        { HealthCheckPath: null, Peers.Count: > 0 } =>
            $"{nameof(Peers)} has no effect without a {nameof(HealthCheckPath)}.",
        _ when Peers.Any(static peer => peer is not { IsAbsoluteUri: true, Scheme: "http" or "https" }) =>
            $"Each of {nameof(Peers)} must be an address like http://127.0.0.1:5002.",
        _ => null,
    };
}
