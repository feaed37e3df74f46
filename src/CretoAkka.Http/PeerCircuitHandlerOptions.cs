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
    /// as <c>127.0.0.1:5002</c>.
    /// </summary>
    public Func<HttpRequestMessage, PeerId> PeerOf { get; set; } = static request => request.RequestUri!.Authority;

    /// <summary>
    /// Returns the <see cref="CallOptions.Kind"/> of a request. If the function is null, no request has a kind.
    /// </summary>
    public Func<HttpRequestMessage, string?>? KindOf { get; set; }

    /// <summary>
    /// Returns how long a request may wait for the headers of its response, or null for the peer's timeout. Return
    /// <see cref="Timeout.InfiniteTimeSpan"/> for a request whose response begins only after a long upload or wait.
    /// </summary>
    public Func<HttpRequestMessage, TimeSpan?>? TimeoutOf { get; set; }

    /// <summary>
    /// Returns whether a response is a failure of the peer. The default: status 408, and 500 or above. The caller gets
    /// the response in any case.
    /// </summary>
    public Func<HttpResponseMessage, bool> IsFailure { get; set; } = static response =>
        response.StatusCode is HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError;

    /// <summary>
    /// A request that its caller cancels after at least this time counts as a failure of the peer. If null, a
    /// cancellation never counts as a failure. The default is 1 s.
    /// </summary>
    /// <remarks>
    /// A handler cannot distinguish <see cref="HttpClient.Timeout"/> or a gRPC deadline from any other cancellation.
    /// Set this value a little below the shortest of those timeouts.
    /// </remarks>
    public TimeSpan? CancellationFailsAfter { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The path to which health checks send a GET, such as <c>/health</c>. Null turns health checks off.
    /// <see cref="IsFailure"/> classifies the response. A peer that already has a session or another health check does
    /// not get this check.
    /// </summary>
    public string? HealthCheckPath { get; set; }

    /// <summary>
    /// The addresses of peers whose health checks start as soon as the handler exists, such as
    /// <c>http://127.0.0.1:5002</c>. Other peers are checked from their first request on. The address of this node may
    /// be in this list.
    /// </summary>
    public IList<Uri> Peers { get; } = [];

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
