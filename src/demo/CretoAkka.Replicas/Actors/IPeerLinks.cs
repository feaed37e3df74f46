using Akka.Actor;
using CretoAkka.Quorums;

namespace CretoAkka.Replicas.Actors;

/// <summary>Sends a replica's messages to other nodes. Only calls report whether they were delivered.</summary>
internal interface IPeerLinks
{
    /// <summary>Sends to one other replica.</summary>
    void Send(string replica, ProtocolFrame frame, MessageTraits traits);

    /// <summary>
    /// Calls another replica with a client request. The default, for links without calls, sends the request as a
    /// message and reports success.
    /// </summary>
    /// <returns>
    /// True if the replica acknowledged the request. False if its circuit rejects the call or the call times out.
    /// </returns>
    Task<bool> CallAsync(string replica, ProtocolFrame request)
    {
        Send(replica, request, MessageTraits.Default);
        return Task.FromResult(true);
    }

    /// <summary>Sends to every other replica.</summary>
    void Broadcast(ProtocolFrame frame, MessageTraits traits);

    /// <summary>Reports proof that a replica is faulty.</summary>
    void RecordEvidence(string replica, EvidenceKind kind, object proof);

    /// <summary>Returns the authenticated sender of a message, or null if the sender is not authenticated.</summary>
    /// <param name="sender">The message's sender, as its target sees it.</param>
    string? ProvenSender(IActorRef? sender);

    /// <summary>Marks the queued messages of a lane as obsolete, up to the given instance.</summary>
    void AdvanceWatermark(string lane, long instance);

    /// <summary>
    /// Sets the primary of the view that the replica is in or is changing to. Links that can detect a failure of the
    /// primary publish it as an event.
    /// </summary>
    void SetPrimary(string replica, long view)
    {
    }

    /// <summary>Returns whether a replica answers messages, and is cut off only because calls fail.</summary>
    bool FailsOnlyCalls(string replica) => false;
}
