using CretoAkka.Budget;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Latency;
using CretoAkka.Quorums;
using CretoAkka.Sessions;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Links;

/// <summary>
/// The circuits of one simulated process. Runs the production gates, isolation budget and timeouts in virtual time. The
/// library notifies actors of changes, whereas this class holds the notices until the process handles them.
/// </summary>
internal sealed class ProcessCircuits
{
    private readonly Dictionary<PeerId, CircuitGate> _gates = [];
    private readonly PeerTimeouts _timeouts = new();
    private readonly LinkSettings _settings;
    private readonly PeerSettings _peerSettings;
    private readonly NodeClock _clock;
    private readonly SharedBudget _budget;
    private readonly QuorumWatch _quorum;
    private bool _isIsolationOver;
    private bool _mayQuarantine;

    /// <summary>Creates the circuits of a process that has no peers yet.</summary>
    /// <param name="settings">The settings of all links.</param>
    /// <param name="now">Reads the clock of the process.</param>
    /// <param name="membership">Limits how many peers may be isolated. Null means no limit.</param>
    public ProcessCircuits(LinkSettings settings, Func<TimeSpan> now, Membership? membership)
    {
        (_settings, _peerSettings) = (settings, settings.ToPeerSettings());
        _clock = new NodeClock(new VirtualTime(now));
        var isolation = new LocalIsolation(
            () => _gates.Values, settings.IsolationWindow, isSuspected => _isIsolationOver |= !isSuspected);
        _budget = new SharedBudget(
            new IsolationPolicy(null, settings.Circuit.OpenTimeout),
            peer => _gates.GetValueOrDefault(peer),
            isolation,
            () => _mayQuarantine = true);
        _quorum = new QuorumWatch(_budget, isolation, peer => _gates.GetValueOrDefault(peer), _clock);
        if (membership is not null)
            _budget.Declare(membership);
    }

    public CheckedGate Add(PeerId peer)
    {
        var transitions = new Queue<CircuitTransition>();
        var gate = new CircuitGate(
            peer, _peerSettings, _clock, (_, notice) => Take(notice, transitions), _settings.SessionRate, _budget);
        _gates.Add(peer, gate);
        _timeouts.Track(gate);
        return new(gate, new(gate, new LinkGate(gate, () => _timeouts.BeginIncarnation(peer))), transitions);
    }

    /// <summary>Quarantines a peer that is proven faulty, or only suspects it if the budget is exhausted.</summary>
    public void RecordEvidence(PeerId peer)
    {
        _budget.RecordEvidence(peer.Value);
        _gates.GetValueOrDefault(peer)?.Quarantine();
    }

    /// <summary>Recomputes the timeouts, and checks whether this process itself is cut off.</summary>
    public void Tick()
    {
        _timeouts.Recompute();
        _quorum.CheckLocalIsolation();
    }

    /// <summary>
    /// Handles notices from the budget, the gates and the isolation check, as the library's supervisor does.
    /// </summary>
    /// <returns>Whether there was anything to do.</returns>
    public bool HandleNotices()
    {
        var (isIsolationOver, mayQuarantine) = (_isIsolationOver, _mayQuarantine);
        (_isIsolationOver, _mayQuarantine) = (false, false);
        if (isIsolationOver)
            _quorum.Reconsider();
        if (mayQuarantine)
            _quorum.QuarantineProvenFaulty();
        return isIsolationOver || mayQuarantine;
    }

    private void Take(IGateNotice notice, Queue<CircuitTransition> transitions)
    {
        if (notice is CircuitTransition { Cause: TransitionCause.ProbesSucceeded })
            _timeouts.BeginIncarnation(notice.Peer);
        if (notice is CircuitTransition transition && transition.From != transition.To)
            transitions.Enqueue(transition);
        else if (notice is QuarantineWanted)
            _mayQuarantine = true;
    }
}

/// <summary>The gate of one peer. Calls, pings and markers ask <see cref="Permits"/> for admission.</summary>
internal sealed class CheckedGate(CircuitGate gate, PermitBooks permits, Queue<CircuitTransition> transitions)
{
    public Circuit Circuit => gate.Circuit;

    /// <summary>The peer's latencies, and the timeout derived from them.</summary>
    public LatencyRecorder Latency => gate.Latency;

    /// <summary>Grants permits and checks their outcomes.</summary>
    public PermitBooks Permits => permits;

    /// <summary>Changes of state that the process has not handled yet, oldest first.</summary>
    public Queue<CircuitTransition> Transitions => transitions;

    /// <summary>How often the circuit opened.</summary>
    public long Trips => gate.Stats().Trips;

    /// <summary>Ticks the circuit if its deadline has passed. The library uses a timer for this.</summary>
    public void Elapse(TimeSpan now)
    {
        if (Circuit.Deadline <= now)
            gate.Apply(CircuitInput.Tick);
    }
}
