using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>Describes peers for the application. Thread-safe.</summary>
internal sealed class PeerReporter(PeerTable peers)
{
    /// <inheritdoc cref="PeerCircuits.GetPeers"/>
    public IReadOnlyList<PeerReport> All()
    {
        CircuitGate[] gates;
        using (peers.HoldStill())
            gates = [.. peers.Gates];
        return [.. gates.Select(Of)];
    }

    public PeerReport Of(CircuitGate gate) =>
        new(gate.Peer.Id, gate.Peer.Settings, gate.Stats(), gate.Timeouts.Stats, gate.Peer.Counters.MessageStats)
        {
            Reach = gate.Reach,
            IsClient = gate.IsClient,
            IsActor = gate.Peer.OwnTransport is { CarriesSessions: false },
            IsFlooding = gate.Peer.IsFlooding(gate.Now),
            Via = gate.Via,
            Address = gate.Peer.Address ?? gate.Peer.OwnTransport?.Target,
            NeedsRestart = gate.Peer.Quarantine != RemoteQuarantine.None,
            HasQuarantinedThisNode = gate.Peer.Quarantine == RemoteQuarantine.ByPeer,
            MissingTarget = gate.Peer.MissingTarget?.At(gate.Now),
            SilentFor = SilenceOf(gate),
            LostMessages = gate.Peer.Counters.LostMessages,
            SentBytes = gate.Peer.Counters.SentBytes,
            ReceivedBytes = gate.Peer.Counters.ReceivedBytes,
            NextCallTimeout = gate.Timeouts.OfNextCall,
            SessionTimeout = gate.Latency.SessionTimeout,
        };

    // An idle peer with no outstanding request does not count as silent.
    private TimeSpan? SilenceOf(CircuitGate gate)
    {
        var (liveness, now) = (gate.Peer.Liveness, gate.Now);
        var lastAnswerAt = new[] { liveness.LastAckAt, gate.Latency.LastAnswer }.Max();
        // While the circuit is open, the markers and pings of the session get no permits.
        var lacksPermits = gate.Peer.IsPinged
            && gate.Circuit is { State: not CircuitState.Closed, Mode: CircuitMode.Automatic };
        var waited = now - (lacksPermits ? liveness.AskedAt : liveness.SilentSince);
        var isOverdue = waited > (gate.Latency.Session ?? gate.Latency).Timeout
            && waited > peers.Settings.Session.MinTimeout;
        var hasTripped = lastAnswerAt <= liveness.TrippedAt && gate.Circuit is
        {
            State: not CircuitState.Closed,
            Mode: CircuitMode.Automatic,
            LastFailure: FailureCause.Unacknowledged or FailureCause.Timeout or FailureCause.Disconnected,
        };
        // If a peer has a session, calls that time out do not show that it is silent.
        hasTripped &= !gate.Peer.IsPinged || gate.Circuit.OpenedBy == OutcomeSource.Session;
        return isOverdue || hasTripped ? now - lastAnswerAt : null;
    }
}
