using System.Runtime.CompilerServices;
using CretoAkka.Gates;

namespace CretoAkka.Logs;

/// <summary>
/// Lets the first entry of a kind about a peer pass at once, and later ones at most once a minute. Thread-safe.
/// </summary>
/// <remarks>
/// The keys are unbounded: a reason may contain a byte count, and a peer chooses the type names of its messages. So
/// peers beyond the first <see cref="MaxPeers"/> count as one, and so do the kinds of a peer beyond the first
/// <see cref="MaxKinds"/> of the last minute.
/// </remarks>
internal sealed class LogThrottle(NodeClock clock)
{
    private const int MaxPeers = 1000;
    private const int MaxKinds = 32;

    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, Dictionary<(string, string), (TimeSpan Next, long Suppressed)>> _peers = [];

    /// <summary>Returns whether to log an entry. By default, each method that asks is a kind of its own.</summary>
    public bool Allows(string peer, string what = "", [CallerMemberName] string why = "") =>
        Allows(peer, what, why, out _);

    /// <summary>Returns whether to log an entry, and how many like it were suppressed since the last.</summary>
    public bool Allows(string peer, string what, string why, out long suppressed)
    {
        lock (_peers)
        {
            peer = _peers.Count < MaxPeers || _peers.ContainsKey(peer) ? peer : "";
            var (kinds, now) = (_peers.GetValueOrDefault(peer) ?? (_peers[peer] = []), clock.Now);
            if (kinds.Count >= MaxKinds && !kinds.ContainsKey((what, why)))
            {
                foreach (var (expired, _) in kinds.Where(kind => kind.Value.Next <= now))
                    kinds.Remove(expired);
            }
            var key = kinds.Count < MaxKinds || kinds.ContainsKey((what, why)) ? (what, why) : default;
            (var next, suppressed) = kinds.GetValueOrDefault(key);
            kinds[key] = now < next ? (next, suppressed + 1) : (now + Pause, 0);
            return now >= next;
        }
    }

    /// <summary>Forgets a peer that was removed.</summary>
    public void Forget(string peer)
    {
        lock (_peers)
            _peers.Remove(peer);
    }
}
