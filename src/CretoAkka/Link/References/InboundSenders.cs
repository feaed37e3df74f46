using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Logs;
using CretoAkka.Payloads;
using CretoAkka.Peers;

namespace CretoAkka.References;

/// <summary>
/// Unwraps the messages received from one peer and creates the reference that appears as their sender. Not thread-safe.
/// </summary>
/// <param name="view">The circuit of the peer that the messages come from.</param>
/// <param name="codec">Serializes the replies.</param>
/// <param name="log">Reports attempts to stop a sender.</param>
/// <param name="siblingsOf">Returns the other peers on the node of a peer.</param>
/// <param name="isProven">Whether the peer's session is authenticated with keys.</param>
internal sealed class InboundSenders(
    ICircuitView view, PayloadCodec codec, MessageLog log, Func<Peer, IEnumerable<ICircuitView>> siblingsOf,
    bool isProven)
{
    private IActorRef? _target;

    // The last envelope is cached: an actor often sends many messages of one type.
    private (string? Enveloped, RouteEnvelope Envelope, string Manifest, IActorRef? Sender) _last;

    /// <summary>The session of the messages that are opened from now on.</summary>
    public SenderSession? Session
    {
        get;
        set
        {
            if (field != value)
                (field, _target, _last) = (value, null, default);
        }
    }

    private IActorRef Target => _target ??= PeerRef.SenderOf(view, codec, log, default, isProven, Session);

    /// <summary>Takes a message out of its envelope, if it has one.</summary>
    /// <returns>
    /// The message, its sender, and the token of its recipient. The token is 0 if the message is for the target actor.
    /// </returns>
    public (Payload Payload, IActorRef Sender, ulong To) Open(in Payload payload)
    {
        if (payload.Serializer != RouteEnvelope.Number)
            return (payload, Target, 0);
        if (payload.Manifest != _last.Enveloped)
        {
            if (RouteEnvelope.Read(payload.Manifest) is not var (read, manifest))
                return (payload, Target, 0); // Malformed. No serializer has the envelope's ID, so it is refused later.
            _last = (payload.Manifest, read, manifest, null);
        }
        var envelope = _last.Envelope;
        var sender = envelope.From == 0 ? Target
            : (envelope.FromPath == 0 ? null : TargetAt(envelope.FromPath))
                ?? (_last.Sender ??= PeerRef.SenderOf(view, codec, log, envelope, isProven, Session));
        return (payload with { Serializer = envelope.Serializer, Manifest = _last.Manifest }, sender, envelope.To);
    }

    // All messages of a node arrive under one name, even if the application has added several of its actors as peers.
    private IActorRef? TargetAt(ulong pathHash)
    {
        if (TargetHashOf(view.Peer) == pathHash)
            return Target;
        foreach (var sibling in isProven ? [] : siblingsOf(view.Peer))
        {
            if (sibling.Peer.HasSession && TargetHashOf(sibling.Peer) == pathHash)
                return PeerRef.SenderOf(sibling, codec, log, default, isProven: false, Session);
        }
        return null;
    }

    private static ulong? TargetHashOf(Peer peer) => peer.Target is { } path ? RouteEnvelope.HashOf(path) : null;
}
