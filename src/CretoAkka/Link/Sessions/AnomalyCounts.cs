using CretoAkka.Metrics;

namespace CretoAkka.Sessions;

/// <summary>
/// Counts the unexpected messages from one peer, for both the inbound and the outbound session. Used only by the actor
/// of the peer's circuit.
/// </summary>
internal sealed class AnomalyCounts
{
    /// <summary>The number of unexpected messages of each kind.</summary>
    public Counts<SessionAnomaly> Counts { get; private set; }

    /// <summary>Counts one message.</summary>
    public void Increment(SessionAnomaly kind) => Counts = Counts.Plus(kind);
}
