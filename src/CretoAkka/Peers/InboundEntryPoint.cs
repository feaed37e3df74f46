using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Gates;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>
/// Receives the session messages of other nodes and passes each to the circuit of its sender, on the thread that
/// delivers it. This saves the mailbox of the supervisor, which all peers would share. Thread-safe.
/// </summary>
/// <remarks>Messages from unknown peers go to the supervisor. Messages of other types become dead letters.</remarks>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders these.")]
internal sealed class InboundEntryPoint : DirectActorRef
{
    private readonly Func<PeerId, CircuitGate?> _find;
    private readonly IActorRef _supervisor;

    private InboundEntryPoint(
        ExtendedActorSystem system, string name, Func<PeerId, CircuitGate?> find, IActorRef supervisor)
        : base(system.Provider.RootPath / "temp" / name, system.Provider) =>
        (_find, _supervisor) = (find, supervisor);

    /// <summary>Opens the entry point. It stays open until the actor system terminates.</summary>
    public static void Open(
        ExtendedActorSystem system, string name, Func<PeerId, CircuitGate?> find, IActorRef supervisor)
    {
        var entryPoint = new InboundEntryPoint(system, name, find, supervisor);
        system.Provider.RegisterTempActor(entryPoint, entryPoint.Path);
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not SessionProtocol.IInbound { From: { Length: > 0 and <= PeerId.MaxLength } name })
            Provider.DeadLetters.Tell(message, sender);
        else
            (_find(name)?.Peer.Actor ?? _supervisor).Tell(message, sender);
    }
}
