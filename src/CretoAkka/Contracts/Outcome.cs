namespace CretoAkka.Calls;

/// <summary>How the result of a call counts for the peer's circuit.</summary>
public enum Outcome
{
    /// <summary>The peer did what it was asked to do.</summary>
    Success = 0,

    /// <summary>The peer did not do what it was asked to do.</summary>
    Failure = 1,

    /// <summary>The call says nothing about the peer: the caller cancelled, or the answer is to be ignored.</summary>
    Neutral = 2,
}

/// <summary>Whether a reported outcome counted.</summary>
public enum CompletionReply
{
    /// <summary>The outcome was recorded.</summary>
    Recorded = 0,

    /// <summary>
    /// The outcome changed nothing: the permit was completed before, its deadline has passed, or the circuit has
    /// changed since the work began.
    /// </summary>
    Stale = 1,

    /// <summary>
    /// The permit is <c>default</c>, or was issued by another instance of <see cref="PeerCircuits"/>.
    /// </summary>
    UnknownPermit = 2,
}
