namespace CretoAkka.References;

/// <summary>Follows which process of a peer is the present one. Used only by the circuit's actor.</summary>
/// <remarks>A new process often sends its first requests before it has answered this node.</remarks>
internal sealed class PeerProcess
{
    private long _sending;
    private long _latest;
    private TimeSpan _answersSince;

    /// <summary>The process with which this node opened its latest session. 0 if there was none.</summary>
    public long Answering { get; private set; }

    /// <summary>Records the process that sends the frames, and returns whether that is another one.</summary>
    public bool OnSending(long process)
    {
        if (process == _sending)
            return false;
        _latest = _sending = process;
        return true;
    }

    /// <summary>Records the process of the open session, and returns whether that is another one.</summary>
    public bool OnAnswering(long process, TimeSpan now)
    {
        if (process == Answering)
            return false;
        (_latest, Answering, _answersSince) = (process, process, now);
        return true;
    }

    /// <summary>Records which process a message is queued for.</summary>
    public void OnQueued(RoutedMessage message) => message.LatestProcess = _latest;

    /// <summary>Returns whether a message was told to a <c>Sender</c>, and is not for the answering process.</summary>
    /// <remarks>An application may keep an old <c>Sender</c>, and use it when the new process has spoken.</remarks>
    public bool HasOutlived(RoutedMessage message) =>
        message.Route.Process is not 0 and var asker && asker != Answering && message.LatestProcess != Answering;

    /// <summary>Returns whether another process has begun to answer since a session began.</summary>
    public bool HasReplaced(SenderSession session) =>
        Answering != 0 && Answering != session.Process && _answersSince >= session.Began;
}

/// <summary>The inbound session from which a <c>Sender</c> comes.</summary>
/// <param name="process">The process of the peer.</param>
/// <param name="began">When its first frame arrived.</param>
internal sealed class SenderSession(long process, TimeSpan began)
{
    private volatile bool _hasEnded;

    public long Process => process;

    public TimeSpan Began => began;

    /// <summary>Whether the peer has said that no sender of this session can be reached any more.</summary>
    public bool HasEnded { get => _hasEnded; set => _hasEnded = value; }
}
