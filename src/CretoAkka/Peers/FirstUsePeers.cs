using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>
/// The peers that were added on first use, not by the application or its settings. An idle one can be evicted for a new
/// peer. Not thread-safe.
/// </summary>
internal sealed class FirstUsePeers
{
    // Limits one search, because scanning many peers would take too long.
    private const int MostLookedAt = 100;

    private readonly LinkedList<CircuitGate> _gates = [];
    private readonly Dictionary<PeerId, LinkedListNode<CircuitGate>> _places = [];

    /// <summary>The names of the peers.</summary>
    public IEnumerable<PeerId> Names => _places.Keys;

    /// <summary>Whether a peer was added on first use.</summary>
    public bool Contains(PeerId peer) => _places.ContainsKey(peer);

    /// <summary>Adds a peer.</summary>
    public void Add(CircuitGate gate) => _places[gate.Peer.Id] = _gates.AddLast(gate);

    /// <summary>Removes a peer, because it has left or the application has added it explicitly.</summary>
    public void Remove(PeerId peer)
    {
        if (_places.Remove(peer, out var place))
            _gates.Remove(place);
    }

    /// <summary>
    /// Returns the least recently used peer that may be evicted; null: there is none. A peer with a running call is
    /// never evicted, because the outcome of that call would be lost.
    /// </summary>
    /// <param name="isMember">Whether a peer is a member of the quorum. Members are never evicted.</param>
    /// <param name="called">The gates of all running calls.</param>
    public CircuitGate? FindIdle(Func<PeerId, bool> isMember, HashSet<CircuitGate> called)
    {
        CircuitGate? idle = null;
        for (var looks = Math.Min(_gates.Count, MostLookedAt); looks > 0; looks--)
        {
            var place = _gates.First!;
            _gates.RemoveFirst();
            _gates.AddLast(place); // The next search begins with others.
            if (MayGiveWay(place.Value) && !called.Contains(place.Value) && !isMember(place.Value.Peer.Id)
                && (idle is null || LastUse(place.Value) < LastUse(idle)))
                idle = place.Value;
        }
        return idle;
    }

    private static bool MayGiveWay(CircuitGate gate) => !gate.Peer.TakesMessages
        && gate.Peer.Subscribers.IsEmpty
        && gate.Circuit is
        {
            State: CircuitState.Closed, Mode: not CircuitMode.ForcedClosed, FailureRuns.Longest: 0,
        };

    private static TimeSpan LastUse(CircuitGate gate) =>
        gate.Latency.LastAnswer is { } answer && answer > gate.Circuit.EnteredAt ? answer : gate.Circuit.EnteredAt;
}

/// <summary>Knows which peers are being called, and so are not idle. Thread-safe.</summary>
internal interface IRunningCalls
{
    /// <summary>Returns the gates of all peers that have a running permit.</summary>
    HashSet<CircuitGate> Called();
}
