namespace CretoAkka.Gates.CallRules;

/// <summary>
/// Marks the asynchronous flow of a call that probes a half-open circuit, so that the messages and calls inside that
/// call can be told from others. Thread-safe.
/// </summary>
internal sealed class ProbeFlow(ICircuitView view, long generation)
{
    private static readonly AsyncLocal<ProbeFlow?> Current = new();

    private readonly (ICircuitView View, long Generation) _circuit = (view, generation);
    private ProbeFlow? _outer = Current.Value;
    private volatile bool _hadRefusal;

    /// <summary>Whether the probe's own circuit has refused a call inside the probe.</summary>
    public bool HadRefusal => _hadRefusal;

    /// <summary>Marks the current flow, in which the probe's operation is about to run.</summary>
    public static ProbeFlow Begin(ICircuitView view, long generation) => Current.Value = new(view, generation);

    /// <summary>Records that a circuit has refused a call in the current flow.</summary>
    public static void OnRefusal(ICircuitView view)
    {
        if (Current.Value is { } flow && flow._circuit.View == view)
            flow._hadRefusal = true;
    }

    /// <summary>Returns whether a message that is sent now belongs to a probe, or null if that is unknown.</summary>
    /// <param name="view">The half-open circuit.</param>
    /// <param name="isAsked">Whether the application asks the peer's reference directly.</param>
    public static bool? IsOfProbe(ICircuitView view, bool isAsked)
    {
        if (Current.Value?._circuit == (view, view.Circuit.Generation))
            return true;
        return isAsked ? false : null;
    }

    /// <summary>Gives the caller's flow its earlier mark back. The operation that has started keeps this one.</summary>
    public void Leave()
    {
        if (Current.Value == this)
            Current.Value = _outer;
        _outer = null;
    }
}
