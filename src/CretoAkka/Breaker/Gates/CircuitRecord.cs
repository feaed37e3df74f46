using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Peers;

namespace CretoAkka.Gates;

/// <summary>The state of a removed peer, kept in case the peer is added again.</summary>
/// <param name="Circuit">The peer's circuit at the time of removal.</param>
/// <param name="Average">The moving average of the peer's outcomes.</param>
/// <param name="Outage">The peer's outage record at the time of removal.</param>
internal sealed record CircuitRecord(Circuit Circuit, OutcomeAverage Average, OutageRecord Outage)
{
    /// <summary>The role of the peer at its removal. Null if an earlier process saved the record.</summary>
    public PeerRole? Role { get; init; }
}
