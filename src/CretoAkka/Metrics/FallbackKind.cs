namespace CretoAkka.Metrics;

/// <summary>What happened to a message or a call while the peer's circuit was not closed.</summary>
internal enum FallbackKind
{
    /// <summary>The message was queued for the peer.</summary>
    Queued = 0,

    /// <summary>
    /// The message was sent to the peer anyway, within the rate limit for circuits that are not closed.
    /// </summary>
    Trickled,

    /// <summary>The message was redirected to another peer, which handles it instead.</summary>
    Forwarded,

    /// <summary>The message was sent to another peer, which relays it to the original peer.</summary>
    Relayed,

    /// <summary>The message was refused.</summary>
    Rejected,

    /// <summary>The fallback of the call ran instead. See <see cref="Calls.CallOptions.Fallback"/>.</summary>
    Answered,
}
