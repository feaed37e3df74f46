using System.Text.Json.Serialization;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Latency;
using CretoAkka.Quorums;

namespace CretoAkka;

/// <summary>A report on one peer at one moment: settings, circuit, latencies and messages. Immutable.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="Settings">The settings of the peer's circuit.</param>
/// <param name="Stats">The state and the counters of the peer's circuit.</param>
/// <param name="Latency">The peer's latest latencies, and the current timeout for its calls.</param>
/// <param name="Messages">The number of messages that wait for the peer, and the outcomes of earlier messages.</param>
public sealed record PeerReport(
    PeerId Peer, PeerSettings Settings, CircuitStats Stats, LatencyStats Latency, MessageStats Messages)
{
    /// <summary>Whether this node reaches the peer.</summary>
    public PeerReach Reach { get; init; }

    /// <summary>
    /// Whether the peer is a client: its own message created it, it is no member, and the application has neither added
    /// nor called it. Clients come and go, so their circuits do not affect the health of this node.
    /// </summary>
    public bool IsClient { get; init; }

    /// <summary>
    /// The member through which this node reaches the peer, because their direct link has failed. Null if the messages
    /// go directly, or if the peer is not reached.
    /// </summary>
    public PeerId? Via { get; init; }

    /// <summary>
    /// The path of the actor that receives the peer's messages. Null for a peer that is used only for calls.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>
    /// Whether Akka.Remote has quarantined the connection to the peer. The circuit can then close only after this
    /// process or the peer's process has restarted. See <see cref="Circuits.CircuitProtocol.ConnectionQuarantined"/>.
    /// </summary>
    public bool NeedsRestart { get; init; }

    /// <summary>
    /// The number of messages for the peer that overflowed, ran out of retries, could not be delivered by the peer, or
    /// waited longer than <c>fallback.max-queue-time</c>. It includes those that could not be serialized, or were too
    /// large or too new for the peer, and the requests of <c>AskQuorum</c> whose time ran out before the peer's process
    /// started. A message that its traits have ended is not lost.
    /// </summary>
    public long LostMessages { get; init; }

    /// <summary>
    /// How long the next call may take, if it has neither a kind nor a timeout of its own. Once the peer has had such a
    /// call over HTTP or gRPC, it is the timeout of those calls. <see cref="Latency"/> has the adaptive timeout.
    /// </summary>
    public TimeSpan NextCallTimeout { get; init; }

    /// <summary>The time that the session last gave the peer to answer. Null without a session.</summary>
    public TimeSpan? SessionTimeout { get; init; }

    /// <summary>
    /// The bytes of serialized messages in the frames sent to the peer. A message that is sent again counts again.
    /// Headers, pings and acknowledgements do not count.
    /// </summary>
    public long SentBytes { get; init; }

    /// <summary>Like <see cref="SentBytes"/>, for the frames received from the peer.</summary>
    public long ReceivedBytes { get; init; }

    /// <summary>Whether the quarantine is the peer's, so that this process is the one to restart.</summary>
    [JsonInclude]
    internal bool HasQuarantinedThisNode { get; init; }

    /// <summary>Whether the peer was added as an actor, which has no session whatever its settings say.</summary>
    [JsonInclude]
    internal bool IsActor { get; init; }

    /// <summary>Whether the peer sends more than an actor of this node can handle.</summary>
    [JsonInclude]
    internal bool IsFlooding { get; init; }

    /// <summary>The path on this node at which the peer's messages find no actor. It is unchecked text.</summary>
    [JsonInclude]
    internal string? MissingTarget { get; init; }

    /// <summary>
    /// The time since the peer last answered, if an answer is overdue or the peer's silence has opened the circuit.
    /// Otherwise null. Also null if the peer has never answered.
    /// </summary>
    public TimeSpan? SilentFor { get; init; }

    /// <summary>
    /// Whether the peer does not answer: <see cref="SilentFor"/> has a value, its session has not begun, or a stuck
    /// target actor has opened its circuit. Failed calls do not make a peer silent while its session answers.
    /// </summary>
    public bool IsSilent => SilentFor is not null
        || (Address is not null && Settings.Session && !IsActor && !Messages.IsEstablished)
        || Stats.Outage is { Failure: FailureCause.Stuck };

    /// <summary>Whether the peer has no address, and has exchanged no messages with this node.</summary>
    internal bool GetsOnlyCalls =>
        this is { Address: null, IsClient: false, ReceivedBytes: 0, LostMessages: 0, Messages.Ledger.Accepted: 0 };
}
