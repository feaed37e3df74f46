using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Logs;

/// <summary>Reports why a peer gets no session, or loses it. Thread-safe.</summary>
internal sealed class SessionLog(ILoggingAdapter log, LogThrottle throttle)
{
    /// <summary>Reports that the application is asked to replace a connection.</summary>
    public void SilentConnection(PeerId peer)
    {
        if (throttle.Allows(peer.Value))
            log.Warning(
                "The connection to {Peer} is silent. The application is asked to close it and to connect again "
                + "(IPeerConnection.RequestClose)",
                peer);
    }

    /// <summary>Reports that an unexpected node uses the name of a peer, or the name of this node.</summary>
    /// <param name="peer">The node name that is used twice.</param>
    /// <param name="from">The address of the node that sends under this name.</param>
    /// <param name="known">The configured address of the peer. Null if the name is this node's own name.</param>
    public void DuplicateNodeName(PeerId peer, Address from, Address? known)
    {
        var address = Printable.Shorten(from.HostPort());
        if (!throttle.Allows(peer.Value, "", address))
            return;
        if (known is null)
            log.Warning(
                "The node at {Address} calls itself {Peer}, like this node, and is ignored: change its creto.node",
                address, peer);
        else
            log.Warning(
                "The node at {Address} calls itself {Peer}, which is at {Known} in the settings: two nodes have the "
                + "same creto.node, the address is wrong, or the peer has just moved",
                address, peer, known.HostPort());
    }

    /// <summary>Reports that the node at a peer's address answers under a different name.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="address">The peer's address.</param>
    /// <param name="name">The name that the node gives.</param>
    /// <param name="isAnother">Whether the node is not the peer, and so gets no messages.</param>
    public void OtherName(PeerId peer, Address address, string name, bool isAnother)
    {
        var given = Printable.Shorten(name);
        if (!throttle.Allows(peer.Value, given, isAnother ? nameof(isAnother) : nameof(OtherName)))
            return;
        if (isAnother)
            log.Warning(
                "Messages for {Peer} wait, because the node at its address {Address} is {Name}. Call UpdatePeer with "
                + "the right address, or correct it in the settings",
                peer, address.HostPort(), given);
        else
            log.Warning(
                "The node at {Address} calls itself {Name}, but was added as {Peer}. It gets the messages for that "
                + "peer. Members, keys and relays need equal names: add it under its creto.node",
                address.HostPort(), given, peer);
    }

    /// <summary>Reports that a new session of a peer is refused.</summary>
    public void TooManySessions(PeerId peer, int limit)
    {
        if (throttle.Allows(peer.Value))
            log.Warning(
                "{Peer} gets no further session, because it has {Count}. It should add this node only once, and each "
                + "of its processes needs a creto.node of its own",
                peer, limit);
    }

    /// <summary>Reports a peer that does not speak this node's wire version.</summary>
    public void NoCommonVersion(PeerId peer, bool isOlder)
    {
        if (throttle.Allows(peer.Value))
            log.Warning(
                "{Peer} gets no session, because its version of CretoAkka is too {Age}. {Step}",
                peer,
                isOlder ? "old" : "new",
                isOlder ? "Upgrade that node" : "Upgrade this node");
    }
}
