using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Akka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Configuration.Values;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Configuration;

/// <summary>All settings of the circuits of a node: the section <c>creto</c>, validated. Immutable.</summary>
/// <remarks>
/// To build settings in code, change <see cref="Reference"/> with a <c>with</c> expression and assign the result to
/// <see cref="PeerCircuitsSetup.Settings"/>. Each property names its HOCON key. <c>reference.conf</c> has the default
/// and the bounds of each key.
/// </remarks>
/// <example>
/// <code>
/// var reference = CretoSettings.Reference;
/// var all = reference.Default with { CallTimeout = TimeSpan.FromSeconds(20) };
/// var settings = (reference with { Default = all }).Validate();
/// var system = ActorSystem.Create("node", BootstrapSetup.Create().And(new PeerCircuitsSetup { Settings = settings }));
/// </code>
/// </example>
public sealed record CretoSettings
{
    /// <summary>
    /// The name of this node among its peers. If empty, the name of the actor system is used. Key <c>creto.node</c>.
    /// </summary>
    public required string Node { get; init; }

    /// <summary>
    /// The settings of every peer without a section of its own. Section <c>creto.circuit-breaker</c>.
    /// </summary>
    public required PeerSettings Default { get; init; }

    /// <summary>
    /// The peers that exist from the start, each with its complete settings. Section
    /// <c>creto.circuit-breaker.peers</c>.
    /// </summary>
    public required ImmutableDictionary<PeerId, PeerSettings> Peers { get; init; }

    /// <summary>The names in <see cref="Peers"/>, whose own order differs from process to process.</summary>
    internal IEnumerable<PeerId> SortedPeers => Peers.Keys.OrderBy(peer => peer.Value, StringComparer.Ordinal);

    /// <summary>Settings of message queues and forwarding. Section <c>creto.circuit-breaker.fallback</c>.</summary>
    public required FallbackSettings Fallback { get; init; }

    /// <summary>Settings of sessions. Section <c>creto.session</c>.</summary>
    public required SessionSettings Session { get; init; }

    /// <summary>
    /// The members of the quorum, and how many of them this node may cut off by opening their circuits. Section
    /// <c>creto.quorum</c>.
    /// </summary>
    public required QuorumSettings Quorum { get; init; }

    /// <summary>Settings of exported metrics. Section <c>creto.metrics</c>.</summary>
    public required MetricsSettings Metrics { get; init; }

    /// <summary>Settings of the dashboard. Section <c>creto.dashboard</c>.</summary>
    public DashboardSettings Dashboard { get; init; } = DashboardSettings.ReadOnly;

    /// <summary>Where the state of circuits is stored across restarts. Section <c>creto.memory</c>.</summary>
    public MemorySettings Memory { get; init; } = MemorySettings.Off;

    /// <summary>
    /// The maximum number of peers. Must not be less than the number of configured <see cref="Peers"/>. Key
    /// <c>creto.circuit-breaker.max-peers</c>.
    /// </summary>
    public required int MaxPeers { get; init; }

    /// <summary>Returns the settings of a peer: its own, or <see cref="Default"/>.</summary>
    public PeerSettings For(PeerId peer) => Peers.GetValueOrDefault(peer, Default);

    /// <summary>The limits of the isolation budget.</summary>
    internal IsolationPolicy Isolation => new(Quorum.MaxOpen, Default.Circuit.OpenTimeout, Quorum.Margin);

    /// <summary>The settings of <c>reference.conf</c>: every setting has its default.</summary>
    public static CretoSettings Reference { get; } =
        CretoConfiguration.Reference.WithEnvironment(_ => null).ToSettings();

    /// <summary>
    /// Reads the section <c>creto</c> from the configuration of an actor system. Missing keys have their defaults.
    /// </summary>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public static CretoSettings From(Config config) => CretoConfiguration.Reference.WithConfig(config).ToSettings();

    /// <summary>Reads files. Each overrides the one before it. Missing keys have their defaults.</summary>
    /// <exception cref="CretoConfigurationException">A file cannot be read, or a setting is not valid.</exception>
    public static CretoSettings Load(params IEnumerable<string> files) =>
        files.Aggregate(CretoConfiguration.Reference, (layers, file) => layers.WithFile(file)).ToSettings();

    /// <summary>Checks settings that were built in code by the same rules as settings from a file.</summary>
    /// <returns>These settings.</returns>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public CretoSettings Validate()
    {
        var problems = SettingsCheck.Of(this);
        return problems.IsEmpty ? this : throw new CretoConfigurationException(problems);
    }

    /// <summary>Returns whether all values are equal, including those of each peer.</summary>
    public bool Equals(CretoSettings? other) =>
        ReferenceEquals(this, other)
        || (other is not null
            && Node == other.Node
            && MaxPeers == other.MaxPeers
            && Default == other.Default
            && Fallback == other.Fallback
            && Session == other.Session
            && Quorum == other.Quorum
            && Metrics == other.Metrics
            && Dashboard == other.Dashboard
            && Memory == other.Memory
            && Peers.Count == other.Peers.Count
            && Peers.All(p => other.Peers.TryGetValue(p.Key, out var settings) && settings == p.Value));

    /// <inheritdoc/>
    public override int GetHashCode() =>
        HashCode.Combine(
            Node, Default, Fallback, Session, Quorum, Metrics, Dashboard,
            HashCode.Combine(MaxPeers, Peers.Count, Memory));
}

/// <summary>
/// The settings of one peer: the section <c>creto.circuit-breaker</c>, with the overrides of that peer.
/// </summary>
public sealed record PeerSettings
{
    /// <summary>The thresholds, the open period, the back-off and the mode of the circuit.</summary>
    public required CircuitPolicy Circuit { get; init; }

    /// <summary>
    /// How long a call may take. Below 10 s it is a hard limit, unless the base timeout is set. Otherwise a call gets
    /// the adaptive timeout if that is longer. Key <c>request-timeout</c>.
    /// </summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>
    /// A fixed timeout for every call that has none of its own. Null turns it off. Sessions and Asks do not use it. Key
    /// <c>call-timeout</c>.
    /// </summary>
    public TimeSpan? CallTimeout { get; init; }

    /// <summary>How many calls may wait for the peer. Null for no limit. Key <c>max-concurrent-calls</c>.</summary>
    public int? MaxConcurrentCalls { get; init; }

    /// <summary>Whether calls soon probe a circuit that unanswered calls opened. Key <c>early-probes</c>.</summary>
    public bool EarlyProbes { get; init; } = true;

    /// <summary>The adaptive timeout of calls. Null turns it off. Section <c>adaptive-timeout</c>.</summary>
    public required AdaptiveTimeoutPolicy? AdaptiveTimeout { get; init; }

    /// <summary>
    /// The rate of failed calls that opens the circuit. Null turns the rule off. Section <c>failure-rate</c>.
    /// </summary>
    public required FailureRateRule? CallFailureRate { get; init; }

    /// <summary>
    /// The rate of slow calls that opens the circuit. Null turns the rule off. Section <c>slow-calls</c>.
    /// </summary>
    public SlowCallRule? SlowCalls { get; init; }

    /// <summary>
    /// The full path of the actor that receives the peer's messages. Null for a peer that is used only for calls. Key
    /// <c>address</c>.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>Whether messages to the peer are numbered and acknowledged. Key <c>session</c>.</summary>
    public bool Session { get; init; } = true;

    /// <summary>Checks settings that were built in code by the same rules as settings from a file.</summary>
    /// <param name="peer">The peer to name in error messages. Null if the settings are for all peers.</param>
    /// <returns>These settings.</returns>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public PeerSettings Validate(PeerId? peer = null)
    {
        var problems = SettingsCheck.Of(this, peer);
        return problems.IsEmpty ? this : throw new CretoConfigurationException(problems);
    }
}

/// <summary>
/// Settings of sessions, in which messages are numbered and acknowledged. Section <c>creto.session</c>.
/// </summary>
public sealed record SessionSettings
{
    /// <summary>The size up to which the default window grows.</summary>
    internal const int UsualMaxWindow = 16 * 1024 * 1024;

    private const int DefaultMaxMessageSize = 16 * 1024 * 1024;

    private static readonly TimeSpan UsualDeliveryTimeout = TimeSpan.FromSeconds(30);

    private readonly TextList _messages = TextList.Empty;

    /// <summary>
    /// The maximum number of messages to one peer that are sent but not acknowledged. Key <c>window.messages</c>.
    /// </summary>
    public required int WindowMessages { get; init; }

    /// <summary>
    /// The initial size of the send window: how many bytes to one peer may be unacknowledged. Key <c>window.bytes</c>.
    /// </summary>
    public required long WindowBytes { get; init; }

    /// <summary>
    /// The maximum size of the send window, which grows from <see cref="WindowBytes"/> to match the link's bandwidth
    /// and round-trip time. 0 means 16 MiB if <see cref="WindowBytes"/> has its default, and no growth otherwise. Key
    /// <c>window.max-bytes</c>.
    /// </summary>
    public long WindowMaxBytes { get; init; }

    /// <summary>The largest message that is sent or received, in bytes. Key <c>max-message-size</c>.</summary>
    public long MaxMessageSize { get; init; } = DefaultMaxMessageSize;

    /// <summary>The shortest time to wait for an acknowledgement. Key <c>min-timeout</c>.</summary>
    public required TimeSpan MinTimeout { get; init; }

    /// <summary>How often an idle session is checked. Key <c>keep-alive</c>.</summary>
    public required TimeSpan KeepAlive { get; init; }

    /// <summary>
    /// The first interval between pings to a peer whose circuit is open. It doubles with each failed probe, up to five
    /// times this value while the peer is silent. Key <c>probe-interval</c>.
    /// </summary>
    public required TimeSpan ProbeInterval { get; init; }

    /// <summary>
    /// If true, a message is acknowledged only after the target actor has confirmed that it has processed the message.
    /// If false, it is acknowledged as soon as it is in the actor's mailbox. Key <c>ack</c>, with the values
    /// <c>processed</c> and <c>handed-over</c>.
    /// </summary>
    public required bool AcknowledgeProcessed { get; init; }

    /// <summary>
    /// How long a stopping node waits for its queues and mailboxes to empty. With zero, it does not wait. Key
    /// <c>flush-timeout</c>.
    /// </summary>
    public TimeSpan FlushTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a target actor of this node may leave its non-empty mailbox untouched before the actor counts as stuck.
    /// The nodes that send to a stuck actor open their circuits to this node. Zero turns this check off, and also lets
    /// the mailbox grow without slowing the senders down. Key <c>stuck-timeout</c>.
    /// </summary>
    public TimeSpan StuckTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether messages travel through another member while the direct link to a member fails. That needs declared
    /// members, and with Byzantine faults also keys. Key <c>detours</c>.
    /// </summary>
    public bool Detours { get; init; }

    /// <summary>
    /// How long this node waits for a target actor to be created, for the confirmation of a delivery, and for the next
    /// MiB of a large message whose memory another peer needs. Null (<c>auto</c> in HOCON) means 30 s, or the peer's
    /// open period if that is longer. Key <c>delivery-timeout</c>.
    /// </summary>
    public TimeSpan? DeliveryTimeout { get; init; }

    /// <summary>
    /// The names of further assemblies and types whose messages need no serializer, in addition to the records of the
    /// application. The name of an assembly stands for all its records. Key <c>messages</c>.
    /// </summary>
    public ImmutableArray<string> Messages
    {
        get => _messages.Items;
        init => _messages = new(value);
    }

    /// <summary>
    /// Whether sessions carry every message that Akka.Remote could carry, using Akka's own serializers. A peer can then
    /// make this node create any type. Key <c>trusted-peers</c>.
    /// </summary>
    public bool TrustedPeers { get; init; }

    /// <summary>
    /// The rate of failures in a session that opens the circuit. Null turns the rule off. Section <c>failure-rate</c>.
    /// </summary>
    public required FailureRateRule? FailureRate { get; init; }

    /// <summary>
    /// Returns the effective maximum size of a message. If the setting has its default, it is raised to at least the
    /// size of one frame.
    /// </summary>
    internal int MaxMessageBytesWith(int frameBytes) =>
        MaxMessageSize == DefaultMaxMessageSize ? Math.Max(DefaultMaxMessageSize, frameBytes) : (int)MaxMessageSize;

    /// <summary>Returns the <see cref="DeliveryTimeout"/> in effect for a peer.</summary>
    internal TimeSpan DeliveryTimeoutFor(PeerSettings peer) =>
        DeliveryTimeout ?? Core.Times.Max(UsualDeliveryTimeout, peer.Circuit.OpenTimeout);
}

/// <summary>
/// Settings for messages to a peer that cannot receive them now. Section <c>creto.circuit-breaker.fallback</c>.
/// </summary>
public sealed record FallbackSettings
{
    /// <summary>The bytes that the queue's own objects take for each message, roughly.</summary>
    internal const int MessageOverhead = 128;

    /// <summary>The usual size of the automatic limits.</summary>
    internal const long DefaultBytes = 64 * 1024 * 1024;

    // As long as Akka.Remote keeps the messages for a silent peer by default.
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan GraceWithDrainRate = TimeSpan.FromSeconds(5);
    private static readonly long ProcessMemory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>
    /// The maximum number of queued messages of one class for a peer that has been cut off for
    /// <see cref="GracePeriod"/>. Key <c>max-queue-size</c>.
    /// </summary>
    public required int MaxQueueSize { get; init; }

    /// <summary>
    /// How long the queue of a peer with a session may exceed <see cref="MaxQueueSize"/> after failures have opened its
    /// circuit. The default is 2 minutes, or 5 s with a drain rate. Key <c>grace-period</c>.
    /// </summary>
    public TimeSpan GracePeriod { get => GivenGrace ?? DefaultGrace; init => GivenGrace = value; }

    /// <summary>
    /// The maximum size in bytes of the queued messages of one class for one peer. The default of 64 MiB applies only
    /// to a peer that is cut off; a value that you set applies to every peer. Key <c>max-queue-bytes</c>.
    /// </summary>
    public required long MaxQueueBytes { get => GivenQueueBytes ?? DefaultBytes; init => GivenQueueBytes = value; }

    /// <summary>
    /// The maximum size in bytes of queued messages for all peers together. By default, it is a quarter of the memory
    /// that the process may use. Key <c>max-total-bytes</c>.
    /// </summary>
    public required long MaxTotalBytes { get => GivenTotalBytes ?? AutomaticTotal; init => GivenTotalBytes = value; }

    /// <summary>The maximum time that a message stays queued. Key <c>max-queue-time</c>.</summary>
    /// <remarks>It counts from the last acknowledgement of the message's class.</remarks>
    public required TimeSpan MaxQueueTime { get; init; }

    /// <summary>The maximum number of times that a lost message is sent again. Key <c>max-retries</c>.</summary>
    public required int MaxRetries { get; init; }

    /// <summary>
    /// How many queued messages are sent per second after the peer has recovered. 0 means as fast as the peer
    /// acknowledges them, or 500 per second for a peer without a session. Key <c>drain-rate</c>.
    /// </summary>
    public required int DrainRate { get; init; }

    /// <summary>
    /// Whether messages of all classes wait while a circuit is open. By default they leave at a limited rate. Key
    /// <c>hold-while-open</c>.
    /// </summary>
    public bool HoldWhileOpen { get; init; }

    /// <summary>The value of <see cref="GracePeriod"/> that the user has set. Null for <c>auto</c>.</summary>
    internal TimeSpan? GivenGrace { get; init; }

    /// <summary>The value of <see cref="MaxQueueBytes"/> that the user has set. Null for <c>auto</c>.</summary>
    internal long? GivenQueueBytes { get; init; }

    /// <summary>The value of <see cref="MaxTotalBytes"/> that the user has set. Null for <c>auto</c>.</summary>
    internal long? GivenTotalBytes { get; init; }

    /// <summary>The memory that the process may use.</summary>
    internal long MemoryBytes { get; init; } = ProcessMemory;

    private long AutomaticTotal => MemoryBytes / 4;

    private long AutomaticBytes => Math.Min(DefaultBytes, AutomaticTotal);

    /// <summary>The memory that the queues may take, with the largest overhead for each message.</summary>
    internal long HeapBytes => Math.Max(MaxTotalBytes, AutomaticTotal);

    /// <summary>The bytes that closed or briefly paused peers may queue, whatever their messages take.</summary>
    internal long AssuredBytes => GivenTotalBytes ?? AutomaticBytes;

    /// <summary>Whether <see cref="MaxQueueBytes"/> also applies to a peer that is not cut off.</summary>
    internal bool BoundsClosedPeers => GivenQueueBytes is not null;

    /// <summary>The byte limit of each class for a peer that is cut off, and for <c>SendAsync</c>.</summary>
    internal long QueueBytes => Math.Min(GivenQueueBytes ?? AutomaticBytes, MaxTotalBytes);

    /// <summary>The byte limit of each class for a peer that is not cut off.</summary>
    internal long ClosedBytes => BoundsClosedPeers ? QueueBytes : MaxTotalBytes;

    /// <summary>The size of the messages for all peers at which <c>SendAsync</c> waits.</summary>
    internal long SendAsyncBytes => GivenTotalBytes ?? Math.Max(AutomaticBytes, QueueBytes);

    /// <summary>The limit of the large messages that are still arriving. Peers decide how much of it is used.</summary>
    internal long ArrivingBytes => GivenTotalBytes ?? AutomaticBytes;

    /// <summary>The limits of one peer's queue, the same for each message class.</summary>
    internal OutboundPolicy Bounds
    {
        get
        {
            var bounds = new QueuePolicy(MaxQueueSize, QueueBytes, MaxQueueTime, MaxRetries);
            return new()
            {
                Critical = bounds,
                Normal = bounds,
                Bulk = bounds,
                MessageOverhead = MessageOverhead,
                MaxMessageBytes = ClosedBytes,
            };
        }
    }

    /// <summary>Returns which of the <see cref="Bounds"/> apply to a peer.</summary>
    /// <param name="isPauseOver">Whether the peer is cut off, and for too long to have only paused.</param>
    /// <param name="isGraceOver">Whether its grace period has ended.</param>
    internal QueueBounds BoundsOf(bool isPauseOver, bool isGraceOver) =>
        isPauseOver && isGraceOver ? QueueBounds.BytesAndCount
        : isPauseOver || BoundsClosedPeers ? QueueBounds.Bytes
        : QueueBounds.None;

    /// <summary>
    /// The grace period. The default is short with a drain rate, because calls would time out behind a long backlog.
    /// </summary>
    internal TimeSpan EffectiveGrace => GivenGrace ?? (DrainRate > 0 ? GraceWithDrainRate : DefaultGrace);
}

/// <summary>
/// The members of the protocol, and how many of them this node may cut off. A peer is "cut off" while its circuit is
/// not closed. Section <c>creto.quorum</c>. Immutable.
/// </summary>
public sealed record QuorumSettings
{
    /// <summary>
    /// Whether a faulty member may behave arbitrarily (Byzantine) or can only stop (Crash). Key <c>fault-model</c>.
    /// </summary>
    public required FaultModel FaultModel { get; init; }

    /// <summary>
    /// The total weight of the members that this node may cut off at once, at least 0. Null (<c>auto</c> in HOCON)
    /// means the weight of faulty members that the protocol tolerates. With any value, the remaining members still form
    /// a quorum, unless an operator overrides the limit. Key <c>max-open</c>.
    /// </summary>
    public required long? MaxOpen { get; init; }

    /// <summary>
    /// How much worse a failing peer's average outcome must be than that of a peer with an open circuit, for the
    /// failing peer to take over that peer's slot when the isolation budget is full. In the average, a failure counts
    /// as 1 and a success as 0. From 0 to 1. Key <c>margin</c>.
    /// </summary>
    public required double Margin { get; init; }

    /// <summary>
    /// How long members must be silent before this node suspects that it is the one that is isolated. The suspicion
    /// arises only if more members are silent than can be faulty. From 1 ms to 1 day, and at least
    /// <see cref="SessionSettings.KeepAlive"/> if members are declared. Key <c>local-isolation-window</c>.
    /// </summary>
    public required TimeSpan LocalIsolationWindow { get; init; }

    /// <summary>
    /// How long the circuit state of a removed peer is kept, so that a peer cannot erase its failures by leaving and
    /// rejoining. From 1 ms to 1 day. Evidence of faults is kept forever. A peer that was added on first use and is
    /// gone is forgotten after this time without use. Key <c>retain-record</c>.
    /// </summary>
    public required TimeSpan RetainRecord { get; init; }

    /// <summary>
    /// If members are declared, the maximum number of non-members that may be added on first use. From 0 to 1,000,000;
    /// 0 refuses them all. Key <c>max-unknown-peers</c>.
    /// </summary>
    public required int MaxUnknownPeers { get; init; }

    /// <summary>
    /// Whether this node may be missing from <c>Members</c>. It is then a learner, which has no vote. Key
    /// <c>learner</c>.
    /// </summary>
    public bool Learner { get; init; }

    /// <summary>
    /// The version number of the membership in <c>Members</c>, at least 0. A later membership has a higher number. Key
    /// <c>epoch</c>.
    /// </summary>
    public required long Epoch { get; init; }

    /// <summary>
    /// The members, this node included, each with a weight of at least 1. If empty, no membership is declared, and any
    /// number of peers may be cut off. Section <c>members</c>.
    /// </summary>
    public required ImmutableDictionary<PeerId, long> Members { get; init; }

    /// <summary>Returns whether all values are equal, including the weight of each member.</summary>
    public bool Equals(QuorumSettings? other) =>
        ReferenceEquals(this, other)
        || (other is not null
            && FaultModel == other.FaultModel
            && MaxOpen == other.MaxOpen
            && Margin.Equals(other.Margin)
            && LocalIsolationWindow == other.LocalIsolationWindow
            && RetainRecord == other.RetainRecord
            && MaxUnknownPeers == other.MaxUnknownPeers
            && Learner == other.Learner
            && Epoch == other.Epoch
            && Members.Count == other.Members.Count
            && Members.All(m => other.Members.TryGetValue(m.Key, out var weight) && weight == m.Value));

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(
        FaultModel, MaxOpen, Margin, LocalIsolationWindow, RetainRecord, MaxUnknownPeers, Epoch, Members.Count);
}

/// <summary>Settings of exported metrics. Section <c>creto.metrics</c>.</summary>
public sealed record MetricsSettings
{
    /// <summary>Whether metrics are exported. Key <c>enabled</c>.</summary>
    public required bool Enabled { get; init; }

    /// <summary>
    /// The maximum number of peers that get metric series of their own. Any further peers are merged into series with
    /// the peer label <c>other</c>. Key <c>max-peers</c>.
    /// </summary>
    public required int MaxPeers { get; init; }

    /// <summary>
    /// The maximum number of peers that get their own series for every metric. Further peers, up to
    /// <see cref="MaxPeers"/> in total, get their own series only for the few metrics that alerts need. Their detail
    /// metrics are merged into series with the peer label <c>other</c>. In settings built in code, the default is the
    /// highest allowed value. Key <c>detailed-peers</c>.
    /// </summary>
    public int DetailedPeers { get; init; } = 100_000;
}

/// <summary>Settings of the dashboard. Section <c>creto.dashboard</c>. Immutable.</summary>
public sealed record DashboardSettings
{
    /// <summary>The default: the dashboard shows only this node, and allows no changes.</summary>
    public static readonly DashboardSettings ReadOnly = new() { AllowControl = false, Token = "", Nodes = [] };

    /// <summary>
    /// Whether a client with the <see cref="Token"/> may force, reset and release circuits over HTTP. Key
    /// <c>allow-control</c>.
    /// </summary>
    public required bool AllowControl { get; init; }

    /// <summary>
    /// The bearer token that a control request must carry, and that also reads the dashboard: 16 to 256 visible ASCII
    /// characters. It may be empty if <see cref="AllowControl"/> is false. Logs, reports and <c>ToString</c> never show
    /// the token. Key <c>token</c>.
    /// </summary>
    public required string Token { get; init; }

    /// <summary>
    /// The HTTP addresses of the nodes that the dashboard shows, including this node, such as <c>http://host:port</c>.
    /// At most 64. Key <c>nodes</c>.
    /// </summary>
    public required ImmutableArray<string> Nodes { get; init; }

    /// <summary>
    /// The location of your team's copy of the runbook. The dashboard and the command-line tool link to it for each
    /// problem that they report. Key <c>runbook</c>.
    /// </summary>
    public string Runbook { get; init; } = "docs/runbook.md";

    /// <summary>The <see cref="Nodes"/> as a browser writes them: in lower case, and without a default port.</summary>
    internal IEnumerable<string> Origins => Nodes.Select(node => new Uri(node).GetLeftPart(UriPartial.Authority));

    /// <summary>Returns whether all values are equal, including the address of each node.</summary>
    public bool Equals(DashboardSettings? other) =>
        other is not null
        && AllowControl == other.AllowControl
        && Token == other.Token
        && Runbook == other.Runbook
        && Nodes.AsSpan().SequenceEqual(other.Nodes.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(AllowControl, Token, Nodes.IsDefault ? 0 : Nodes.Length);

    // ToString must not print the token, which is a secret.
    private bool PrintMembers(StringBuilder text)
    {
        text.Append(
            CultureInfo.InvariantCulture,
            $"AllowControl = {AllowControl}, Nodes = [{string.Join(", ", Nodes.IsDefault ? [] : Nodes)}], ")
            .Append(CultureInfo.InvariantCulture, $"Runbook = {Runbook}");
        return true;
    }
}

/// <summary>
/// Where quarantines and open circuits are stored, so that they survive a restart. Requires the package
/// CretoAkka.Persistence. Section <c>creto.memory</c>. Immutable.
/// </summary>
/// <remarks>
/// <para>
/// If the store does not answer in time, the circuits start without it, and the stored state is applied once it is
/// loaded. A damaged snapshot is kept under the persistence id <c>&lt;node&gt;/creto-memory/damaged</c>, and the newest
/// good one is restored. A snapshot of a later version is left untouched, and nothing is stored. A failed save is tried
/// again after 0.5 s, then at doubling intervals of up to 30 s, and at a coordinated shutdown.
/// </para>
/// </remarks>
public sealed record MemorySettings
{
    /// <summary>Nothing is stored.</summary>
    public static readonly MemorySettings Off = new();

    /// <summary>
    /// The directory in which snapshots of the circuits' state are stored. If both this setting and
    /// <see cref="SnapshotStore"/> are empty, nothing is stored. Key <c>directory</c>.
    /// </summary>
    public string Directory { get; init; } = "";

    /// <summary>
    /// The configuration path of an Akka.Persistence snapshot store to use instead of <see cref="Directory"/>. Empty
    /// for none. Key <c>snapshot-store</c>.
    /// </summary>
    public string SnapshotStore { get; init; } = "";

    /// <summary>
    /// How long the circuits wait for the stored state when they start, measured on the system clock. Key
    /// <c>restore-timeout</c>.
    /// </summary>
    public TimeSpan RestoreTimeout { get; init; } = TimeSpan.FromSeconds(5);

    internal bool IsOn => Directory.Length + SnapshotStore.Length > 0;
}
