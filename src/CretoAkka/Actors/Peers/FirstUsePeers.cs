using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Peers;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>
/// The peers that neither the application nor the settings hold. Such a peer makes room for a new peer if it is gone or
/// idle, and is forgotten when it has been gone for long. Not thread-safe.
/// </summary>
/// <param name="settings">The settings of the node.</param>
/// <param name="isMember">Whether a peer is a member of the quorum. Members always stay.</param>
/// <param name="calls">A peer with a running call stays, because the outcome of that call would be lost.</param>
internal sealed class FirstUsePeers(CretoSettings settings, Func<PeerId, bool> isMember, IRunningCalls calls)
{
    // The maximum number of peers that one call of FindReplaceable examines. Scanning all peers could take too long.
    private const int MaxScanned = 100;

    // Shorter than the two minutes after which an open circuit raises an alert.
    private static readonly TimeSpan RetentionAfterRemoval = TimeSpan.FromMinutes(1);

    private readonly LinkedList<Entry> _entries = [];
    private readonly Dictionary<PeerId, LinkedListNode<Entry>> _nodes = [];

    /// <summary>The number of peers that take a place in <c>max-unknown-peers</c>, if members are declared.</summary>
    public int UnknownCount => _entries.Count(entry => IsUnknown(entry.Gate));

    /// <summary>Adds a peer if nobody holds it, and otherwise removes it. Call this when its holders change.</summary>
    public void Update(CircuitGate gate)
    {
        var node = _nodes.GetValueOrDefault(gate.Peer.Id);
        if (gate.Peer.Role.IsHeld)
            node?.List?.Remove(node); // The entry stays, because being held for a while is no use of the peer.
        else if (node?.List is null)
            _entries.AddLast(_nodes[gate.Peer.Id] = node ?? new(new Entry(gate)));
    }

    public void Remove(PeerId peer)
    {
        if (_nodes.Remove(peer, out var node))
            node.List?.Remove(node);
    }

    /// <summary>Returns whether nobody holds a peer or has used it, so that it need not exist.</summary>
    public static bool IsUnused(CircuitGate gate) =>
        gate.Peer.Role is { IsHeld: false, WasCalled: false, WasHeard: false } && HasNothingToKeep(gate);

    /// <summary>Returns whether a place is free, or can be freed. Removes no peer.</summary>
    /// <param name="vacancy">How the place can be had.</param>
    /// <param name="mayBeIdle">Whether an idle peer may give way. Otherwise it must be gone.</param>
    /// <param name="now">The current time.</param>
    /// <param name="leaving">The peer that must give way. Null if none must, or none can.</param>
    public bool TryVacate(Vacancy vacancy, bool mayBeIdle, TimeSpan now, out CircuitGate? leaving)
    {
        leaving = vacancy is Vacancy.ReplaceAny or Vacancy.ReplaceUnknown
            ? FindReplaceable(mustBeUnknown: vacancy == Vacancy.ReplaceUnknown, mayBeIdle, now)
            : null;
        return vacancy == Vacancy.Free || leaving is not null;
    }

    // Examines a limited number of peers, and returns one that is gone or has only a handle, or else the idle one that
    // was least recently used. An idle peer whose latest use failed is the last choice. Returns null if it finds none.
    private CircuitGate? FindReplaceable(bool mustBeUnknown, bool mayBeIdle, TimeSpan now)
    {
        var called = calls.Called();
        CircuitGate? idle = null;
        for (int remaining = _entries.Count, examined = 0; remaining > 0 && examined < MaxScanned; remaining--)
        {
            var node = _entries.First!;
            var gate = node.Value.Gate;
            var helps = !mustBeUnknown || IsUnknown(gate);
            examined += helps ? 1 : 0;
            var mayLeave = helps && MayLeave(gate) && !called.Contains(gate);
            if (mayLeave && (IsGone(gate, now) || (mustBeUnknown && IsUnused(gate))))
                return gate;
            _entries.RemoveFirst();
            _entries.AddLast(node); // Rotate the list, so that the next search starts with other peers.
            if (!mayBeIdle || !mayLeave)
                continue;
            if (idle is null || Rank(gate).CompareTo(Rank(idle)) < 0)
                idle = gate;
        }
        return idle;
    }

    /// <summary>
    /// Returns the peers to forget: those that are gone, have no successor, and were not used for <c>retain-record</c>.
    /// Moves the peers that are gone to where <see cref="FindReplaceable"/> looks first. Call this method periodically.
    /// </summary>
    public IReadOnlyList<PeerId> Sweep(TimeSpan now)
    {
        List<PeerId>? unused = null;
        for (var next = _entries.First; next is { Value: var entry } node;)
        {
            next = node.Next;
            var gate = entry.Gate;
            if (!IsGone(gate, now) || !MayLeave(gate))
                continue;
            _entries.Remove(node);
            _entries.AddFirst(node);
            if (gate.Peer.Successor is null && now - entry.UnusedSince(now) >= RetentionOf(gate.Peer)
                && !calls.Called().Contains(gate))
                (unused ??= []).Add(gate.Peer.Id);
        }
        return unused ?? (IReadOnlyList<PeerId>)[];
    }

    // A removed member usually goes on talking until it is stopped, which adds it again. Its end is no fault.
    private TimeSpan RetentionOf(Peer peer) => peer is { Role.HasLeft: true, Liveness.HeardAt: not null }
        ? Times.Min(RetentionAfterRemoval, settings.Quorum.RetainRecord)
        : settings.Quorum.RetainRecord;

    private bool IsUnknown(CircuitGate gate) => gate.Peer.Role.IsUnknown(isMember(gate.Peer.Id));

    private bool MayLeave(CircuitGate gate) =>
        gate.Peer.Role.MayBeForgotten(isMember(gate.Peer.Id)) && HasNothingToKeep(gate);

    private static bool HasNothingToKeep(CircuitGate gate) =>
        gate.Peer is { TakesMessages: false, Subscribers.IsEmpty: true }
        && gate.Circuit.Mode is CircuitMode.Automatic or CircuitMode.ObserveOnly or CircuitMode.Off;

    // A client that gets no replies is not pinged, so its circuit never opens. Its silence counts instead.
    private bool IsGone(CircuitGate gate, TimeSpan now) => gate.Circuit.State != CircuitState.Closed
        || (gate.Peer.Liveness.HeardAt is not null && gate.Peer.IsSilent(settings.Session.KeepAlive, now)
            && !Times.IsWithin(gate.Latency.LastAnswer, settings.Session.KeepAlive, now));

    private static (bool IsFailing, TimeSpan LastUse) Rank(CircuitGate gate) =>
        (gate.Circuit.FailureRuns.Longest > 0, LastUse(gate));

    private static TimeSpan LastUse(CircuitGate gate) => Times.Max(
        Times.Max(gate.Circuit.EnteredAt, gate.Peer.CandidateAt),
        Times.Max(gate.Latency.LastAnswer ?? default, gate.Peer.Liveness.HeardAt ?? default));

    // Uses are noticed by comparing counters, because a call must not pay for reading the clock.
    private sealed class Entry(CircuitGate gate)
    {
        private (long Count, TimeSpan? HeardAt, TimeSpan? AnsweredAt)? _uses;
        private TimeSpan _since;

        public CircuitGate Gate => gate;

        public TimeSpan UnusedSince(TimeSpan now)
        {
            var (stats, heardAt) = (gate.Stats(), gate.Peer.Liveness.HeardAt);
            // Pings and health checks have outcomes too, but are no uses.
            var isProbed = heardAt is not null || gate.Peer.HealthCheck is not null;
            var outcomes = isProbed ? 0 : stats.Successes + stats.Failures + stats.Neutral + stats.Stale;
            var count = outcomes + stats.Rejected + gate.Peer.Counters.MessageStats.Ledger.Accepted;
            var uses = (count, heardAt, gate.Latency.LastAnswer);
            if (_uses != uses)
                (_uses, _since) = (uses, now);
            return Times.Max(_since, gate.Peer.CandidateAt);
        }
    }
}

/// <summary>Reports which peers have a running call and are therefore not idle. Thread-safe.</summary>
internal interface IRunningCalls
{
    /// <summary>Returns the gates of all peers that have a running call.</summary>
    HashSet<CircuitGate> Called();
}
