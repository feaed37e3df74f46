namespace CretoAkka.Latency;

/// <summary>The latest latencies of one peer, and the timeout that follows from them. Immutable.</summary>
/// <param name="Samples">The number of latencies that the percentiles and the mean are computed from.</param>
/// <param name="P50">The median latency. Zero if there are no samples.</param>
/// <param name="P99">The 99th percentile (nearest rank) of the latencies. Zero if there are no samples.</param>
/// <param name="Mean">The mean latency. Zero if there are no samples.</param>
/// <param name="Timeout">How long a call to the peer may take now.</param>
public sealed record LatencyStats(int Samples, TimeSpan P50, TimeSpan P99, TimeSpan Mean, TimeSpan Timeout);
