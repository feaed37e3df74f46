using System.Collections.Concurrent;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Budget;

/// <summary>The peers that the application or the settings have removed, and not added again. Thread-safe.</summary>
internal sealed class RemovedPeers
{
    // Only members matter, but a peer may be declared a member after its removal. So some other names are kept too.
    private const int MaxOthers = 1000;

    private readonly ConcurrentDictionary<string, bool> _names = new(StringComparer.Ordinal);

    public bool Contains(string peer) => _names.ContainsKey(peer);

    public void OnAdded(string peer) => _names.TryRemove(peer, out _);

    public void OnRemoved(string peer, Membership? members)
    {
        if (_names.Count >= MaxOthers + (members?.Weights.Count ?? 0))
        {
            foreach (var other in _names.Keys.Where(name => !(members?.WeightOf(name) > 0)))
                _names.TryRemove(other, out _);
        }
        _names[peer] = true;
    }
}
