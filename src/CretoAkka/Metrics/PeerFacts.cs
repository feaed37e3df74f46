using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Metrics;

/// <summary>The state of one peer, and its counters since it was added. Immutable.</summary>
public sealed record PeerFacts
{
    /// <summary>The state and the counters of its circuit.</summary>
    public CircuitStats Circuit { get; init; }

    /// <summary>The messages that wait for it, and how the others ended.</summary>
    public MessageStats Messages { get; init; } = MessageStats.Nothing;

    /// <summary>How long a call to it may take now.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>The changes of its circuit's state, by kind.</summary>
    public Counts<TransitionKind> Transitions { get; init; }

    /// <summary>What happened to calls and messages while its circuit was not closed, by kind.</summary>
    public Counts<FallbackKind> Fallbacks { get; init; }

    /// <summary>The proven faults of the peer, by kind.</summary>
    public Counts<EvidenceKind> Evidence { get; init; }

    /// <summary>
    /// How often the peer was not isolated because no more members may be, by reason. The counter of None is always
    /// zero.
    /// </summary>
    public Counts<IsolationRefusal> Refusals { get; init; }
}
