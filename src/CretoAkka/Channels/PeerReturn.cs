using CretoAkka.Queues;

namespace CretoAkka.Channels;

/// <summary>Records when a peer that is cut off has come back. Used only by the actor of the peer's circuit.</summary>
internal struct PeerReturn
{
    // The inbound session may meet the next process before the outbound session misses the previous one.
    private bool _hasNextProcessSpoken;

    /// <summary>When the peer came back.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>
    /// When the peer's new grace period began, or null if the peer is not back. Each answer through a carrier begins
    /// the period again.
    /// </summary>
    public TimeSpan? GraceBegan { get; private set; }

    /// <summary>When the peer last came back from a pause or answered through a carrier.</summary>
    public TimeSpan LastSign { get; private set; }

    /// <summary>Records that the peer has spoken.</summary>
    /// <param name="sign">What is special about its message.</param>
    /// <param name="hasSessionFailed">Whether the session has opened the circuit, so that any message is news.</param>
    /// <param name="now">The current time.</param>
    public void OnHeard(SignOfLife sign, bool hasSessionFailed, TimeSpan now)
    {
        _hasNextProcessSpoken |= sign == SignOfLife.NewProcess;
        if (sign == SignOfLife.Ordinary && !(hasSessionFailed && GraceBegan is null))
            return;
        if (sign == SignOfLife.NewProcess || GraceBegan is null)
            (Since, GraceBegan) = (now, now);
        else if (sign == SignOfLife.ThroughCarrier && now - LastSign < QueueBudget.ShortPause)
            GraceBegan = now;
        LastSign = now;
    }

    /// <summary>Once a grace period has ended, lets the next one begin with the peer's latest return.</summary>
    public void Advance(TimeSpan grace, TimeSpan now)
    {
        if (now - GraceBegan >= grace && LastSign > GraceBegan)
            (Since, GraceBegan) = (LastSign, LastSign);
    }

    /// <summary>Records that a process of the peer has gone.</summary>
    public void OnProcessGone() =>
        (GraceBegan, _hasNextProcessSpoken) = (_hasNextProcessSpoken ? GraceBegan : null, false);
}

/// <summary>What is special about a message from a peer that is cut off.</summary>
internal enum SignOfLife
{
    Ordinary,
    ThroughCarrier,
    AfterSilence,
    NewProcess,
}
