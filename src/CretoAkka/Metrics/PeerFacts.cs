using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Metrics;

/// <summary>The state of one peer, and its counters since it was added. Immutable.</summary>
internal sealed record PeerFacts
{
    /// <summary>The state and the counters of the peer's circuit.</summary>
    public CircuitStats Circuit { get; init; }

    /// <summary>Statistics of the messages that wait for the peer, and the outcomes of earlier messages.</summary>
    public MessageStats Messages { get; init; } = MessageStats.Nothing;

    /// <inheritdoc cref="PeerReport.LostMessages"/>
    public long LostMessages { get; init; }

    /// <inheritdoc cref="PeerReport.SentBytes"/>
    public long SentBytes { get; init; }

    /// <inheritdoc cref="PeerReport.ReceivedBytes"/>
    public long ReceivedBytes { get; init; }

    /// <summary>The adaptive timeout of calls to the peer.</summary>
    public TimeSpan Timeout { get; init; }

    /// <inheritdoc cref="PeerReport.NextCallTimeout"/>
    public TimeSpan NextCallTimeout { get; init; }

    /// <inheritdoc cref="PeerReport.SessionTimeout"/>
    public TimeSpan? SessionTimeout { get; init; }

    /// <summary>Whether the peer is reached through another member, see <see cref="PeerReport.Via"/>.</summary>
    public bool IsDetoured { get; init; }

    /// <inheritdoc cref="PeerReport.IsClient"/>
    public bool IsClient { get; init; }

    /// <summary>The number of state changes of the circuit, by kind.</summary>
    public Counts<TransitionKind> Transitions { get; init; }

    /// <summary>What happened to calls and messages while the circuit was not closed, by kind.</summary>
    public Counts<FallbackKind> Fallbacks { get; init; }

    /// <summary>The proven faults of the peer, by kind.</summary>
    public Counts<EvidenceKind> Evidence { get; init; }

    /// <summary>
    /// How often the isolation budget refused to isolate the peer, by reason. The count for
    /// <see cref="IsolationRefusal.None"/> is always zero.
    /// </summary>
    public Counts<IsolationRefusal> Refusals { get; init; }
}
