using Akka.Actor;

namespace CretoAkka.Clustering;

/// <summary>
/// Keeps the peers that are not in the cluster for as long as the application declares them as members, so that their
/// messages wait for their next process. Used only by the sensor.
/// </summary>
internal sealed class AbsentMembers(PeerCircuits circuits, IWithTimers sensor)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Removes a peer that is not in the cluster, now or as soon as it is no longer a member.</summary>
    public void RemoveUnlessDeclared(PeerId peer)
    {
        if (circuits.Parts.Members.IsDeclaredMember(peer))
            sensor.Timers.StartSingleTimer(new Due(peer), new Due(peer), CheckInterval);
        else
            circuits.RemovePeer(peer);
    }

    /// <summary>Cancels the removal of a peer, because the cluster has reported its next process.</summary>
    public void Forget(PeerId peer) => sensor.Timers.Cancel(new Due(peer));

    internal sealed record Due(PeerId Peer) : INoSerializationVerificationNeeded;
}
