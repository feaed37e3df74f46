using CretoAkka.Core.Circuits;
using CretoAkka.Latency;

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

    /// <inheritdoc cref="CircuitGate.LatencyStats"/>
    LatencyStats LatencyStats { get; }

    /// <inheritdoc cref="CircuitGate.IsRetired"/>
    bool IsRetired { get; }

    /// <inheritdoc cref="CircuitGate.RemovedFrom"/>
    IPeerLookup? RemovedFrom { get; }
}
