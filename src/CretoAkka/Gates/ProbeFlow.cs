namespace CretoAkka.Gates;

/// <summary>
/// Marks the asynchronous flow of a call that probes a half-open circuit, so that the messages which the call sends can
/// be told from other messages. Thread-safe.
/// </summary>
internal sealed record ProbeFlow(CircuitGate Gate, long Generation)
{
    private static readonly AsyncLocal<ProbeFlow?> Current = new();

    /// <summary>Marks the current flow, in which the probe's operation is about to run.</summary>
    public static void Begin(CircuitGate gate) => Current.Value = new(gate, gate.Circuit.Generation);

    /// <summary>Removes the mark from the caller's flow. The operation that has started keeps it.</summary>
    public static void Leave(CircuitGate gate)
    {
        if (Current.Value?.Gate == gate)
            Current.Value = null;
    }

    /// <summary>Returns whether the current flow probes this circuit in its present half-open period.</summary>
    public static bool Probes(CircuitGate gate) =>
        Current.Value is { } flow && (flow.Gate, flow.Generation) == (gate, gate.Circuit.Generation);
}
