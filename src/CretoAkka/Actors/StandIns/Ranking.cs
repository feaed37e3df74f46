using CretoAkka.Gates;

namespace CretoAkka.StandIns;

/// <summary>
/// Finds the healthiest eligible peer. The cost per message hardly grows with the number of peers. Not thread-safe.
/// </summary>
/// <remarks>
/// Sorting reads all peers, so a node with many peers reuses the sorted order for several messages, for a short time.
/// Only the order may be out of date: eligibility is checked each time.
/// </remarks>
/// <param name="gates">All peers.</param>
/// <param name="clock">The clock of this node.</param>
/// <param name="isEligible">Whether a peer may be chosen now.</param>
/// <param name="isBusy">Whether a peer has a long queue. Such peers come last.</param>
internal sealed class Ranking(
    IEnumerable<CircuitGate> gates, NodeClock clock, Func<CircuitGate, bool> isEligible, Func<CircuitGate, bool> isBusy)
{
    /// <summary>
    /// The longest time for which the sorted order of the peers is reused before they are sorted again.
    /// </summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(100);

    // A sorted order is reused (number of peers / PeersPerUse) times. So a node with fewer peers than this sorts them
    // for every message.
    private const int PeersPerUse = 16;

    // Limits the work for a message that no peer takes.
    private const int MaxCandidates = 16;

    private Queue<CircuitGate> _order = [];
    private TimeSpan _rankedAt;
    private int _usesLeft;

    /// <summary>
    /// Whether the last call of <see cref="Best"/> reused an earlier sorted order of the peers, and so may have missed
    /// peers that have become eligible since.
    /// </summary>
    public bool WasReused { get; private set; }

    /// <summary>Returns whether a peer may be chosen now.</summary>
    public bool IsEligible(CircuitGate gate) => isEligible(gate);

    /// <summary>Returns the healthiest eligible peers, best first. The result is valid until the next call.</summary>
    public IEnumerable<CircuitGate> Best()
    {
        WasReused = _usesLeft-- > 0 && clock.Now - _rankedAt < MaxAge;
        if (!WasReused)
        {
            var all = gates.ToList();
            _order = new(PeerHealth.Rank(all.FindAll(IsEligible), clock.Now).OrderBy(isBusy));
            // Read the clock after ranking. Otherwise a slow ranking would expire before its first use.
            _rankedAt = clock.Now;
            _usesLeft = all.Count / PeersPerUse;
        }
        while (_order.TryPeek(out var first) && !isEligible(first))
            _order.Dequeue();
        return _order.Take(MaxCandidates).Where(isEligible);
    }
}
