using Akka.Actor;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Channels;

/// <summary>The actor that runs a <see cref="PeerChannel"/>.</summary>
internal interface IChannelOwner
{
    /// <summary>The context of the actor.</summary>
    IActorContext Context { get; }

    /// <summary>
    /// The circuit state that the actor is in. It can lag behind the gate, which makes each transition first.
    /// </summary>
    CircuitState State { get; }

    /// <summary>Whether messages are on their way through the supervisor, because the peer has no address.</summary>
    bool AwaitsAddress { get; }
}
