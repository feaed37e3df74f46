using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.References;
using CretoAkka.Sessions;
using CretoAkka.Transports;

namespace CretoAkka.Peers;

/// <summary>
/// Finds the reference that stands in for a peer's actor by its path. Group routers, <c>AtLeastOnceDelivery</c> and
/// actors of other nodes know only that path. Thread-safe.
/// </summary>
/// <remarks>
/// Any node can send to a path, and the message would then reach the peer in this node's name. So a node that protects
/// itself from others refuses such messages. On an unprotected node, whoever reaches the port can already do worse.
/// </remarks>
internal sealed class PathEntryPoint(PeerTable peers, NodeContext node, bool isProtected)
{
    /// <summary>Opens the entry point under the name of a supervisor, until the actor system terminates.</summary>
    public static void Open(
        ExtendedActorSystem system, PeerTable peers, NodeContext node, string name, bool isProtected) =>
        PathResolver.Open(system, name, new PathEntryPoint(peers, node, isProtected).Find);

    private IActorRef? Find(string[] elements)
    {
        if (PeerPaths.Parse(elements) is not var (peer, token, isAsk, path) || peers.Find(peer) is not { } gate
            || (path is not null && !UserPaths.IsValid(path)))
            return null;
        var found = token == 0
            ? PeerRef.At(gate, node.Codec, node.MessageLog, path)
            : PeerRef.SenderOf(gate, node.Codec, node.MessageLog, new(0, token, 0, 0, isAsk), isProven: false);
        // Without the UID, the refusing reference does not equal GetActor(peer), and so cannot pose as its sender.
        return isProtected
            ? new RefusingRef(gate.Peer, found.Path.WithUid(0), message => Refuse(peer, message, found))
            : found;
    }

    private void Refuse(PeerId peer, object message, IActorRef recipient) =>
        node.MessageLog.Refuse(peer, message, InboundRules.SentByPath, recipient);
}
