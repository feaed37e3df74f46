using CretoAkka.Gates;

namespace CretoAkka.Http;

/// <summary>
/// Sets up health checks, as HTTP GET requests, for the peers of one <see cref="PeerCircuitHandler"/>. Thread-safe.
/// </summary>
/// <remarks>
/// Each check is stored with its peer and not in this class, so a removed peer leaves nothing behind.
/// </remarks>
/// <param name="circuits">The circuits of this node.</param>
/// <param name="options">The options of the handler.</param>
/// <param name="pipeline">
/// Returns the handler pipeline through which a check is sent, so that the check uses the client's certificates and
/// tokens.
/// </param>
internal sealed class HttpHealthChecks(
    PeerCircuits circuits, PeerCircuitHandlerOptions options, Func<HttpMessageHandler> pipeline)
{
    private static readonly HttpRequestOptionsKey<bool> CheckKey = new("CretoAkka.HealthCheck");

    /// <summary>Whether a request is a health check, which its circuit has already admitted.</summary>
    public static bool IsCheck(HttpRequestMessage request) => request.Options.TryGetValue(CheckKey, out _);

    /// <summary>
    /// Starts checking the peers listed in the options. If an older handler already checks a peer, this handler takes
    /// the check over.
    /// </summary>
    public void WatchListedPeers()
    {
        foreach (var address in options.Peers)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, address);
            var peer = options.PeerOf(request);
            if (peer == circuits.Self)
                continue;
            circuits.AddPeer(peer);
            if (circuits.Find(peer) is { } gate && CheckOf(gate) is { } older)
                older.Owner = this;
            else
                Watch(peer, request);
        }
    }

    /// <summary>Starts checking a known peer, using this request's address and HTTP version.</summary>
    public void Watch(PeerId peer, HttpRequestMessage request)
    {
        if (circuits.Find(peer) is not { Peer.IsPinged: false } gate)
            return;
        if (CheckOf(gate) is { } check)
            check.SetEndpoint(request);
        else if (gate.Peer.HealthCheck is null)
            circuits.SetHealthCheck(gate, new Check(this, Endpoint.Of(request)).AskAsync);
    }

    /// <summary>Stops the health checks that this object owns, but not those that a newer handler took over.</summary>
    public void Stop()
    {
        foreach (var gate in circuits.PeerNames.Select(circuits.Find).OfType<CircuitGate>())
        {
            if (CheckOf(gate)?.Owner == this)
                circuits.SetHealthCheck(gate, null);
        }
    }

    private static Check? CheckOf(CircuitGate gate) => gate.Peer.HealthCheck?.Ask.Target as Check;

    private async Task<bool> AskAsync(Endpoint endpoint, CancellationToken token)
    {
        var uri = new Uri(endpoint.Uri.GetLeftPart(UriPartial.Authority) + options.HealthCheckPath);
        using var request = new HttpRequestMessage(HttpMethod.Get, uri)
        {
            Version = endpoint.Version,
            VersionPolicy = endpoint.Policy,
        };
        request.Options.Set(CheckKey, true);
        using var invoker = new HttpMessageInvoker(pipeline(), disposeHandler: false);
        using var response = await invoker.SendAsync(request, token).ConfigureAwait(false);
        return !options.IsFailure(response);
    }

    private sealed class Check(HttpHealthChecks owner, Endpoint endpoint)
    {
        private volatile HttpHealthChecks _owner = owner;
        private volatile Endpoint _endpoint = endpoint;

        public HttpHealthChecks Owner { get => _owner; set => _owner = value; }

        public Task<bool> AskAsync(CancellationToken token) => _owner.AskAsync(_endpoint, token);

        public void SetEndpoint(HttpRequestMessage request) => _endpoint = Endpoint.Of(request);
    }

    private sealed record Endpoint(Uri Uri, Version Version, HttpVersionPolicy Policy)
    {
        public static Endpoint Of(HttpRequestMessage request) =>
            new(request.RequestUri!, request.Version, request.VersionPolicy);
    }
}
