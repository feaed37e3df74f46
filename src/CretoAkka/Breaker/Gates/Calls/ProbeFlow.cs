namespace CretoAkka.Gates.Calls;

/// <summary>
/// Marks the asynchronous flow of a call that probes a half-open circuit, so that the messages which the call sends can
/// be told from other messages. Thread-safe.
/// </summary>
internal sealed record ProbeFlow(ICircuitView View, long Generation)
{
    private static readonly AsyncLocal<ProbeFlow?> Current = new();

    /// <summary>Marks the current flow, in which the probe's operation is about to run.</summary>
    public static void Begin(ICircuitView view, long generation) => Current.Value = new(view, generation);

    /// <summary>Removes the mark from the caller's flow. The operation that has started keeps it.</summary>
    public static void Leave(ICircuitView view)
    {
        if (Current.Value?.View == view)
            Current.Value = null;
    }

    /// <summary>Returns whether a message that is sent now belongs to a probe, or null if that is unknown.</summary>
    /// <param name="view">The half-open circuit.</param>
    /// <param name="isAsked">Whether the application asks the peer's reference directly.</param>
    public static bool? IsOfProbe(ICircuitView view, bool isAsked)
    {
        if (Current.Value is { } flow && (flow.View, flow.Generation) == (view, view.Circuit.Generation))
            return true;
        return isAsked ? false : null;
    }
}
