using CretoAkka.Authentication;
using CretoAkka.Core.Detours;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// Authenticates the sessions that one peer opens: the active session, those that it has displaced, and the proposed
/// ones. Used only by the actor of the peer's circuit.
/// </summary>
/// <remarks>
/// A signed hello may be a replay, so a hello only proposes a session and does not end the active session. The proposed
/// session becomes active when a frame arrives with a valid MAC for that session, which only the real peer can compute.
/// Until then, this node answers every new hello with the same key-exchange key. If each hello got a new key, a
/// replayed hello could make this node discard the key that it has already sent to the real peer. Many sessions can be
/// proposed at once, because the carrier of a detour sees hellos, and could otherwise displace the real one with them.
/// </remarks>
internal sealed class InboundHandshake(IPeerAuthenticator by, PeerId peer, NodeContext node)
{
    private const int MaxProposals = 64;

    private readonly List<Proposal> _pending = [];
    private readonly List<Proposal> _displaced = [];
    private IKeyExchange? _own;
    private Proposal? _live;

    /// <summary>The keys of the active session.</summary>
    public SessionKeys? Keys => _live?.Keys;

    /// <summary>Identifies the process of the active session.</summary>
    public long? Incarnation => _live?.HandshakeData.Incarnation;

    /// <summary>The nonce of the active session.</summary>
    public ulong? Nonce => _live?.HandshakeData.Nonce;

    /// <summary>Verifies a signed hello, and creates the signed answer.</summary>
    /// <returns>
    /// The answer. Null if the signature is invalid, or if the hello has an unusable version or key, or contradicts an
    /// earlier hello of the same session.
    /// </returns>
    public Welcome? Answer(Hello m, bool hasEnded = false)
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
        if (known is null && (hasEnded || PathPings.Includes(m.Ping)))
            return CommonVersion(m.LowestVersion, m.HighestVersion) is { } version
                ? Sign(handshake, m.Ping, version, ownKey: default)
                : null;
        if ((known ?? Propose(handshake)) is not { } session)
            return null;
        session.Hello = m;
        return Sign(handshake, m.Ping, session.Version, session.OwnKey);
    }

    /// <summary>
    /// Returns whether the hello that opened the active session still verifies with the peer's current key.
    /// </summary>
    public bool IsStillValid() => IsStillValid(_live);

    /// <summary>Returns whether a session with this nonce is active, displaced or proposed.</summary>
    public bool Knows(ulong nonce) => Find(nonce) is not null;

    /// <summary>
    /// Returns whether the MAC of a frame is valid. The first valid frame of a proposed session activates that
    /// session.
    /// </summary>
    public bool HasValidMac(AuthenticatedFrame m)
    {
        if (Find(m.Nonce) is not { } session || !Mac.Verify(session.Keys.Frames, m.Bytes))
            return false;
        if (!ReferenceEquals(session, _live) && _pending.Contains(session))
        {
            Activate(session);
            _displaced.RemoveAll(other => !IsStillValid(other)); // A replaced key keeps no session.
            _pending.Clear();
            _own?.Dispose();
            _own = null;
        }
        return true;
    }

    /// <summary>Makes a displaced session the active one again.</summary>
    public void Resume(ulong nonce) => Activate(Find(nonce)!);

    /// <summary>Discards the keys of a displaced session.</summary>
    public void EndDisplaced(ulong nonce) => _displaced.RemoveAll(session => session.HandshakeData.Nonce == nonce);

    /// <summary>Reads a report about other peers.</summary>
    /// <returns>
    /// The report. Null if the peer did not write the report in a known session, or if the report is not newer than the
    /// last accepted report.
    /// </returns>
    public PrimaryReport? Open(AuthenticatedPrimaryReport m)
    {
        if (Find(m.Nonce) is not { } session
            || !Mac.Verify(session.Keys.Reports, m.Bytes)
            || Mac.PrimaryReport(m) is not
            {
                Primary.Length: <= PeerId.MaxLength,
                Failing.Length: <= PrimaryReport.MaxFailing,
            } report
            || report.Number <= session.LastReport)
            return null;
        session.LastReport = report.Number;
        return report;
    }

    /// <summary>Reads one hop of a detour.</summary>
    /// <returns>The message. Null if the peer did not write it in a known session, or if it is a replay.</returns>
    public Detoured? Open(AuthenticatedDetoured m)
    {
        if (Find(m.Nonce) is not { } session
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

    private Welcome Sign(HandshakeData handshake, long ping, int version, ReadOnlyMemory<byte> ownKey) =>
        new(node.Name, handshake.Nonce, node.Incarnation, ping, version)
        {
            Proof = new(ownKey, by.Sign(handshake.Welcome(ping, node.Incarnation, version, ownKey.Span))),
        };

    private bool IsStillValid(Proposal? session) => session is { Hello: { } hello }
        && by.Verify(peer, session.HandshakeData.Hello(hello.Ping), hello.Proof!.Signature.Span);

    private void Activate(Proposal session)
    {
        _displaced.Remove(session);
        if (_displaced.Count > InboundState.MaxDisplaced) // Nothing else ends a session whose frames were all invalid.
            _displaced.RemoveAt(0);
        if (_live is not null)
            _displaced.Add(_live);
        _live = session;
    }

    private Proposal? Find(ulong nonce) => Nonce == nonce ? _live : FindInactive(nonce);

    // A method of its own, so that the closure is not allocated for each frame.
    private Proposal? FindInactive(ulong nonce) =>
        _displaced.Concat(_pending).FirstOrDefault(session => session.HandshakeData.Nonce == nonce);

    private Proposal? Propose(HandshakeData handshake)
    {
        _own ??= by.BeginExchange();
        var key = _own.PublicKey;
        if (CommonVersion(handshake.LowestVersion, handshake.HighestVersion) is not { } version
            || _own.Agree(handshake.Key.Span) is not { } secret)
            return null;
        if (_pending.Count == MaxProposals)
            _pending.RemoveAt(0);
        _pending.Add(new(handshake, version, key, handshake.Keys(secret, node.Incarnation, version, key.Span)));
        return _pending[^1];
    }

    private sealed record Proposal(
        HandshakeData HandshakeData, int Version, ReadOnlyMemory<byte> OwnKey, SessionKeys Keys)
    {
        /// <summary>The number of the latest report about other peers, or 0 if no report has arrived.</summary>
        public long LastReport { get; set; }

        /// <summary>The number of the latest hop of a detour, or 0 if none has arrived.</summary>
        public long LastDetoured { get; set; }

        /// <summary>The latest hello whose signature was valid.</summary>
        public Hello? Hello { get; set; }
    }
}
