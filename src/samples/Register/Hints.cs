using CretoAkka;

namespace Register;

/// <summary>
/// The versions that replicas have missed, as in Dynamo's hinted handoff. A real store keeps them on disk. Thread-safe.
/// </summary>
internal sealed class Hints
{
    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, Dictionary<string, Versioned>> _missed = [];

    /// <summary>Remembers the latest version of each key for a replica.</summary>
    public void Add(PeerId replica, Versioned[] versions)
    {
        lock (_lock)
        {
            var known = _missed[replica] = _missed.GetValueOrDefault(replica) ?? [];
            foreach (var version in versions)
                known[version.Key] = Versioned.Later(version, known.GetValueOrDefault(version.Key, version));
        }
    }

    /// <summary>Returns the versions that a replica has missed, and forgets them.</summary>
    public Versioned[] Take(PeerId replica)
    {
        lock (_lock)
            return _missed.Remove(replica, out var known) ? [.. known.Values] : [];
    }
}
