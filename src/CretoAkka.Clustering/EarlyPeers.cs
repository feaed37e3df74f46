using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Quorums;

namespace CretoAkka.Clustering;

/// <summary>
/// The peers that have their address from their own hello, because the cluster has not reported them as up yet. Used
/// only by the sensor.
/// </summary>
internal sealed class EarlyPeers(PeerCircuits circuits, IWithTimers sensor)
{
    // The cluster never reports a node that stops before it is up. Such a peer is removed after this long a silence.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(2);

    // The address that each peer was given. If it has another one now, the application has taken it over.
    private readonly Dictionary<PeerId, string> _addresses = [];

    /// <summary>Gives a peer an address, unless it has one from the cluster or the application.</summary>
    /// <remarks>The peer still counts against <c>max-unknown-peers</c>.</remarks>
    public void Add(Peer peer, string address)
    {
        if ((peer.TakesMessages && !Contains(peer)) || !circuits.TrySetAddress(peer, address))
            return;
        _addresses[peer.Id] = address;
        sensor.Timers.StartPeriodicTimer(new Due(peer.Id), new Due(peer.Id), MaxSilence / 4);
    }

    /// <summary>Stops watching a peer, because the cluster has reported it.</summary>
    public void Forget(PeerId peer)
    {
        _addresses.Remove(peer);
        sensor.Timers.Cancel(new Due(peer));
    }

    public void RemoveIfGone(PeerId peer)
    {
        if (circuits.Find(peer) is not { } gate || !Contains(gate.Peer))
            Forget(peer);
        else if (gate.Reach != PeerReach.Reached && !(gate.Now - gate.Peer.Liveness.HeardAt < MaxSilence))
            circuits.RemovePeer(peer);
    }

    private bool Contains(Peer peer) => _addresses.TryGetValue(peer.Id, out var address) && address == peer.Address;

    internal sealed record Due(PeerId Peer) : INoSerializationVerificationNeeded;
}
