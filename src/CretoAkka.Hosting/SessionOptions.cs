namespace CretoAkka.Hosting;

/// <summary>
/// Options for sessions, in which messages are numbered and acknowledged. Section <c>creto.session</c>.
/// </summary>
public sealed class SessionOptions
{
    /// <summary>
    /// Whether messages to peers are sent in sessions, which number and acknowledge them. Key <c>enabled</c>.
    /// </summary>
    public bool? Enabled { get; set; }

    /// <summary>How much may be sent but not yet acknowledged. Section <c>window</c>.</summary>
    public SessionWindowOptions Window { get; } = new();

    /// <summary>The maximum size of one message, in bytes. Key <c>max-message-size</c>.</summary>
    public long? MaxMessageSize { get; set; }

    /// <summary>The lower limit of the timeout for an acknowledgement. Key <c>min-timeout</c>.</summary>
    public TimeSpan? MinTimeout { get; set; }

    /// <summary>How often an idle session is checked. Key <c>keep-alive</c>.</summary>
    public TimeSpan? KeepAlive { get; set; }

    /// <summary>
    /// The first interval between pings to a peer whose circuit is open. It doubles with each failed probe, up to five
    /// times this value while the peer is silent. Key <c>probe-interval</c>.
    /// </summary>
    public TimeSpan? ProbeInterval { get; set; }

    /// <summary>When a message is acknowledged. Key <c>ack</c>.</summary>
    public SessionAcknowledgement? Ack { get; set; }

    /// <summary>
    /// How long a stopping node waits for its queues and mailboxes to empty. Key <c>flush-timeout</c>.
    /// </summary>
    public TimeSpan? FlushTimeout { get; set; }

    /// <summary>
    /// How long a target actor may leave waiting messages unprocessed before its senders' circuits open. Zero turns the
    /// check off, and also stops a full mailbox from slowing the senders. Key <c>stuck-timeout</c>.
    /// </summary>
    public TimeSpan? StuckTimeout { get; set; }

    /// <summary>Whether messages travel through another member while a direct link fails. Key <c>detours</c>.</summary>
    public bool? Detours { get; set; }

    /// <summary>
    /// How long to wait for a target actor, a confirmation, or the next MiB of a large message. Key
    /// <c>delivery-timeout</c>.
    /// </summary>
    public TimeSpan? DeliveryTimeout { get; set; }

    /// <summary>
    /// Assemblies and types that need no serializer, in addition to the application's records. An empty list keeps the
    /// value from the HOCON settings. Key <c>messages</c>.
    /// </summary>
    public IList<string> Messages { get; } = [];

    /// <summary>
    /// Whether sessions accept every message type that Akka.Remote accepts. If true, a peer can make this node
    /// instantiate any type. Key <c>trusted-peers</c>.
    /// </summary>
    public bool? TrustedPeers { get; set; }

    /// <summary>
    /// The paths of the actors that peers may reach beside the target, if this node has signing keys. An empty list
    /// keeps the value from the HOCON settings. Key <c>open-paths</c>.
    /// </summary>
    public IList<string> OpenPaths { get; } = [];

    /// <summary>The rule that opens a circuit when its session fails too often. Section <c>failure-rate</c>.</summary>
    public SessionFailureRateOptions FailureRate { get; } = new();
}

/// <summary>When a receiver acknowledges a message. Key <c>creto.session.ack</c>.</summary>
public enum SessionAcknowledgement
{
    /// <summary>When the message is in the mailbox of the target actor.</summary>
    HandedOver,

    /// <summary>
    /// When the target actor has confirmed that it has processed the message. Bulk messages are acknowledged as with
    /// <see cref="HandedOver"/>.
    /// </summary>
    Processed,
}

/// <summary>
/// Options for the rule that opens a circuit when the session's failure rate within a time window is too high. Section
/// <c>creto.session.failure-rate</c>.
/// </summary>
public sealed class SessionFailureRateOptions
{
    /// <summary>Whether a high failure rate of the session opens the circuit. Key <c>enabled</c>.</summary>
    public bool? Enabled { get; set; }

    /// <summary>The share of failures that opens the circuit. Key <c>rate</c>.</summary>
    public double? Rate { get; set; }

    /// <summary>
    /// How many successes and failures must be recorded before the failure rate can open the circuit. Key
    /// <c>min-outcomes</c>.
    /// </summary>
    public int? MinOutcomes { get; set; }

    /// <summary>
    /// The period over which the failure rate is calculated. Only the latest 512 outcomes in that period count. Key
    /// <c>window</c>.
    /// </summary>
    public TimeSpan? Window { get; set; }
}

/// <summary>
/// Limits for the messages to one peer that are sent but not yet acknowledged. Further messages wait in the queue.
/// Section <c>creto.session.window</c>.
/// </summary>
public sealed class SessionWindowOptions
{
    /// <summary>The maximum number of unacknowledged messages to one peer. Key <c>messages</c>.</summary>
    public int? Messages { get; set; }

    /// <summary>The initial limit on the unacknowledged bytes sent to one peer. Key <c>bytes</c>.</summary>
    public long? Bytes { get; set; }

    /// <summary>
    /// The maximum size to which the window grows with the link's bandwidth and round-trip time. With the default, 0,
    /// the window grows to 16 MiB, unless <see cref="Bytes"/> was changed from its default; the window then keeps that
    /// fixed size. Key <c>max-bytes</c>.
    /// </summary>
    public long? MaxBytes { get; set; }
}
