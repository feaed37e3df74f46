using CretoAkka.Calls;

namespace CretoAkka.Http;

/// <summary>Sends each request through the circuit of its peer. Thread-safe.</summary>
/// <remarks>
/// <para>
/// If the circuit refuses a request or the request times out, the handler throws an <see cref="HttpRequestException"/>,
/// which every HTTP client expects. Its inner exception is a <see cref="CircuitOpenException"/>, a
/// <see cref="CircuitTimeoutException"/> or a <see cref="PeerLimitException"/>.
/// </para>
/// <para>
/// A call ends when the response headers arrive. A body that is streamed afterwards has no timeout and does not affect
/// the circuit. Each request names this node in the header <c>Creto-Peer</c>, which
/// <see cref="PeerCircuitHttpExtensions.UsePeerHints"/> reads on the server.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// using var http = new HttpClient(new PeerCircuitHandler(circuits) { InnerHandler = new SocketsHttpHandler() });
/// var status = await http.GetStringAsync("http://127.0.0.1:5002/status");
/// </code>
/// </example>
public sealed class PeerCircuitHandler : DelegatingHandler
{
    private readonly PeerCircuits _circuits;
    private readonly PeerCircuitHandlerOptions _options;
    private readonly CallOptions _call;
    private readonly HttpHealthChecks? _checks;
    private readonly bool _ownsChecks;

    /// <summary>Creates a handler. Its health checks end when it is disposed.</summary>
    /// <param name="circuits">The circuits of this node.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    /// <exception cref="PeerLimitException">One of the peers in the options may not be added.</exception>
    public PeerCircuitHandler(PeerCircuits circuits, PeerCircuitHandlerOptions? options = null)
        : this(circuits, (options ?? new()).Validate(nameof(options)), pipeline: null)
    {
    }

    // For IHttpClientFactory, which replaces its handlers every few minutes. The health checks must outlive each
    // handler, so this handler does not stop them when it is disposed. Each check calls `pipeline` to get the factory's
    // current handlers.
    internal PeerCircuitHandler(
        PeerCircuits circuits, PeerCircuitHandlerOptions options, Func<HttpMessageHandler>? pipeline)
    {
        ArgumentNullException.ThrowIfNull(circuits);
        (_circuits, _options, _ownsChecks) = (circuits, options, pipeline is null);
        _call = new()
        {
            CancellationFailsAfter = options.CancellationFailsAfter,
            ClassifyResult = response =>
                options.IsFailure((HttpResponseMessage)response!) ? Outcome.Failure : Outcome.Success,
        };
        if (options.HealthCheckPath is not null)
            _checks = new(circuits, options, pipeline ?? (() => this));
        _checks?.WatchListedPeers();
    }

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        CallAsync(request, base.SendAsync, cancellationToken);

    /// <inheritdoc/>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        CallAsync(request, (sent, token) => Task.FromResult(base.Send(sent, token)), cancellationToken)
            .GetAwaiter().GetResult();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing && _ownsChecks)
            _checks?.Stop();
        base.Dispose(disposing);
    }

    private async Task<HttpResponseMessage> CallAsync(
        HttpRequestMessage request,
        Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> send,
        CancellationToken caller)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.RequestUri is not { IsAbsoluteUri: true })
            throw new InvalidOperationException("A request needs an absolute URI, or its client a BaseAddress.");
        PeerHeader.Write(request, _circuits.Self);
        if (HttpHealthChecks.IsCheck(request))
            return await send(request, caller).ConfigureAwait(false);

        var peer = _options.PeerOf(request);
        Task<HttpResponseMessage>? sent = null;
        try
        {
            var call = _circuits.ExecuteAsync(peer, token => sent = send(request, token), caller, OptionsOf(request));
            _checks?.Watch(peer, request);
            return await call.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            _ = DiscardAsync(sent);
            if (e is CircuitOpenException or CircuitTimeoutException or PeerLimitException)
                throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
            throw;
        }
    }

    private CallOptions OptionsOf(HttpRequestMessage request)
    {
        var (kind, timeout) = (_options.KindOf?.Invoke(request), _options.TimeoutOf?.Invoke(request));
        return kind is null && timeout is null
            ? _call
            : _call with { Kind = kind, Timeout = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout };
    }

    // Disposes a response that arrives after its call has ended. The response would otherwise hold its connection
    // forever.
    private static async Task DiscardAsync(Task<HttpResponseMessage>? sent)
    {
        if (sent is null)
            return;
        await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (sent.IsCompletedSuccessfully)
            (await sent.ConfigureAwait(false)).Dispose();
    }
}
