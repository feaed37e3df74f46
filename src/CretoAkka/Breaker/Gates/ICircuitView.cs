using CretoAkka.Core.Circuits;
using CretoAkka.Peers;

namespace CretoAkka.Gates;

/// <summary>
/// A peer's circuit, for a class that reads it and never changes it. Only a class that has the
/// <see cref="CircuitGate"/> can do that. Any thread may read these properties.
/// </summary>
internal interface ICircuitView
{
    /// <inheritdoc cref="CircuitGate.Peer"/>
    Peer Peer { get; }

    /// <inheritdoc cref="CircuitGate.Circuit"/>
    Circuit Circuit { get; }

    /// <inheritdoc cref="CircuitGate.Now"/>
    TimeSpan Now { get; }

    /// <summary>The 99th percentile of the peer's latencies. Zero without samples.</summary>
    TimeSpan P99 { get; }

    /// <inheritdoc cref="CircuitGate.IsClient"/>
    bool IsClient { get; }

    /// <inheritdoc cref="CircuitGate.IsRetired"/>
    bool IsRetired { get; }

    /// <inheritdoc cref="CircuitGate.RemovedFrom"/>
    IPeerLookup? RemovedFrom { get; }
}
