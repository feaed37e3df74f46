using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Channels;

/// <summary>
/// Decides when a substitutable message probes a peer without a session, during one half-open period. If all such
/// messages went to stand-ins, nothing would ever close the circuit. Not thread-safe.
/// </summary>
/// <remarks>
/// A dead peer loses the message. So calls, reports and other messages first get one open timeout to decide, and a
/// further message follows only a success.
/// </remarks>
internal sealed class SubstitutableProbe(ICircuitView view)
{
    // The circuit's successes when the latest probe was sent, and when the router was last asked for a message.
    private int? _successesAtProbe;
    private int? _successesAtRequest;
    private bool _hasPassedStandIn;

    /// <summary>From when on a message should probe the peer. Null if none should.</summary>
    public TimeSpan? DueAt => view.Circuit is { State: CircuitState.HalfOpen, ProbesInFlight: 0 } circuit
        && view.Peer is { TakesMessages: true, IsWatched: false }
        && circuit.ProbesSucceeded != _successesAtProbe
            ? NodeClock.SaturatingAdd(circuit.EnteredAt, view.Peer.Settings.Circuit.OpenTimeout)
            : null;

    /// <summary>Records that a new message becomes the next probe.</summary>
    public void Claim(bool hasStandIn) => _hasPassedStandIn = hasStandIn;

    /// <summary>Returns whether to ask the router for a held message. True once for each probe.</summary>
    public bool TryRequest()
    {
        var before = _successesAtRequest;
        _successesAtRequest = view.Circuit.ProbesSucceeded;
        return _successesAtRequest != before;
    }

    public void OnSent() => _successesAtProbe = view.Circuit.ProbesSucceeded;

    /// <summary>
    /// Ends a probe for which no failure was reported, and returns whether it may count as a success. Beside a healthy
    /// stand-in silence is not enough, because a dead peer would then get the messages that the stand-in answers now.
    /// </summary>
    public bool End()
    {
        var mayCount = !_hasPassedStandIn || view.Circuit.ProbesSucceeded > _successesAtProbe;
        _hasPassedStandIn = false;
        return mayCount;
    }
}
