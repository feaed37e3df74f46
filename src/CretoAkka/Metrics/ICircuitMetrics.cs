namespace CretoAkka.Metrics;

/// <summary>
/// How a call or a session's health check ended. This is the <c>status</c> label of the latency histogram.
/// </summary>
internal enum LatencyStatus
{
    /// <summary>The peer answered, and the answer counts as a success.</summary>
    Success = 0,

    /// <summary>The peer answered, and the answer counts as a failure.</summary>
    Failure = 1,

    /// <summary>The peer did not answer in time.</summary>
    Timeout = 2,
}

/// <summary>
/// An export for <see cref="PeerCircuits.ExportTo"/>, as the package CretoAkka.Prometheus creates it. Any other metrics
/// system reads the .NET meter of <see cref="Diagnostics.CircuitTelemetry"/>.
/// </summary>
public interface ICircuitMetrics
{
    /// <summary>Starts the export of the node as a whole. Called once, before the first peer is added.</summary>
    internal void AddNode(Func<NodeFacts> facts)
    {
    }

    /// <summary>Records the duration of a call of <see cref="PeerCircuits.AskQuorum"/>.</summary>
    internal void ObserveQuorumAsk(TimeSpan duration, QuorumOutcome outcome)
    {
    }

    /// <summary>Starts the export of a peer, and returns the receiver of its latencies.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="facts">Returns a snapshot of the peer. Any thread may call it until the peer is removed.</param>
    internal IPeerMetrics? Add(PeerId peer, Func<PeerFacts> facts);

    /// <summary>Ends the export of a peer.</summary>
    internal void Remove(PeerId peer);
}

/// <summary>Receives the latencies of one peer.</summary>
internal interface IPeerMetrics
{
    /// <summary>
    /// Records the latency of a call or of a session's health check (a message that the peer must acknowledge in time).
    /// This method runs for every call, so it must be fast and should not allocate.
    /// </summary>
    /// <param name="latency">How long the call or health check took.</param>
    /// <param name="status">How the call or health check ended.</param>
    void Observe(TimeSpan latency, LatencyStatus status);
}
