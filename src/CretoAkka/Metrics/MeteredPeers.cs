using CretoAkka.Configuration;

namespace CretoAkka.Metrics;

/// <summary>Decides which peers get series of their own, and reads the values for exporters. Thread-safe.</summary>
/// <remarks>
/// To limit cardinality, only the first <c>max-peers</c> peers get series of their own, and only the first
/// <c>detailed-peers</c> of those get the detail metrics too. All other values are merged under the label
/// <see cref="Others"/>. A merged counter keeps the counts of removed peers, and a merged series stays after its last
/// peer has left, so that it never decreases.
/// </remarks>
/// <param name="settings">The limits.</param>
/// <param name="catalogue">The metrics to read.</param>
internal sealed class MeteredPeers(MetricsSettings settings, CircuitMetric<PeerFacts>[] catalogue)
{
    /// <summary>The label of all peers that have none of their own.</summary>
    public const string Others = "other";

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, MeteredPeer> _peers = [];
    private readonly double[] _departed = new double[catalogue.Length];
    private MeteredPeer? _otherBasics;
    private MeteredPeer? _otherDetails;
    private int _basic;
    private int _detailed;

    /// <summary>Adds a peer. An earlier peer of that name is removed.</summary>
    public MeteredPeer Add(PeerId peer, Func<PeerFacts> facts)
    {
        lock (_lock)
        {
            Remove(peer);
            var hasBasics = _basic < settings.MaxPeers && peer.Value != Others;
            var added = _peers[peer] =
                new(peer.Value, hasBasics, hasBasics && _detailed < settings.DetailedPeers, facts);
            Count(added, 1);
            if (!added.HasBasics)
                _otherBasics ??= new(Others, hasBasics: true, hasDetails: false);
            if (!added.HasDetails)
                _otherDetails ??= new(Others, hasBasics: false, hasDetails: true);
            return added;
        }
    }

    /// <summary>Removes a peer, if it is there.</summary>
    public void Remove(PeerId peer)
    {
        lock (_lock)
        {
            if (!_peers.Remove(peer, out var left))
                return;
            left.IsRemoved = true;
            Count(left, -1);
            var last = left.Facts!();
            foreach (var (i, metric) in catalogue.Index())
            {
                if (metric.Kind == MetricKind.Counter && !left.Has(metric))
                    _departed[i] += metric.Read(last) ?? 0;
            }
        }
    }

    /// <summary>Returns the peers, followed by the stand-ins for <see cref="Others"/>.</summary>
    public MeteredPeer[] All()
    {
        lock (_lock)
            return [.. _peers.Values, .. new[] { _otherBasics, _otherDetails }.OfType<MeteredPeer>()];
    }

    /// <summary>
    /// Reads some metrics of <see cref="All"/> peers. The values have the indexes of the catalogue, and are valid until
    /// the next peer is read.
    /// </summary>
    /// <param name="lines">The indexes of the metrics.</param>
    public IEnumerable<(MeteredPeer Peer, double[] Values)> Read(int[] lines)
    {
        MeteredPeer[] peers;
        double[] departed;
        lock (_lock)
            (peers, departed) = (All(), [.. _departed]);
        var (values, merged) = (new double[catalogue.Length], new double?[catalogue.Length]);
        foreach (var peer in peers)
        {
            var facts = peer.Facts?.Invoke();
            foreach (var line in lines)
            {
                var metric = catalogue[line];
                var value = values[line] =
                    facts is null ? (merged[line] ?? 0) + departed[line] : metric.Read(facts) ?? 0;
                if (facts is not null && !peer.Has(metric))
                    merged[line] = merged[line] is { } others ? metric.Merge(others, value) : value;
            }
            yield return (peer, values);
        }
    }

    private void Count(MeteredPeer peer, int change)
    {
        _basic += peer.HasBasics ? change : 0;
        _detailed += peer.HasDetails ? change : 0;
    }
}

/// <summary>A label with series of its own: that of a peer, or <see cref="MeteredPeers.Others"/>.</summary>
internal sealed class MeteredPeer(string name, bool hasBasics, bool hasDetails, Func<PeerFacts>? facts = null)
{
    public string Name => name;

    public bool HasBasics => hasBasics;

    /// <summary>Whether the label has the detail metrics, which include the latencies.</summary>
    public bool HasDetails => hasDetails;

    /// <summary>Reads the peer. Null for the merged series.</summary>
    public Func<PeerFacts>? Facts => facts;

    public bool IsRemoved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns whether the label has its own series of a metric.</summary>
    public bool Has(CircuitMetric<PeerFacts> metric) => metric.IsDetail ? hasDetails : hasBasics;
}
