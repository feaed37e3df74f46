using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Metrics;

namespace CretoAkka.Peers;

/// <summary>
/// Exports each peer to the .NET meter, and to one metrics system that the application can set. Peers are added and
/// removed under the lock of the peer table. The other members are thread-safe.
/// </summary>
internal sealed class MetricsExport(CircuitMeter? meter, ILoggingAdapter log)
{
    private readonly long[] _quorumAsks = new long[Enum.GetValues<QuorumOutcome>().Length];
    private volatile ICircuitMetrics? _metrics;
    private readonly Once _once = new();

    /// <inheritdoc cref="NodeFacts.QuorumAsks"/>
    public Counts<QuorumOutcome> QuorumAsks => Enum.GetValues<QuorumOutcome>().Aggregate(
        default(Counts<QuorumOutcome>), (all, kind) => all.Plus(kind, Volatile.Read(ref _quorumAsks[(int)kind])));

    /// <summary>Starts the export to a metrics system, with the peers that exist.</summary>
    /// <exception cref="InvalidOperationException">A metrics system is already set.</exception>
    public void To(ICircuitMetrics metrics, Func<NodeFacts> facts, IEnumerable<CircuitGate> gates)
    {
        if (_metrics is not null)
            throw new InvalidOperationException("The circuits of this actor system are already exported.");
        metrics.AddNode(facts);
        _metrics = metrics;
        foreach (var gate in gates)
            Add(gate);
    }

    /// <summary>Starts the export of a peer.</summary>
    public void Add(CircuitGate gate)
    {
        gate.Latency.Meter ??= meter?.Add(gate.Peer.Id, gate.MetricsSnapshot);
        gate.Latency.Metrics = _metrics?.Add(gate.Peer.Id, gate.MetricsSnapshot);
    }

    /// <summary>Ends the export of a peer.</summary>
    public void Remove(CircuitGate gate)
    {
        gate.Latency.Metrics = null;
        gate.Latency.Meter = null;
        meter?.Remove(gate.Peer.Id);
        _metrics?.Remove(gate.Peer.Id);
    }

    /// <summary>Counts and times a call of <c>AskQuorum</c>.</summary>
    public void OnQuorumAsk(QuorumOutcome outcome, TimeSpan duration)
    {
        Interlocked.Increment(ref _quorumAsks[(int)outcome]);
        _metrics?.ObserveQuorumAsk(duration, outcome);
        try
        {
            meter?.ObserveQuorumAsk(duration, outcome);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            if (_once.IsFirst())
                log.Warning(e, "The duration of AskQuorum is not exported: a listener of the meter failed");
        }
    }
}
