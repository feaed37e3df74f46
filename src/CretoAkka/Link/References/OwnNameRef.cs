using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
using CretoAkka.Logs;
using CretoAkka.Payloads;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.References;

/// <summary>
/// The reference for the name of this node, which is no peer. It refuses messages until the application adds the node
/// as its own peer.
/// </summary>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class OwnNameRef(
    PeerId self, string? path, IPeerLookup peers, PayloadCodec codec, MessageLog log, IActorRef supervisor)
    : AskAwareRef(PeerPaths.OfActor(PeerPaths.OfSelf(supervisor.Path, self), path), supervisor)
{
    private readonly IActorRef _supervisor = supervisor;

    /// <summary>The name of this node.</summary>
    public PeerId Peer => self;

    /// <inheritdoc/>
    protected override IActorRef Actor => peers.Find(self)?.Peer.Actor ?? ActorRefs.Nobody;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        var isAsked = WasJustAsked() && Route.IsAsk(sender);
        if (path is not null && peers.Find(self) is { Peer.TakesMessages: true } added)
            PeerRef.At(added, codec, log, path).Tell(message, sender);
        else if (message is ICommand)
            _supervisor.Tell(message, sender);
        else if (PeerRef.IsForCircuit(message))
            TellActor(message, sender);
        else if (peers.Find(self) is { Peer.TakesMessages: true } gate)
            PeerRef.Of(gate, codec).Tell(message, sender);
        else
            peers.RefuseAbsent(self, message, PeerRef.RouteOfRefused(sender, isAsked), this);
    }
}
