using System.Collections.Concurrent;
using CretoAkka.Circuits;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>Finds the circuits that failures have opened again and again. Thread-safe.</summary>
/// <remarks>The alert CircuitFlapping uses the same numbers.</remarks>
internal sealed class Flapping(TimeProvider time)
{
    private const int MaxOpenings = 3;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    private readonly ConcurrentDictionary<PeerId, History> _peers = new();

    /// <summary>Counts an opening, unless its outage has been counted, or an operator or evidence caused it.</summary>
    public void Record(CircuitProtocol.CircuitOpened opened)
    {
        if (opened.Stats is not { Mode: CircuitMode.Automatic, Outage.Number: var outage })
            return;
        var earlier = _peers.GetValueOrDefault(opened.Peer);
        if (earlier?.Outage != outage)
            _peers[opened.Peer] = new(outage, [.. earlier?.Recent ?? []], time.GetUtcNow());
    }

    /// <summary>Records the end of an outage, which then counts for good.</summary>
    public void Record(CircuitProtocol.CircuitClosed closed)
    {
        if (_peers.TryGetValue(closed.Peer, out var history))
            _peers.TryUpdate(closed.Peer, history with { Ended = [.. history.Recent], Lasting = null }, history);
    }

    /// <summary>Stops counting the outages that still last, because this node itself seems to be cut off.</summary>
    public void Excuse()
    {
        foreach (var (peer, history) in _peers)
            _peers.TryUpdate(peer, history with { Lasting = null }, history);
    }

    /// <summary>Forgets the openings of a peer if its circuit has been reset since. No event says so.</summary>
    public void Update(PeerReport peer)
    {
        if (peer.Stats.Cause == TransitionCause.Reset)
            _peers.TryRemove(peer.Peer, out _);
    }

    /// <summary>Returns the earliest of the recent openings if the circuit flaps, and otherwise null.</summary>
    public DateTimeOffset? Since(PeerReport peer)
    {
        Update(peer);
        return _peers.GetValueOrDefault(peer.Peer)?.Recent.ToList() is { Count: > MaxOpenings } recent
            && time.GetUtcNow() - recent[0] <= Window
                ? recent[0]
                : null;
    }

    /// <summary>Forgets all peers except the given ones.</summary>
    public void Retain(IEnumerable<PeerId> peers)
    {
        foreach (var gone in _peers.Keys.Except(peers))
            _peers.TryRemove(gone, out _);
    }

    // The number of a peer's latest outage, and the times at which its circuit opened.
    private sealed record History(long Outage, DateTimeOffset[] Ended, DateTimeOffset? Lasting)
    {
        public IEnumerable<DateTimeOffset> Recent =>
            (Lasting is { } opened ? Ended.Append(opened) : Ended).TakeLast(MaxOpenings + 1);
    }
}
