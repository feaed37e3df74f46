using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Authentication;

/// <summary>
/// Holds the authenticator of a node, and counts, logs and reports authentication failures. Without an authenticator,
/// every peer is accepted. Thread-safe.
/// </summary>
/// <param name="by">The authenticator, or null if peers are not authenticated.</param>
/// <param name="log">Receives one warning for each peer and kind of failure.</param>
/// <param name="recordEvidence">
/// Called when a peer has provably contradicted itself, with the peer and a description of the contradiction.
/// </param>
internal sealed class NodeAuthentication(
    IPeerAuthenticator? by, ILoggingAdapter log, Action<PeerId, string> recordEvidence)
{
    private readonly Once _once = new();
    private long _dropped;

    /// <summary>The authenticator, or null if peers are not authenticated.</summary>
    public IPeerAuthenticator? Authenticator => by;

    /// <summary>Whether the peer's key is known. True for every peer if there is no authenticator.</summary>
    public bool Knows(PeerId peer) => by?.Knows(peer) ?? true;

    /// <summary>The number of messages dropped because authentication failed, over all peers.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Warns if this node's own public key is known, and does not fit its private key.</summary>
    public void CheckOwnKey(PeerId self)
    {
        var text = "creto self-test"u8;
        try
        {
            if (by is not null && by.Knows(self) && !by.Verify(self, text, by.Sign(text)))
                log.Warning(
                    "The private key of this node does not fit the public key of {Self}, so its peers will drop its "
                    + "messages. Correct the key, and restart this node",
                    self);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // A hardware module may not be ready yet.
        {
            log.Info(e, "The key of this node cannot be checked at its start");
        }
    }

    /// <summary>Counts a dropped message. Logs a warning only once for each peer and kind of failure.</summary>
    public void Drop(PeerId peer, AuthenticationFailure failure)
    {
        if (!Knows(peer))
            failure = AuthenticationFailure.NoKey;
        Interlocked.Increment(ref _dropped);
        if (_once.IsFirst((peer, failure)))
            log.Warning("Messages in the name of {Peer} are dropped: {Reason}", peer, Sentence(failure));
    }

    /// <summary>Reports that a peer provably contradicted itself.</summary>
    public void RecordEvidence(PeerId peer, string contradiction) => recordEvidence(peer, contradiction);

    private static string Sentence(AuthenticationFailure failure) => failure switch
    {
        AuthenticationFailure.NoProof =>
            "they are not authenticated, but this node has keys. Give keys to all nodes, or to none",
        AuthenticationFailure.NoAuthenticator =>
            "they are authenticated, but this node has no keys. Give keys to all nodes, or to none",
        AuthenticationFailure.NoKey => "this node does not have its public key. Add the key with SetPublicKey",
        _ => "their signature or code is wrong. Another node sent them, or they belong to a session that has ended. If "
            + "that peer is never heard, check that its private key fits the public key that this node has for it",
    };
}

/// <summary>The reason why a message between nodes failed authentication.</summary>
internal enum AuthenticationFailure
{
    /// <summary>This node has an authenticator, and the message carries no proof.</summary>
    NoProof,

    /// <summary>This node has no authenticator, and the message needs one.</summary>
    NoAuthenticator,

    /// <summary>The peer's key is not known.</summary>
    NoKey,

    /// <summary>The signature or the authentication code was not made by the peer.</summary>
    Forged,
}
