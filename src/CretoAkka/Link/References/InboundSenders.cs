using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Logs;
using CretoAkka.Payloads;

namespace CretoAkka.References;

/// <summary>
/// Unwraps the messages received from one peer and creates the reference that appears as their sender. Not thread-safe.
/// </summary>
/// <param name="gate">The gate of the peer that the messages come from.</param>
/// <param name="codec">Serializes the replies.</param>
/// <param name="log">Reports attempts to stop a sender.</param>
/// <param name="isProven">Whether the peer's session is authenticated with keys.</param>
internal sealed class InboundSenders(CircuitGate gate, PayloadCodec codec, MessageLog log, bool isProven)
{
    private readonly IActorRef _target =
        isProven ? PeerRef.SenderOf(gate, codec, log, 0, isAsk: false, isProven) : PeerRef.Of(gate, codec);

    private (string? Address, ulong Hash) _targetPath;

    // The last envelope is cached: an actor often sends many messages of one type.
    private (string? Enveloped, RouteEnvelope Envelope, string Manifest, IActorRef? Sender) _last;

    /// <summary>Takes a message out of its envelope, if it has one.</summary>
    /// <returns>
    /// The message, its sender, and the token of its recipient. The token is 0 if the message is for the target actor.
    /// </returns>
    public (Payload Payload, IActorRef Sender, ulong To) Open(in Payload payload)
    {
        if (payload.Serializer != RouteEnvelope.Number)
            return (payload, _target, 0);
        if (payload.Manifest != _last.Enveloped)
        {
            if (RouteEnvelope.Read(payload.Manifest) is not var (read, manifest))
                return (payload, _target, 0); // Malformed. No serializer has the envelope's ID, so it is refused later.
            _last = (payload.Manifest, read, manifest, null);
        }
        var envelope = _last.Envelope;
        var sender = envelope.From == 0 || envelope.FromPath == TargetHash()
            ? _target
            : _last.Sender ??= PeerRef.SenderOf(gate, codec, log, envelope.From, envelope.IsAsk, isProven);
        return (payload with { Serializer = envelope.Serializer, Manifest = _last.Manifest }, sender, envelope.To);
    }

    private ulong? TargetHash()
    {
        if ((gate.Peer.OwnTransport?.Target ?? gate.Peer.Address) is not { } address)
            return null;
        if (address != _targetPath.Address)
        {
            var hash = ActorPath.TryParse(address, out var path)
                ? RouteEnvelope.HashOf(path)
                : RouteEnvelope.HashOf(address);
            _targetPath = (address, hash);
        }
        return _targetPath.Hash;
    }
}
