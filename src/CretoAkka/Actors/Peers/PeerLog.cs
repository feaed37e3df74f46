using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Gates;

namespace CretoAkka.Peers;

/// <summary>Logs what an operator should know about peers that are added, moved or removed. Not thread-safe.</summary>
internal sealed class PeerLog(ILoggingAdapter log)
{
    private readonly Once _once = new();

    /// <summary>Warns if messages cannot reach a peer's new address, or another peer is on the same node.</summary>
    public void OnAddress(Peer peer, string address, IEnumerable<ICircuitView> siblings)
    {
        if (!peer.HasSession)
            return;
        if (!UserPaths.IsValid(peer.Target!) || address.AsSpan().ContainsAny('*', '?'))
            log.Warning(
                "The address of {Peer}, {Address}, is not one actor below /user, so its messages will not arrive. "
                + "Name one of your actors without wildcards, such as /user/replica, and let it forward them",
                peer.Id, Printable.Line(address));
        if (siblings.FirstOrDefault(other => other.Peer.HasSession) is not { } sibling || !_once.IsFirst())
            return;
        log.Warning(
            "The peers {Other} and {Peer} are on one node. That does not work with signing keys, and messages can "
            + "arrive twice if the node is added more than eight times. Add the node once, and "
            + "reach its other actors with GetActor(peer, path)",
            sibling.Peer.Id, peer.Id);
    }

    public void OnAddressIgnored(PeerId peer) => log.Warning(
        "The new address of {Peer} is ignored, because the application has connected it. Remove the peer first", peer);

    public void OnForgotten(PeerId peer) =>
        log.Info("{Peer} was added on first use, and is forgotten because it is no longer used", peer);

    /// <summary>Warns of the first eviction.</summary>
    public void OnEvicted(PeerId peer)
    {
        if (_once.IsFirst())
            log.Warning(
                "The limit on peers is reached. From now on, a new peer replaces one that was added on first use and "
                + "is gone or idle, such as {Peer} (creto.circuit-breaker.max-peers, creto.quorum.max-unknown-peers)",
                peer);
    }
}
