using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Payloads;

namespace CretoAkka.Gates;

/// <summary>Serves the references that outlive the gate of their peer. Thread-safe.</summary>
internal interface IPeerLookup
{
    /// <summary>Returns the circuit of a peer, or null if the peer is unknown.</summary>
    ICircuitView? Find(PeerId peer);

    /// <summary>Refuses a message for a peer that has no gate, and fails its <c>Ask</c>.</summary>
    void RefuseAbsent(PeerId peer, object payload, Route? route, IActorRef reference);

    /// <summary>
    /// Handles a confirmation for a peer that was removed. Its session may go on if it was added again, and the senders
    /// that wait behind the delivery need to see the progress in any case.
    /// </summary>
    void ConfirmAfterRemoval(PeerId peer, CircuitProtocol.Processed processed);
}
