namespace CretoAkka.Gates;

/// <summary>What a cluster sensor tells the circuits about this node's place in its cluster. Thread-safe.</summary>
/// <param name="isExpected">Whether a sensor will start later, so that the node is not ready until then.</param>
internal sealed class ClusterStatus(bool isExpected)
{
    private volatile bool _isOutside = isExpected;
    private volatile bool _addsPeers;

    /// <summary>Whether this node takes its peers or members from a cluster of which it is not a member.</summary>
    public bool IsOutside { get => _isOutside; set => _isOutside = value; }

    /// <summary>Whether a sensor adds the nodes of the cluster as peers.</summary>
    public bool AddsPeers { get => _addsPeers; set => _addsPeers = value; }
}
