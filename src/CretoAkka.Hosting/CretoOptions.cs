namespace CretoAkka.Hosting;

/// <summary>
/// Settings in code for the circuits of a host. They override .NET's configuration and HOCON. An option that is null
/// keeps the value from those sources.
/// </summary>
/// <remarks>
/// Each option has the path of its HOCON key: <c>CircuitBreaker.Timeout</c> is <c>creto.circuit-breaker.timeout</c>.
/// Units, bounds and defaults are those of <c>reference.conf</c>. Set the options before the circuits start. They are
/// checked at the start, and an error names the HOCON key. Not thread-safe.
/// </remarks>
public sealed class CretoOptions
{
    /// <summary>
    /// The name of this node among its peers, at most 256 characters. Default: the name of the actor system. Key
    /// <c>creto.node</c>.
    /// </summary>
    public string? Node { get; set; }

    /// <summary>Options for circuits and peers. Section <c>creto.circuit-breaker</c>.</summary>
    public CircuitBreakerOptions CircuitBreaker { get; } = new();

    /// <summary>Options for numbered, acknowledged messages. Section <c>creto.session</c>.</summary>
    public SessionOptions Session { get; } = new();

    /// <summary>Options for the membership and the isolation budget. Section <c>creto.quorum</c>.</summary>
    public QuorumOptions Quorum { get; } = new();

    /// <summary>Options for exported metrics. Section <c>creto.metrics</c>.</summary>
    public MetricsOptions Metrics { get; } = new();

    /// <summary>Options for the live page. Section <c>creto.dashboard</c>.</summary>
    public DashboardOptions Dashboard { get; } = new();

    /// <summary>Options for persisting the state of circuits across restarts. Section <c>creto.memory</c>.</summary>
    public MemoryOptions Memory { get; } = new();
}

/// <summary>
/// Options for persisting the state of circuits across restarts. They require the package CretoAkka.Persistence.
/// Section <c>creto.memory</c>.
/// </summary>
public sealed class MemoryOptions
{
    /// <summary>The directory in which the state of the circuits is stored. Key <c>directory</c>.</summary>
    public string? Directory { get; set; }

    /// <summary>
    /// The path of a snapshot store in the configuration of Akka.Persistence, used instead of <see cref="Directory"/>.
    /// Key <c>snapshot-store</c>.
    /// </summary>
    public string? SnapshotStore { get; set; }

    /// <summary>
    /// How long the circuits wait at startup for their stored state to load. Key <c>restore-timeout</c>.
    /// </summary>
    public TimeSpan? RestoreTimeout { get; set; }
}

/// <summary>Options for the live page. Section <c>creto.dashboard</c>.</summary>
public sealed class DashboardOptions
{
    /// <summary>
    /// Whether circuits may be forced, reset and released over HTTP. Needs a <see cref="Token"/>. Key
    /// <c>allow-control</c>.
    /// </summary>
    public bool? AllowControl { get; set; }

    /// <summary>The token that a control request must carry. Keep it secret. Key <c>token</c>.</summary>
    public string? Token { get; set; }

    /// <summary>
    /// The HTTP addresses of the nodes that the page shows, including this node, such as <c>http://host:5080</c>. An
    /// empty list keeps the value from .NET's configuration or HOCON. Key <c>nodes</c>.
    /// </summary>
    public IList<string> Nodes { get; } = [];

    /// <summary>The location of your runbook, to which the page and the commands link. Key <c>runbook</c>.</summary>
    public string? Runbook { get; set; }
}

/// <summary>Options for exported metrics. Section <c>creto.metrics</c>.</summary>
public sealed class MetricsOptions
{
    /// <summary>Whether metrics are exported. Key <c>enabled</c>.</summary>
    public bool? Enabled { get; set; }

    /// <summary>
    /// The number of peers that get metric series of their own. All further peers share one series for each metric. Key
    /// <c>max-peers</c>.
    /// </summary>
    public int? MaxPeers { get; set; }

    /// <summary>
    /// The number of peers that get their own series for every metric. Further peers, up to <c>MaxPeers</c>, get their
    /// own series only for the metrics that alerts need. For every other metric, they share one series. Key
    /// <c>detailed-peers</c>.
    /// </summary>
    public int? DetailedPeers { get; set; }
}
