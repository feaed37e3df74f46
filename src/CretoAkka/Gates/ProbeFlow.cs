using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates;

/// <summary>
/// Marks the asynchronous flow of a call that probes a half-open circuit, so that an <c>Ask</c> which the call makes
/// can be told from other Asks. Thread-safe.
/// </summary>
internal sealed class ProbeFlow(CircuitGate gate)
{
    private static readonly AsyncLocal<ProbeFlow?> Current = new();

    private CircuitGate? _gate = gate;

    /// <summary>Marks the current flow, in which the probe's operation is about to run.</summary>
    public static void Begin(CircuitGate gate) => Current.Value = new(gate);

    /// <summary>Returns true once, if the current flow probes this circuit and it is still half-open.</summary>
    public static bool TryClaim(CircuitGate gate) => gate.Circuit.State == CircuitState.HalfOpen
        && Current.Value is { } flow
        && Interlocked.CompareExchange(ref flow._gate, null, gate) == gate;
}
