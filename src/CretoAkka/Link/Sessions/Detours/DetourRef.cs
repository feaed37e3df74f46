using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Sessions.Detours;

/// <summary>
/// Sends session messages to a member through a carrier. It is also the sender of the messages that have come that way,
/// so that their answers return the same way. Thread-safe.
/// </summary>
internal sealed class DetourRef(Carriers carriers, PeerId carrier, PeerId addressee, IActorRefProvider provider)
    : DirectActorRef(provider.RootPath / "detour" / Uri.EscapeDataString(carrier.Value), provider)
{
    public PeerId Carrier => carrier;

    protected override void TellInternal(object message, IActorRef sender) =>
        carriers.Send(carrier, addressee, message);
}
