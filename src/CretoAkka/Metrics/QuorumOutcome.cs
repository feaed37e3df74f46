namespace CretoAkka.Metrics;

/// <summary>How a call of <see cref="PeerCircuits.AskQuorum"/> ended.</summary>
internal enum QuorumOutcome
{
    /// <summary>The replies had the needed weight.</summary>
    Reached = 0,

    /// <summary>Too many members failed, disagreed, or gave a reply that does not count.</summary>
    Impossible,

    /// <summary>The time was up.</summary>
    Timeout,

    /// <summary>The caller cancelled the call.</summary>
    Cancelled,
}
