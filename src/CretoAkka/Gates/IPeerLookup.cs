using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Gates;

/// <summary>Serves the references that outlive the gate of their peer. Thread-safe.</summary>
internal interface IPeerLookup
{
    /// <summary>Returns the gate of a peer, or null if the peer is unknown.</summary>
    CircuitGate? Find(PeerId peer);

    /// <summary>Refuses a message for a peer that has no gate, and fails its <c>Ask</c>.</summary>
    void RefuseAbsent(PeerId peer, object payload, Route? route, IActorRef reference);

    /// <summary>Records a confirmation for a removed peer. The senders that wait behind it need to see it.</summary>
    void ConfirmAbsent(long delivery);
}
