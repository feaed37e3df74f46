namespace CretoAkka.Metrics;

/// <summary>
/// How a call or a session's health check ended. This is the <c>status</c> label of the latency histogram.
/// </summary>
public enum LatencyStatus
{
    /// <summary>The peer answered, and the answer counts as a success.</summary>
    Success = 0,

    /// <summary>The peer answered, and the answer counts as a failure.</summary>
    Failure = 1,

    /// <summary>The peer did not answer in time.</summary>
    Timeout = 2,
}

/// <summary>
/// Exports the metrics of all circuits to a metrics system. To use a system that the library does not support,
/// implement this interface and pass the implementation to <see cref="PeerCircuits.ExportTo"/>.
/// </summary>
/// <remarks>
/// Implementations must be thread-safe and must not throw. <see cref="PeerCatalogue"/> and <see cref="NodeCatalogue"/>
/// list the metrics.
/// </remarks>
public interface ICircuitMetrics
{
    /// <summary>
    /// Starts exporting the metrics of the node as a whole. Called once, before the first peer is added. The default
    /// does nothing.
    /// </summary>
    /// <param name="facts">Returns a current snapshot of the node. Any thread may call it at any time.</param>
    void AddNode(Func<NodeFacts> facts)
    {
    }

    /// <summary>
    /// Records the duration of a call of <see cref="PeerCircuits.AskQuorum"/>. The default does nothing.
    /// </summary>
    /// <param name="duration">The time from the start of the call to its outcome.</param>
    /// <param name="outcome">How the call ended.</param>
    void ObserveQuorumAsk(TimeSpan duration, QuorumOutcome outcome)
    {
    }

    /// <summary>Starts exporting the metrics of a peer.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="facts">
    /// Returns a current snapshot of the peer. Any thread may call it until the peer is removed.
    /// </param>
    /// <returns>The object that will receive the latencies of the peer.</returns>
    IPeerMetrics Add(PeerId peer, Func<PeerFacts> facts);

    /// <summary>Stops exporting the metrics of a peer.</summary>
    /// <param name="peer">The name of the peer.</param>
    void Remove(PeerId peer);
}

/// <summary>Receives the latencies of one peer.</summary>
public interface IPeerMetrics
{
    /// <summary>
    /// Records the latency of a call or of a session's health check (a message that the peer must acknowledge in time).
    /// This method runs for every call, so it must be fast and should not allocate.
    /// </summary>
    /// <param name="latency">How long the call or health check took.</param>
    /// <param name="status">How the call or health check ended.</param>
    void Observe(TimeSpan latency, LatencyStatus status);
}
