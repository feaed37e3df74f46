using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>
/// The peers that were added implicitly on first use, rather than by the application or the settings. Such a peer can
/// be evicted while it is idle, to make room for a new peer. Not thread-safe.
/// </summary>
internal sealed class FirstUsePeers
{
    // The maximum number of peers that one call of FindIdle examines. Scanning all peers could take too long.
    private const int MaxScanned = 100;

    private readonly LinkedList<CircuitGate> _gates = [];
    private readonly Dictionary<PeerId, LinkedListNode<CircuitGate>> _nodes = [];

    /// <summary>The names of the peers.</summary>
    public IEnumerable<PeerId> Names => _nodes.Keys;

    /// <summary>Whether a peer was added on first use.</summary>
    public bool Contains(PeerId peer) => _nodes.ContainsKey(peer);

    /// <summary>Adds a peer.</summary>
    public void Add(CircuitGate gate) => _nodes[gate.Peer.Id] = _gates.AddLast(gate);

    /// <summary>
    /// Removes a peer from this set, because the peer has left or the application has now added it explicitly.
    /// </summary>
    public void Remove(PeerId peer)
    {
        if (_nodes.Remove(peer, out var node))
            _gates.Remove(node);
    }

    /// <summary>
    /// Examines a limited number of peers and returns the least recently used one that may be evicted, or null if it
    /// finds none. A peer with a running call is never evicted, because the outcome of that call would be lost.
    /// </summary>
    /// <param name="isMember">Whether a peer is a member of the quorum. Members are never evicted.</param>
    /// <param name="called">The gates of the peers that have a running call.</param>
    public CircuitGate? FindIdle(Func<PeerId, bool> isMember, HashSet<CircuitGate> called)
    {
        CircuitGate? idle = null;
        for (var remaining = Math.Min(_gates.Count, MaxScanned); remaining > 0; remaining--)
        {
            var node = _gates.First!;
            _gates.RemoveFirst();
            _gates.AddLast(node); // Rotate the list, so that the next search starts with other peers.
            if (IsEvictable(node.Value) && !called.Contains(node.Value) && !isMember(node.Value.Peer.Id)
                && (idle is null || LastUse(node.Value) < LastUse(idle)))
                idle = node.Value;
        }
        return idle;
    }

    private static bool IsEvictable(CircuitGate gate) => !gate.Peer.TakesMessages
        && gate.Peer.Subscribers.IsEmpty
        && gate.Circuit is
        {
            State: CircuitState.Closed, Mode: not CircuitMode.ForcedClosed, FailureRuns.Longest: 0,
        };

    private static TimeSpan LastUse(CircuitGate gate) =>
        gate.Latency.LastAnswer is { } answer && answer > gate.Circuit.EnteredAt ? answer : gate.Circuit.EnteredAt;
}

/// <summary>Reports which peers have a running call and are therefore not idle. Thread-safe.</summary>
internal interface IRunningCalls
{
    /// <summary>Returns the gates of all peers that have a running call.</summary>
    HashSet<CircuitGate> Called();
}
