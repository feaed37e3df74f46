using Akka.Actor;
using CretoAkka.Channels;
using CretoAkka.Core.Circuits;
using CretoAkka.Sessions;

namespace CretoAkka.Circuits;

/// <summary>The services and actors that all circuits of one node share.</summary>
/// <param name="Node">The services that the channels of the circuits share.</param>
/// <param name="Supervisor">The parent of the circuits' actors.</param>
/// <param name="Latency">The actor that computes timeouts.</param>
/// <param name="Router">The actor that finds another peer for a message.</param>
/// <param name="Sensor">The actor that receives the events of Akka.Remote about the peers' nodes.</param>
/// <param name="Primary">The actor that watches the protocol's primary.</param>
internal sealed record CircuitContext(
    NodeContext Node,
    IActorRef Supervisor,
    IActorRef Latency,
    IActorRef Router,
    IActorRef Sensor,
    IActorRef Primary);

/// <summary>The data that a stopped <see cref="CircuitActor"/> leaves to the actor that replaces it.</summary>
internal sealed class Handover
{
    /// <summary>The peer's queue and sessions. Null before the first message.</summary>
    public PeerChannel? Channel { get; set; }

    /// <summary>The state in which the previous actor stopped. Closed if there was no previous actor.</summary>
    public CircuitState LastState { get; set; }
}
