using CretoAkka.Authentication;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Outbound;

/// <summary>Opens one session with a peer that must authenticate. Used by the actor of one circuit only.</summary>
internal sealed class OutboundHandshake : IDisposable
{
    private readonly IPeerAuthenticator _by;
    private readonly PeerId _peer;
    private readonly IKeyExchange _own;
    private readonly HandshakeData _handshake;
    private Welcome? _welcome; // The answer from which the keys were derived.
    private long _keysVersion;
    private bool _isSuspended;

    public OutboundHandshake(IPeerAuthenticator by, PeerId peer, NodeContext node, ulong nonce)
    {
        _by = by;
        _peer = peer;
        _keysVersion = by.KeysVersion;
        _own = by.BeginExchange();
        _handshake = new(
            node.Name, peer.Value, nonce, node.Incarnation, MinWireVersion, WireVersion, _own.PublicKey);
    }

    /// <summary>The keys of the session. Null until the peer has answered.</summary>
    public SessionKeys? Keys { get; private set; }

    /// <summary>
    /// Whether the key that proved the session was removed or replaced. The session then carries only pings, but is
    /// kept: if the same key came back, a new session would repeat the messages in flight.
    /// </summary>
    public bool IsSuspended
    {
        get
        {
            var version = _by.KeysVersion;
            if (version != _keysVersion)
                (_keysVersion, _isSuspended) = (version, _welcome is not null && !IsSigned(_welcome));
            return _isSuspended;
        }
    }

    /// <summary>Adds this node's signature to a hello.</summary>
    public Hello Sign(Hello hello) =>
        hello with { Proof = new(_handshake.Key, _by.Sign(_handshake.Hello(hello.Ping))) };

    /// <summary>Returns whether the peer has signed this answer to a hello of this session.</summary>
    public bool IsSigned(Welcome m) => m.Proof is { } proof
        && _by.Verify(
            _peer, _handshake.Welcome(m.Ping, m.Incarnation, m.Version, proof.Key.Span), proof.Signature.Span);

    /// <summary>Returns whether the peer has signed this <see cref="UnknownSession"/> answer.</summary>
    public bool IsSigned(UnknownSession m) => m.Proof is { } proof
        && _by.Verify(
            _peer,
            HandshakeData.UnknownSession(_peer.Value, _handshake.From, m.Nonce, m.Incarnation),
            proof.Signature.Span);

    /// <summary>
    /// Derives the session's keys from a signed answer. Returns false if the public key in the answer is not valid.
    /// </summary>
    public bool Agree(Welcome m)
    {
        var theirs = m.Proof!.Key;
        if (_own.Agree(theirs.Span) is not { } secret)
            return false;
        Keys = _handshake.Keys(secret, m.Incarnation, m.Version, theirs.Span);
        _welcome = m;
        _own.Dispose();
        return true;
    }

    /// <summary>
    /// Returns whether an answer carries the same public key as the answer from which the session's keys were derived.
    /// </summary>
    public bool Fits(Welcome m) => m.Proof!.Key.Span.SequenceEqual((_welcome?.Proof!.Key ?? default).Span);

    /// <summary>Lets a signed answer prove the open session again. A running process may change its key.</summary>
    public void Renew(Welcome m)
    {
        if (Fits(m))
            (_welcome, _isSuspended) = (m, false);
    }

    /// <summary>Returns whether the authentication code of an acknowledgement is valid.</summary>
    public bool HasValidMac(AuthenticatedAcknowledged m) =>
        !IsSuspended && Keys is { } keys && Mac.Verify(keys.Acknowledgements, m.Bytes);

    /// <inheritdoc/>
    public void Dispose() => _own.Dispose();
}
