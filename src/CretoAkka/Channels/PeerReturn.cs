using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Queues;

namespace CretoAkka.Channels;

/// <summary>
/// Records when a peer that is cut off has come back, and decides which messages are spared for that reason. Used only
/// by the actor of the peer's circuit.
/// </summary>
internal struct PeerReturn
{
    // Any message may be a request of a peer that is back, and may come before every other sign of that. The messages
    // that follow it are therefore spared for one or two of these periods, unless the grace period is shorter.
    private static readonly TimeSpan AnswerPeriod = QueueBudget.ShortPause / 2;

    private (TimeSpan Since, TimeSpan Renewed)? _answers;

    // The inbound session may meet the next process before the outbound session misses the previous one.
    private bool _hasNextProcessSpoken;

    // When the peer came back, when its new grace period began, and when it last showed that it is back.
    private TimeSpan _since;
    private TimeSpan? _graceBegan;
    private TimeSpan _lastSign;

    /// <summary>When the byte limit begins to apply to the spared messages. Null if the peer is not back.</summary>
    public readonly TimeSpan? PauseEnds => _graceBegan is null ? null : _lastSign + QueueBudget.ShortPause;

    /// <summary>Returns when the new grace period ends, or null if the peer is not back.</summary>
    public readonly TimeSpan? GraceEnds(FallbackSettings limits) => _graceBegan + limits.GraceFor(isProcessGone: false);

    /// <summary>Records that the peer has spoken.</summary>
    /// <param name="sign">What its message shows.</param>
    /// <param name="isData">Whether the message is a new one of the peer's application.</param>
    /// <param name="limits">The limits of the queues.</param>
    /// <param name="now">The current time.</param>
    public void OnHeard(SignOfLife sign, bool isData, FallbackSettings limits, TimeSpan now)
    {
        if (sign == SignOfLife.NewProcess)
            (_hasNextProcessSpoken, _answers) = (true, null);
        if (isData && limits.GraceFor(isProcessGone: false) >= AnswerPeriod * 2
            && !(now - _answers?.Renewed < AnswerPeriod))
            _answers = (Answers(now)?.Renewed ?? now, now);
        if (sign == SignOfLife.None || (sign == SignOfLife.AfterFailedSession && _graceBegan is not null))
            return;
        if (sign == SignOfLife.ThroughCarrier && now < PauseEnds)
            _graceBegan = now;
        else if (sign == SignOfLife.NewProcess || !(now < GraceEnds(limits)))
            (_since, _graceBegan) = (Answers(now)?.Since ?? now, now);
        _lastSign = now;
    }

    /// <summary>Records that a process of the peer has gone.</summary>
    public void OnProcessGone()
    {
        if (!_hasNextProcessSpoken)
            (_graceBegan, _answers) = (null, null);
        _hasNextProcessSpoken = false;
    }

    /// <summary>Returns the messages that are spared and their limits, or null if the peer is not back.</summary>
    /// <remarks>When a grace period has ended, the next one counts from the peer's latest return within it.</remarks>
    public RecentBounds? Advance(FallbackSettings limits, TimeSpan now)
    {
        if (GraceEnds(limits) <= now && _lastSign > _graceBegan)
            (_since, _graceBegan) = (_lastSign, _lastSign);
        if (now < GraceEnds(limits))
            return new(_since, limits.BoundsOf(PauseEnds <= now, false));
        return Answers(now) is { } answers ? new(answers.Since, limits.BoundsOf(false, false))
            : _graceBegan is null ? null
            : new(_since, limits.BoundsOf(PauseEnds <= now, true));
    }

    private readonly (TimeSpan Since, TimeSpan Renewed)? Answers(TimeSpan now) =>
        now - _answers?.Renewed < AnswerPeriod * 2 ? _answers : null;
}

/// <summary>What a message from a peer that is cut off shows.</summary>
internal enum SignOfLife
{
    None,
    AfterFailedSession,
    ThroughCarrier,

    /// <summary>The peer was silent, or its target was stuck, and now goes on.</summary>
    AfterPause,

    NewProcess,
}
