namespace CretoAkka.Metrics;

/// <summary>A session message from a peer that this node did not expect.</summary>
public enum SessionAnomaly
{
    /// <summary>
    /// The message has the nonce of an earlier session, or an invented nonce. The message was ignored.
    /// </summary>
    WrongNonce = 0,

    /// <summary>This node does not know the kind or the version of the message. The message was ignored.</summary>
    UnknownMessage,

    /// <summary>The frame has more messages than the limit allows. It was ignored.</summary>
    OversizedFrame,

    /// <summary>
    /// The peer acknowledged a message that was never sent, or contradicted itself. This counts as a failure of the
    /// peer.
    /// </summary>
    Contradiction,

    /// <summary>
    /// No serializer of this node can read the message, for example because its type is unknown here. The peer was
    /// informed.
    /// </summary>
    UnreadablePayload,

    /// <summary>The message failed authentication, so the peer may not be its sender. It was dropped.</summary>
    Unauthenticated,
}
