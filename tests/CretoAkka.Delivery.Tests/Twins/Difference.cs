namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>
/// The ways in which a peer's reference may differ from a remote reference. Each is a row of the table "Differences
/// from Akka.Remote" in docs/messages.md, and the twin test allows no others.
/// </summary>
internal static class Difference
{
    /// <summary>An open circuit refuses the Ask. The program asks again, unless the peer is dead.</summary>
    public const string DirectAsk = "A direct `Ask`";

    /// <summary>No program restarts a node.</summary>
    public const string Restart = "A peer that restarts";

    /// <summary>No program watches or stops an actor of another node.</summary>
    public const string Watch = "`Watch` and `GracefulStop`";

    /// <summary>Over circuits, <see cref="PeerCircuits.PeerOf"/> names the sender's node.</summary>
    public const string SenderPath = "`Sender.Path`";

    /// <summary>
    /// The reply returns through the forwarding node. So it is not ordered with its author's direct messages, and the
    /// senders of request and reply belong to the forwarding node.
    /// </summary>
    public const string ForwardedReply = "A reply to a forwarded request";

    /// <summary>A reply may overtake earlier messages, but only in a round in which the link was blocked.</summary>
    public const string BlockedReply = "A reply behind blocked messages";

    /// <summary>A reply may overtake a message to another actor, if each actor is a peer.</summary>
    public const string SeveralPeers = "Several peers on one node";

    /// <summary>A program sends all of its messages over circuits, or none.</summary>
    public const string LaterPlainTell = "A later plain `Tell` to the same node";

    /// <summary>Programs send only <see cref="Note"/>, with the shapes of <see cref="IEnclosure"/>.</summary>
    public const string MessageTypes = "Message types";

    /// <summary>No program compares which routee a key leads to.</summary>
    public const string Hashing = "Consistent-hashing routers";

    /// <summary>No program has keys.</summary>
    public const string ThirdNode = "With signing keys, a reply from a third node";

    /// <summary>No program forms a cluster.</summary>
    public const string ClusterWatch = "In a cluster, a remote `Watch` that begins during a cut";

    /// <summary>All nodes can connect to each other.</summary>
    public const string Nat = "A client behind NAT";

    public static IReadOnlyList<string> All { get; } =
    [
        DirectAsk, Restart, Watch, SenderPath, ForwardedReply, BlockedReply, SeveralPeers, LaterPlainTell,
        MessageTypes, Hashing, ThirdNode, ClusterWatch, Nat,
    ];
}
