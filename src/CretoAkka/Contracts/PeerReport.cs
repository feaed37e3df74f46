using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Latency;
using CretoAkka.Quorums;

namespace CretoAkka;

/// <summary>A report on one peer at one moment: settings, circuit, latencies and messages. Immutable.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="Settings">The settings of its circuit.</param>
/// <param name="Stats">The state and the counters of its circuit.</param>
/// <param name="Latency">Its latest latencies, and the timeout that applies to its calls now.</param>
/// <param name="Messages">The messages that wait for it, and how the others ended.</param>
public sealed record PeerReport(
    PeerId Peer, PeerSettings Settings, CircuitStats Stats, LatencyStats Latency, MessageStats Messages)
{
    /// <summary>Whether this node reaches the peer.</summary>
    public PeerReach Reach { get; init; }

    /// <summary>The path of the actor that receives its messages now; null: it takes calls only.</summary>
    public string? Address { get; init; }

    /// <summary>
    /// Whether the circuit can only close after this process or that of the peer has restarted, because Akka.Remote has
    /// quarantined their connection. See <see cref="Circuits.CircuitProtocol.ConnectionQuarantined"/>.
    /// </summary>
    public bool NeedsRestart { get; init; }

    /// <summary>
    /// The time since the peer last answered, if an answer is overdue or its silence has opened the circuit. Null
    /// otherwise, and if it has never answered.
    /// </summary>
    public TimeSpan? SilentFor { get; init; }
}
