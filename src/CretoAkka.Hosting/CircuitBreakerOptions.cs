namespace CretoAkka.Hosting;

/// <summary>Options for all circuits, and the configured peers. Section <c>creto.circuit-breaker</c>.</summary>
public sealed class CircuitBreakerOptions : CircuitOptions
{
    /// <summary>Options for messages that cannot be sent immediately. Section <c>fallback</c>.</summary>
    public FallbackOptions Fallback { get; } = new();

    /// <summary>
    /// The maximum number of peers. Must not be less than the number of configured <see cref="Peers"/>. Key
    /// <c>max-peers</c>.
    /// </summary>
    public int? MaxPeers { get; set; }

    /// <summary>
    /// The peers that exist from the start, by name, each with its own overrides of the options. Section <c>peers</c>.
    /// </summary>
    public IDictionary<string, PeerOptions> Peers { get; } =
        new Dictionary<string, PeerOptions>(StringComparer.Ordinal);
}

/// <summary>
/// Options for messages to a peer that cannot receive them now. The same options apply to every peer. Section
/// <c>circuit-breaker.fallback</c>.
/// </summary>
public sealed class FallbackOptions
{
    /// <summary>
    /// The maximum number of queued messages of one class for a peer that is cut off. Key <c>max-queue-size</c>.
    /// </summary>
    public int? MaxQueueSize { get; set; }

    /// <summary>
    /// How long <see cref="MaxQueueSize"/> is not enforced for a failed peer with a session, so that a pause or a
    /// restart loses no messages. Key <c>grace-period</c>.
    /// </summary>
    public TimeSpan? GracePeriod { get; set; }

    /// <summary>
    /// The maximum size of queued messages of one class for one peer, in bytes. The default of 64 MiB applies only to a
    /// peer that is cut off. Key <c>max-queue-bytes</c>.
    /// </summary>
    public long? MaxQueueBytes { get; set; }

    /// <summary>
    /// The maximum size of queued messages for all peers together, in bytes. Key <c>max-total-bytes</c>.
    /// </summary>
    public long? MaxTotalBytes { get; set; }

    /// <summary>
    /// The maximum time that a message stays queued. Key <c>max-queue-time</c>. It counts from the last acknowledgement
    /// of the message's class.
    /// </summary>
    public TimeSpan? MaxQueueTime { get; set; }

    /// <summary>The maximum number of retries for a lost message. Key <c>max-retries</c>.</summary>
    public int? MaxRetries { get; set; }

    /// <summary>
    /// How many queued messages are sent per second after the peer has recovered. Zero sends as fast as the
    /// peer acknowledges, or 500 per second if the peer has no session. Key <c>drain-rate</c>.
    /// </summary>
    public int? DrainRate { get; set; }

    /// <summary>
    /// Whether messages of all classes wait while a circuit is open. By default they leave at a limited rate. Key
    /// <c>hold-while-open</c>.
    /// </summary>
    public bool? HoldWhileOpen { get; set; }
}

/// <summary>
/// Options for one peer. An option that is null inherits the value for all peers. Section
/// <c>creto.circuit-breaker.peers."name"</c>.
/// </summary>
public sealed class PeerOptions : CircuitOptions
{
    /// <summary>
    /// The full path of the actor that receives the messages sent to the peer. A peer without an address can be used
    /// only for calls. Key <c>address</c>.
    /// </summary>
    public string? Address { get; set; }

    /// <summary>
    /// Whether messages to the peer are numbered and acknowledged. Null inherits <see cref="SessionOptions.Enabled"/>.
    /// Key <c>session</c>.
    /// </summary>
    public bool? Session { get; set; }
}
