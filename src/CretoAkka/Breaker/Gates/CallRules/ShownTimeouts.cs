using CretoAkka.Latency;

namespace CretoAkka.Gates.CallRules;

/// <summary>The timeouts that queries and metrics show for a peer.</summary>
internal readonly struct ShownTimeouts(CircuitGate gate)
{
    /// <summary>The latency statistics of calls without a kind, with their adaptive timeout.</summary>
    public LatencyStats Stats => StatsOf(gate.Latency);

    /// <inheritdoc cref="PeerReport.NextCallTimeout"/>
    public TimeSpan OfNextCall => CallTimeout.Choose(gate.Peer.Settings, InputsOf(gate.Latency) with
    {
        NeedsBase = !gate.Circuit.AdmitsFreely || gate.Latency.MayReconnect(gate.Now)
            || gate.Latency.Calls.IncludesHttp || gate.Latency.Calls.NeedsBase(gate.Peer.Settings),
    }).Duration;

    /// <summary>Returns the latency statistics of one kind of call, with its adaptive timeout.</summary>
    public LatencyStats StatsOf(LatencyRecorder kind) => kind.Stats with
    {
        Timeout = CallTimeout.Choose(gate.Peer.Settings, InputsOf(kind), isShortened: true).Duration,
    };

    private TimeoutInputs InputsOf(LatencyRecorder kind) => new(kind.Timeout, kind.Calls.FloorAt(gate.Now));
}
