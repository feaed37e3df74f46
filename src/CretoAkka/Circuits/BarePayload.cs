using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Payloads;

namespace CretoAkka.Circuits;

/// <summary>
/// The sender of a message that the actor of a circuit gets as it is, and not inside a
/// <see cref="CircuitProtocol.Send"/>. So most messages to actors of this node need no object of their own.
/// </summary>
[SuppressMessage("Design", "MA0097", Justification = "Akka orders references by their paths; nobody orders this one.")]
internal sealed class BarePayload : DirectActorRef
{
    /// <summary>The sender of all such messages.</summary>
    public static readonly BarePayload Sender = new();

    private BarePayload()
        : base(new RootActorPath(Address.AllSystems) / "creto-payload", provider: null)
    {
    }

    /// <summary>Sends a message to the actor of a circuit, unless the actor would take it for a command.</summary>
    /// <returns>Whether it was sent.</returns>
    public static bool TryTell(IActorRef circuit, object? payload)
    {
        if (payload is null || PayloadCodec.IsForActorsThemselves(payload))
            return false;
        circuit.Tell(payload, Sender);
        return true;
    }

    /// <summary>Whether an actor of a circuit got a message in this way.</summary>
    public static bool Is(object message, IActorRef sender) =>
        ReferenceEquals(sender, Sender) && message is not IPossiblyHarmful;
}
