using System.Collections.Concurrent;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>
/// Assigns wall-clock start times to the outages of peers. An outage keeps its start time however often it is read, so
/// the time identifies the readings and events of one outage. Thread-safe.
/// </summary>
internal sealed class OutageDates(TimeProvider time)
{
    /// <summary>
    /// A circuit with more outages than this within <see cref="FlappingWindow"/> is flapping, as in the alert.
    /// </summary>
    private const int FlappingAbove = 3;

    private static readonly TimeSpan FlappingWindow = TimeSpan.FromMinutes(15);

    // Two readings of one outage's start differ by the delay between reading the circuit and the wall clock.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<PeerId, DatedOutage> _last = new();

    /// <summary>Returns the outage that a peer is in, with its date; null if there is none.</summary>
    public DatedOutage? Date(PeerId peer, in CircuitStats stats)
    {
        if (stats.Outage is not { } outage)
            return null;
        var since = time.GetUtcNow() - outage.Length;
        var dated = new DatedOutage(outage.Number, since, outage.FailedProbes, [since])
        {
            IsSuspected = stats.IsSuspected,
        };
        var kept = _last.AddOrUpdate(peer, dated, (_, last) => Merge(last, dated));
        return IsSame(kept, dated) ? kept with { FailedProbes = outage.FailedProbes } : dated;
    }

    /// <summary>Marks a peer's last outage as over and returns it; null if it was already marked.</summary>
    public DatedOutage? End(PeerId peer)
    {
        if (!_last.TryGetValue(peer, out var last) || last.IsOver)
            return null;
        _last.TryUpdate(peer, last with { IsOver = true }, last);
        return last;
    }

    /// <summary>
    /// Like <see cref="End"/>, but only if the peer was suspected rather than cut off. No event announces the end of a
    /// suspicion.
    /// </summary>
    public DatedOutage? EndSuspicion(PeerId peer) =>
        _last.TryGetValue(peer, out var last) && last.IsSuspected ? End(peer) : null;

    /// <summary>Returns the start of the earliest recent outage if the circuit is flapping; otherwise null.</summary>
    public DateTimeOffset? FlappingSince(PeerId peer) =>
        _last.TryGetValue(peer, out var last)
        && last.Begins.Length > FlappingAbove
        && time.GetUtcNow() - last.Begins[0] <= FlappingWindow
            ? last.Begins[0]
            : null;

    /// <summary>Removes all peers except the given ones.</summary>
    public void Retain(IEnumerable<PeerId> peers)
    {
        foreach (var gone in _last.Keys.Except(peers))
            _last.TryRemove(gone, out _);
    }

    // An event may belong to an older outage than the latest reading does.
    private static DatedOutage Merge(DatedOutage last, DatedOutage next)
    {
        if (IsSame(last, next))
            return last with
            {
                FailedProbes = Math.Max(last.FailedProbes, next.FailedProbes), IsSuspected = next.IsSuspected,
            };
        return next.Since < last.Since
            ? last
            : next with { Begins = [.. last.Begins.TakeLast(FlappingAbove), next.Since] };
    }

    private static bool IsSame(DatedOutage one, DatedOutage other) =>
        one.Number == other.Number && (one.Since - other.Since).Duration() < Tolerance;
}

/// <summary>An outage of a peer, by the wall clock. Immutable.</summary>
/// <param name="Number">The circuit's number for this outage.</param>
/// <param name="Since">When it began.</param>
/// <param name="FailedProbes">How many probes have failed since.</param>
/// <param name="Begins">The start times of the latest outages, ending with this one.</param>
internal sealed record DatedOutage(long Number, DateTimeOffset Since, long FailedProbes, DateTimeOffset[] Begins)
{
    /// <summary>Whether the timeline has recorded the end of the outage.</summary>
    public bool IsOver { get; init; }

    /// <summary>Whether the peer is suspected, and not cut off.</summary>
    public bool IsSuspected { get; init; }
}
