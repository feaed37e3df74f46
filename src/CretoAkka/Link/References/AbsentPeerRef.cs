using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
using CretoAkka.Logs;
using CretoAkka.Payloads;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.References;

/// <summary>
/// The reference for a name that is no peer: that of this node, or of a peer that was removed. It refuses messages
/// until the application adds the name as a peer.
/// </summary>
internal sealed class AbsentPeerRef(
    PeerId peer, string? path, IPeerLookup peers, PayloadCodec codec, MessageLog log, IActorRef supervisor)
    : AskAwareRef(PeerPaths.OfActor(PeerPaths.OfSelf(supervisor.Path, peer), path), supervisor)
{
    private readonly IActorRef _supervisor = supervisor;

    /// <summary>The name that the reference stands for.</summary>
    public PeerId Peer => peer;

    /// <inheritdoc/>
    protected override IActorRef Actor => peers.Find(peer)?.Peer.Actor ?? ActorRefs.Nobody;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        var isAsked = WasJustAsked() && Route.IsAsk(sender);
        if (path is not null && peers.Find(peer) is { Peer.TakesMessages: true } added)
            PeerRef.At(added, codec, log, path).Tell(message, sender, isAsked);
        else if (message is ICommand)
            _supervisor.Tell(message, sender);
        else if (PeerRef.IsForCircuit(message))
            TellActor(message, sender);
        else if (peers.Find(peer) is { Peer.TakesMessages: true } gate)
            PeerRef.At(gate, codec, log, path: null).Tell(message, sender, isAsked);
        else
            peers.RefuseAbsent(peer, message, PeerRef.RouteOfRefused(sender, isAsked), this);
    }
}
