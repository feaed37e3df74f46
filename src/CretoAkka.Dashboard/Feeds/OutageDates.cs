using System.Collections.Concurrent;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Assigns wall-clock start times to the outages of peers. A circuit reports only how long an outage has lasted. This
/// class calculates the start time once and reuses it, so all readings and events of one outage carry the same start
/// time and can be grouped by it. Thread-safe.
/// </summary>
internal sealed class OutageDates(TimeProvider time)
{
    // Two calculations of the same outage's start time differ slightly, because the circuit and the wall clock are not
    // read at the same moment. Start times within this tolerance count as equal.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<PeerId, DatedOutage> _last = new();

    /// <summary>Returns a peer's current outage with its start time, or null if the peer has no outage.</summary>
    public DatedOutage? Date(PeerId peer, in CircuitStats stats)
    {
        if (stats.Outage is not { } outage)
            return null;
        var since = time.GetUtcNow() - outage.Length;
        var dated = new DatedOutage(outage.Number, since, outage.FailedProbes) { IsSuspected = stats.IsSuspected };
        var kept = _last.AddOrUpdate(peer, dated, (_, last) => Merge(last, dated));
        return IsSame(kept, dated) ? kept with { FailedProbes = outage.FailedProbes } : dated;
    }

    /// <summary>
    /// Marks a peer's last outage as over and returns it. Returns null if the peer has had no outage, or the outage was
    /// already marked.
    /// </summary>
    public DatedOutage? End(PeerId peer)
    {
        if (!_last.TryGetValue(peer, out var last) || last.IsOver)
            return null;
        _last.TryUpdate(peer, last with { IsOver = true }, last);
        return last;
    }

    /// <summary>
    /// Marks a peer's last outage as over and returns it, if the peer was only suspected and not cut off. Otherwise, or
    /// if the outage was already marked, returns null. The caller has to poll, because no event announces the end of a
    /// suspicion.
    /// </summary>
    public DatedOutage? EndSuspicion(PeerId peer) =>
        _last.TryGetValue(peer, out var last) && last.IsSuspected ? End(peer) : null;

    /// <summary>Forgets the outages of all peers except the given ones.</summary>
    public void Retain(IEnumerable<PeerId> peers)
    {
        foreach (var gone in _last.Keys.Except(peers))
            _last.TryRemove(gone, out _);
    }

    // Returns the outage to store. If the two outages differ, the one that began later wins. That is not always `next`,
    // because an event of an earlier outage may arrive late.
    private static DatedOutage Merge(DatedOutage last, DatedOutage next)
    {
        if (IsSame(last, next))
            return last with
            {
                FailedProbes = Math.Max(last.FailedProbes, next.FailedProbes), IsSuspected = next.IsSuspected,
            };
        return next.Since < last.Since ? last : next;
    }

    private static bool IsSame(DatedOutage one, DatedOutage other) =>
        one.Number == other.Number && (one.Since - other.Since).Duration() < Tolerance;
}

/// <summary>An outage of a peer, with its wall-clock start time. Immutable.</summary>
/// <param name="Number">The sequence number of this outage among the outages of its circuit.</param>
/// <param name="Since">When the outage began.</param>
/// <param name="FailedProbes">How many probes have failed during the outage.</param>
internal sealed record DatedOutage(long Number, DateTimeOffset Since, long FailedProbes)
{
    /// <summary>Whether the timeline has recorded the end of the outage.</summary>
    public bool IsOver { get; init; }

    /// <summary>Whether the peer is suspected, and not cut off.</summary>
    public bool IsSuspected { get; init; }
}
