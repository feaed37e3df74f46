namespace CretoAkka.Metrics;

/// <summary>What happened to a message or a call while the peer's circuit was not closed.</summary>
public enum FallbackKind
{
    /// <summary>The message waits for the peer.</summary>
    Queued = 0,

    /// <summary>The message was sent to the peer, within the limited rate for circuits that are not closed.</summary>
    Trickled,

    /// <summary>The message was given to another peer, which answers it.</summary>
    Forwarded,

    /// <summary>The message was given to another peer, which relays it to this one.</summary>
    Relayed,

    /// <summary>The message was refused.</summary>
    Rejected,

    /// <summary>The fallback of the call ran instead. See <see cref="Calls.CallOptions.Fallback"/>.</summary>
    Answered,
}
