using Akka.Actor;
using Akka.Cluster;

namespace CretoAkka.Clustering;

/// <summary>Removes the peers that leave the cluster, once they have stopped. Used only by the sensor.</summary>
/// <remarks>
/// A node leaves the cluster early in its shutdown, and sends its last messages at the end. So it stays a peer until
/// its connection ends.
/// </remarks>
internal sealed class LeavingNodes(Action<PeerId, UniqueAddress> remove, IWithTimers sensor)
{
    // How long a node that has left stays a peer, if its connection does not end.
    private static readonly TimeSpan MaxStop = TimeSpan.FromMinutes(1);

    // The members that have begun to leave, and whether their connection has ended since.
    private readonly Dictionary<Address, bool> _leaving = [];

    // The peers that have left the cluster, but are still connected.
    private readonly Dictionary<Address, (PeerId Peer, UniqueAddress Process)> _stopping = [];

    public void OnLeaving(Address address) => _leaving.TryAdd(address, false);

    /// <summary>Records that the cluster has removed a node, and returns whether it had begun to leave.</summary>
    public bool OnRemoved(Address address, out bool hasStopped) => _leaving.Remove(address, out hasStopped);

    public void RemoveWhenStopped(PeerId peer, UniqueAddress process)
    {
        _stopping[process.Address] = (peer, process);
        sensor.Timers.StartSingleTimer(process.Address, new StopIsOverdue(process.Address), MaxStop);
    }

    public void OnDisconnected(Address address)
    {
        if (_leaving.ContainsKey(address))
            _leaving[address] = true;
        Remove(address);
    }

    /// <summary>Removes the predecessors of a new process, so that they do not get its messages.</summary>
    public void RemovePredecessors(PeerId? peer, Address address)
    {
        foreach (var old in _stopping.Where(old => old.Key == address || old.Value.Peer == peer).ToList())
            Remove(old.Key);
    }

    public void Remove(Address address)
    {
        sensor.Timers.Cancel(address);
        if (_stopping.Remove(address, out var stopped))
            remove(stopped.Peer, stopped.Process);
    }

    public void RemoveAll() => _stopping.Keys.ToList().ForEach(Remove);

    internal sealed record StopIsOverdue(Address Address) : INoSerializationVerificationNeeded;
}
