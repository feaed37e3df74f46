using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Peers;
using CretoAkka.Queues;

namespace CretoAkka.Channels;

/// <summary>Answers which limits apply now to the messages that wait during an outage. Not thread-safe.</summary>
/// <remarks>
/// Their bytes are limited after a short pause, and their number after the grace period. Only a peer with a session
/// gets that time. A peer that is back is healthy before its circuit closes, so the messages that are queued from then
/// on are spared: they get a new pause and a new grace period.
/// </remarks>
internal sealed class GracePeriod(FallbackSettings limits, TimeSpan began, TimeSpan length = default)
{
    // Any message may be a request of a peer that is back, and may come before every other sign of that. The messages
    // that follow it are therefore spared for one or two of these periods, unless the grace period is shorter.
    private static readonly TimeSpan AnswerPeriod = QueueBudget.ShortPause / 2;

    private TimeSpan _length = length;

    // A peer whose target is stuck has not left yet, so its time counts from its last answer.
    private TimeSpan? _stuckAt;

    // The inbound session may meet the next process before the outbound session misses the previous one.
    private bool _hasNextProcessSpoken;
    private (TimeSpan Since, TimeSpan Renewed)? _answers;
    private Return? _return;

    /// <summary>When the outage began.</summary>
    public TimeSpan Began => began;

    /// <summary>When the grace period of the outage ends.</summary>
    public TimeSpan Ends => (_stuckAt ?? began) + _length;

    private TimeSpan PauseEnds => Times.Min(Ends, (_stuckAt ?? began) + QueueBudget.ShortPause);

    private TimeSpan FullLength => limits.Sizes.Grace;

    /// <summary>Returns the limits of the messages that are not spared.</summary>
    public QueueBounds BoundsAt(TimeSpan now) => limits.Sizes.BoundsOf(PauseEnds <= now, Ends <= now);

    /// <summary>Returns the messages that are spared and their limits, or null if the peer is not back.</summary>
    /// <remarks>When a grace period has ended, the next one counts from the peer's latest return within it.</remarks>
    public RecentBounds? SparedAt(TimeSpan now)
    {
        if (!IsBack(now) && _return is { } old && old.LastSign > old.GraceBegan)
            _return = new(old.LastSign, old.LastSign, old.LastSign);
        if (!IsBack(now) && Answers(now) is { } answers)
            return new(answers.Since, limits.Sizes.BoundsOf(isPauseOver: false, isGraceOver: false));
        return _return is { } back ? new(back.Since, limits.Sizes.BoundsOf(back.PauseEnds <= now, !IsBack(now))) : null;
    }

    /// <summary>Returns when a limit changes next, or null if none will.</summary>
    public TimeSpan? NextChange(TimeSpan now)
    {
        TimeSpan? next = null;
        foreach (var end in (Span<TimeSpan?>)[PauseEnds, Ends, _return?.PauseEnds, _return?.GraceBegan + FullLength])
            next = end > now ? Times.Earliest(next, end) : next;
        return next;
    }

    /// <summary>Records the latest failure of a circuit. A later one never takes the grace back.</summary>
    public void OnFailure(Circuit circuit, Peer peer)
    {
        if (HasGrace(circuit, peer))
            _length = FullLength;
    }

    /// <summary>Records that the process for which the messages were queued has gone.</summary>
    public void OnProcessGone()
    {
        if (!_hasNextProcessSpoken)
        {
            _return = null;
            _answers = null;
        }
        _hasNextProcessSpoken = false;
    }

    /// <summary>Records that the peer has spoken.</summary>
    /// <param name="sign">What its message shows.</param>
    /// <param name="isData">Whether the message is a new one of the peer's application.</param>
    /// <param name="now">The current time.</param>
    public void OnHeard(SignOfLife sign, bool isData, TimeSpan now)
    {
        if (sign == SignOfLife.NewProcess)
        {
            _hasNextProcessSpoken = true;
            _answers = null;
        }
        if (isData && FullLength >= AnswerPeriod * 2 && Times.Since(_answers?.Renewed, now) >= AnswerPeriod)
            _answers = (Answers(now)?.Renewed ?? now, now);
        if (sign == SignOfLife.WhileTargetIsStuck && limits.DrainRate == 0)
            _stuckAt = now;
        _return = (sign, _return) switch
        {
            (SignOfLife.None or SignOfLife.WhileTargetIsStuck, _) => _return,
            (SignOfLife.AfterFailedSession, not null) => _return,
            (SignOfLife.WhileCallsFail, _) when limits.DrainRate > 0 || FullLength == TimeSpan.Zero => _return,
            (SignOfLife.ThroughCarrier or SignOfLife.WhileCallsFail, { } back) when now < back.PauseEnds =>
                new(back.Since, now, now),
            (not SignOfLife.NewProcess, { } back) when IsBack(now) => back with { LastSign = now },
            _ => new(Answers(now)?.Since ?? now, now, now),
        };
    }

    // With a drain rate, failed calls count only on a detour, because each probe to a peer that hangs would time out
    // behind the larger backlog.
    private bool HasGrace(Circuit circuit, Peer peer) => circuit.OpenedBy == OutcomeSource.Session
        || (circuit.Mode != CircuitMode.Quarantined && peer.HasSession
            && (limits.DrainRate == 0 || peer.Carrier is not null));

    private bool IsBack(TimeSpan now) => Times.Since(_return?.GraceBegan, now) < FullLength;

    private (TimeSpan Since, TimeSpan Renewed)? Answers(TimeSpan now) =>
        Times.Since(_answers?.Renewed, now) < AnswerPeriod * 2 ? _answers : null;

    // When the peer came back, when its new grace period began, and when it last showed that it is back.
    private readonly record struct Return(TimeSpan Since, TimeSpan GraceBegan, TimeSpan LastSign)
    {
        public TimeSpan PauseEnds => LastSign + QueueBudget.ShortPause;
    }
}

/// <summary>What a message from a peer that is cut off shows.</summary>
internal enum SignOfLife
{
    None,
    AfterFailedSession,
    ThroughCarrier,

    /// <summary>The session has got an answer, and only the application's calls or reports fail.</summary>
    WhileCallsFail,

    /// <summary>The peer answers, and only its target takes no message. The whole queue is spared.</summary>
    WhileTargetIsStuck,

    /// <summary>The peer was silent, or its target was stuck, and now goes on.</summary>
    AfterPause,

    NewProcess,
}
