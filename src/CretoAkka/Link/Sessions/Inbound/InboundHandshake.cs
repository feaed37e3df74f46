using CretoAkka.Authentication;
using CretoAkka.Core.Detours;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Authenticates the sessions that one peer opens. Use it only under the lock of its <see cref="PeerSessions"/>.
/// </summary>
/// <remarks>
/// A signed hello may be a replay, so a hello only proposes a session and does not end the active session. The proposed
/// session becomes active when a frame arrives with a valid MAC for that session, which only the real peer can compute.
/// Until then, this node answers every new hello with the same key-exchange key. If each hello got a new key, a
/// replayed hello could make this node discard the key that it has already sent to the real peer.
/// </remarks>
internal sealed class InboundHandshake(IPeerAuthenticator by, PeerId peer, NodeContext node, PeerSessions sessions)
{
    private IKeyExchange? _own;
    private long _keysVersion = by.KeysVersion;

    /// <summary>Verifies a signed hello, and creates the signed answer.</summary>
    /// <returns>
    /// The answer. Null if the signature is invalid, or if the hello has an unusable key, or contradicts an earlier
    /// hello of the same session.
    /// </returns>
    public Welcome? Answer(Hello m)
    {
        var handshake = new HandshakeData(
            peer.Value, node.Name, m.Nonce, m.Incarnation, m.LowestVersion, m.HighestVersion, m.Proof!.Key);
        var known = Find(m.Nonce);
        if (known is not null && !known.HandshakeData.IsSame(handshake))
            return null;
        if (!by.Verify(peer, handshake.Hello(m.Ping), m.Proof.Signature.Span))
            return null;
        // Every carrier gets a path's ping, so it proposes nothing. An answer without a key also shows the sender of a
        // session that has ended that it must begin another.
        if (known is null && (sessions.HasEnded(m.Nonce) || PathPings.Includes(m.Ping)))
            return Sign(handshake, m.Ping, ownKey: default);
        if ((known ?? Propose(handshake)) is not { } session)
            return null;
        (session.Hello, session.HighestPing, session.IsRevoked) = (m, Math.Max(session.HighestPing, m.Ping), false);
        return Sign(handshake, m.Ping, session.OwnKey);
    }

    /// <summary>Marks the sessions that the peer's current key does not prove, and unmarks the others.</summary>
    public void Revalidate()
    {
        foreach (var session in sessions.All)
        {
            if (session.Proof is { Hello: { } hello } proof)
                proof.IsRevoked = !by.Verify(peer, proof.HandshakeData.Hello(hello.Ping), hello.Proof!.Signature.Span);
        }
    }

    /// <summary>Calls <see cref="Revalidate"/> if any key has changed. Call it before you use a session.</summary>
    /// <returns>False if the peer's key was removed.</returns>
    public bool FollowKeys()
    {
        var version = by.KeysVersion;
        if (version == _keysVersion)
            return true;
        if (!by.Knows(peer))
            return false;
        _keysVersion = version;
        Revalidate();
        return true;
    }

    /// <summary>Activates a proposed session, whose first frame has a valid MAC.</summary>
    public void Complete(SessionRecord session)
    {
        sessions.Activate(session);
        Forget(static other => other.State == SessionState.Proposed);
    }

    /// <summary>Reads a report about other peers.</summary>
    /// <returns>
    /// The report. Null if the peer did not write the report in a known session, or if the report is not newer than the
    /// last accepted report.
    /// </returns>
    public PrimaryReport? Open(AuthenticatedPrimaryReport m)
    {
        if (sessions.Find(m.Nonce) is not { Proof: { IsRevoked: false } proof } session
            || !Mac.Verify(proof.Keys.Reports, m.Bytes))
            return null;
        return Mac.PrimaryReport(m) is { } report && session.TryAccept(report) ? report : null;
    }

    /// <summary>Reads one hop of a detour.</summary>
    /// <returns>The message. Null if the peer did not write it in a known session, or if it is a replay.</returns>
    public Detoured? Open(AuthenticatedDetoured m)
    {
        if (Find(m.Nonce) is not { IsRevoked: false } session
            || !Mac.Verify(session.Keys.Detours, m.Bytes)
            || Mac.Detoured(m) is not { } detoured
            || detoured.Number <= session.LastDetoured)
            return null;
        session.LastDetoured = detoured.Number;
        return detoured;
    }

    /// <summary>Creates the signed answer that this node does not know a session.</summary>
    public UnknownSession Deny(ulong nonce) => new(node.Name, nonce, node.Incarnation)
    {
        Proof = new(default, by.Sign(HandshakeData.UnknownSession(node.Name, peer.Value, nonce, node.Incarnation))),
    };

    // With the same exchange key, a replayed hello would restore a session's keys without its replay counters.
    private void Forget(Predicate<SessionRecord> which)
    {
        sessions.Forget(which);
        _own?.Dispose();
        _own = null;
    }

    private Welcome Sign(HandshakeData handshake, long ping, ReadOnlyMemory<byte> ownKey)
    {
        var version = AgreedVersion(handshake.HighestVersion);
        return new(node.Name, handshake.Nonce, node.Incarnation, ping, version)
        {
            Proof = new(ownKey, by.Sign(handshake.Welcome(ping, node.Incarnation, version, ownKey.Span))),
        };
    }

    private static bool IsRevoked(SessionRecord session) => session.Proof is { IsRevoked: true };

    private AgreedKeys? Find(ulong nonce) => sessions.Find(nonce)?.Proof;

    private AgreedKeys? Propose(HandshakeData handshake)
    {
        // The new key is in use, so the sessions of the old key must not take up the room.
        if (sessions.Any(IsRevoked))
            Forget(IsRevoked);
        _own ??= by.BeginExchange();
        var key = _own.PublicKey;
        if (_own.Agree(handshake.Key.Span) is not { } secret)
            return null;
        var keys = handshake.Keys(secret, node.Incarnation, AgreedVersion(handshake.HighestVersion), key.Span);
        var agreed = new AgreedKeys(handshake, key, keys);
        sessions.Propose(handshake.Nonce, handshake.Incarnation, agreed);
        return agreed;
    }
}

/// <summary>The result of a signed handshake, and the numbers by which replays are recognized.</summary>
internal sealed record AgreedKeys(HandshakeData HandshakeData, ReadOnlyMemory<byte> OwnKey, SessionKeys Keys)
{
    /// <summary>The number of the latest hop of a detour, or 0 if none has arrived.</summary>
    public long LastDetoured { get; set; }

    /// <summary>The highest number of a hello that was answered.</summary>
    public long HighestPing { get; set; }

    /// <summary>The latest hello whose signature was valid.</summary>
    public Hello? Hello { get; set; }

    /// <summary>
    /// Whether the peer's key has changed since. The session then carries nothing, but is kept for the reason that
    /// <see cref="Outbound.OutboundHandshake.IsSuspended"/> gives.
    /// </summary>
    public bool IsRevoked { get; set; }
}
