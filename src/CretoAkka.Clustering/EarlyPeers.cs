using Akka.Actor;
using Akka.Cluster;
using CretoAkka.Gates;
using CretoAkka.Peers;
using CretoAkka.Quorums;

namespace CretoAkka.Clustering;

/// <summary>
/// The peers that have their address from their own hello, because the cluster has not reported them as up yet. Used
/// only by the sensor.
/// </summary>
internal sealed class EarlyPeers(PeerCircuits circuits, AbsentMembers absent, IWithTimers sensor)
{
    // The cluster never reports a node that stops before it is up. Such a peer is removed after this long a silence.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(2);

    // The address that each peer was given. If it has another one now, the application has taken it over.
    private readonly Dictionary<PeerId, string> _addresses = [];

    /// <summary>Gives a peer an address, unless it has one from the cluster or the application.</summary>
    /// <remarks>The peer still counts against <c>max-unknown-peers</c>. A declared member is never moved.</remarks>
    public void Add(Peer peer, string address)
    {
        var mayMove = Contains(peer) && !circuits.Parts.Members.IsDeclaredMember(peer.Id);
        if ((!peer.TakesMessages || mayMove) && circuits.Parts.Addresses.TryMove(peer, address))
            Watch(peer.Id, address);
    }

    /// <summary>Removes a peer whose process has left, unless a new process already speaks from its address.</summary>
    public void RemoveUnlessRestarted(PeerId peer, UniqueAddress left)
    {
        if (circuits.Find(peer)?.Peer is { Address: { } address, Origin: { Cluster: { } latest } origin }
            && origin.Address == left.Address && latest.Uid != left.Uid)
            Watch(peer, address);
        else
            absent.RemoveUnlessDeclared(peer);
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
        else if (gate.Reach != PeerReach.Reached && !WasHeardRecently(gate))
            absent.RemoveUnlessDeclared(peer);
    }

    private void Watch(PeerId peer, string address)
    {
        _addresses[peer] = address;
        sensor.Timers.StartPeriodicTimer(new Due(peer), new Due(peer), MaxSilence / 4);
    }

    private bool Contains(Peer peer) => _addresses.TryGetValue(peer.Id, out var address) && address == peer.Address;

    internal sealed record Due(PeerId Peer) : INoSerializationVerificationNeeded;

    private static bool WasHeardRecently(CircuitGate gate) => gate.Now - gate.Peer.Liveness.HeardAt < MaxSilence;
}
