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

    private readonly ConcurrentDictionary<PeerId, (long Outage, DateTimeOffset At)[]> _openings = new();

    /// <summary>Counts an opening, unless its outage has been counted, or an operator or evidence caused it.</summary>
    public void Record(CircuitProtocol.CircuitOpened opened)
    {
        if (opened.Stats is not { Mode: CircuitMode.Automatic, Outage.Number: var outage })
            return;
        var earlier = _openings.GetValueOrDefault(opened.Peer, []);
        if (earlier is [] || earlier[^1].Outage != outage)
            _openings[opened.Peer] = [.. earlier.TakeLast(MaxOpenings), (outage, time.GetUtcNow())];
    }

    /// <summary>Forgets the openings of a peer if its circuit has been reset since. No event says so.</summary>
    public void Update(PeerReport peer)
    {
        if (peer.Stats.Cause == TransitionCause.Reset)
            _openings.TryRemove(peer.Peer, out _);
    }

    /// <summary>Returns the earliest of the recent openings if the circuit flaps, and otherwise null.</summary>
    public DateTimeOffset? Since(PeerReport peer)
    {
        Update(peer);
        return _openings.GetValueOrDefault(peer.Peer, []) is { Length: > MaxOpenings } recent
            && time.GetUtcNow() - recent[0].At <= Window
                ? recent[0].At
                : null;
    }

    /// <summary>Forgets all peers except the given ones.</summary>
    public void Retain(IEnumerable<PeerId> peers)
    {
        foreach (var gone in _openings.Keys.Except(peers))
            _openings.TryRemove(gone, out _);
    }
}
