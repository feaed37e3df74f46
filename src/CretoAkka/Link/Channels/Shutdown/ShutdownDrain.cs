using Akka.Actor;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Outbound;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// One channel's part in a <see cref="ShutdownFlush"/>. A stopping node waits only for a peer whose circuit is closed
/// or that has spoken since it was cut off, and only as long as the peer keeps acknowledging messages. A peer that is
/// cut off but still connected gets one ping first. Each stage waits only for the messages that came before it, because
/// a busy link never becomes empty. Used only by the circuit's actor.
/// </summary>
internal sealed class ShutdownDrain(ICircuitView view, SendQueue queue, TimeSpan keepAlive)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private static readonly (long, long, bool) NoProgress = (-1, 0, false);

    private IActorRef? _asker;
    private ICancelable? _timer;
    private long? _backlogEnd; // The number of messages that came before the shutdown.
    private long? _stageEnd; // The number of messages that came before the present stage.
    private TimeSpan _deadline;
    private TimeSpan _progressAt;
    private (long Delivered, long Bytes, bool IsEstablished) _progress = NoProgress;
    private TimeSpan? _gaveUpAt;
    private bool _isLast;
    private bool _hasPinged;
    private bool _awaitsPing;

    /// <summary>Whether the shutdown is waiting for this channel.</summary>
    public bool IsRunning => _asker is not null;

    private bool HasBacklog => queue.Messages.HasPendingAmongFirst(_backlogEnd ?? 0);

    /// <summary>
    /// Starts waking the circuit's actor periodically to check progress, until <see cref="Complete"/> is called.
    /// </summary>
    public void Begin(ShutdownFlush.Begin request, IActorRef asker, IActorContext context)
    {
        (_asker, _stageEnd, _deadline) = (asker, null, view.Now + request.Timeout);
        if (request.IsLast && !_isLast)
            _progress = NoProgress; // The actors may have needed long to stop.
        (_isLast, _awaitsPing) = (request.IsLast, request.AwaitsPings);
        _timer?.Cancel();
        _timer = context.System.Scheduler.ScheduleTellRepeatedlyCancelable(
            CheckInterval, CheckInterval, context.Self, new CheckDue(), context.Self);
    }

    /// <summary>Lets the shutdown continue, unless the pending messages are still worth waiting for.</summary>
    public void Check(OutboundSession? session)
    {
        if (!IsStageOver(view.Now))
        {
            if (!ShouldWait(session, view.Now))
                queue.EndAll(PendingOutcome.ShutDown);
            else if (_awaitsPing || IsReached(session, view.Now))
                return;
        }
        Complete();
    }

    /// <summary>Lets the shutdown continue, if it is waiting.</summary>
    public void Complete()
    {
        _timer?.Cancel();
        _asker?.Tell(new ShutdownFlush.Done());
        _asker = null;
        _timer = null;
    }

    // Returns whether the shutdown may go on, and leave any pending messages to its later stages. The first call in a
    // stage decides which messages the stage waits for.
    private bool IsStageOver(TimeSpan now)
    {
        _stageEnd ??= queue.CountOffered();
        _backlogEnd ??= _stageEnd;
        return !queue.Messages.HasPendingAmongFirst(_stageEnd.Value) || now >= _deadline;
    }

    private bool ShouldWait(OutboundSession? session, TimeSpan now)
    {
        RecordProgress(session, now);
        // Giving up ends the session too, which must not make the peer look as if it were still starting.
        var hasGivenUp = _gaveUpAt is not null && !IsBack(_gaveUpAt, now);
        var isAwaited = now - _progressAt < MaxSilence(session);
        // Akka.Remote gives messages from PostStop one attempt, and a stop should take no longer here.
        isAwaited = _isLast
            ? isAwaited && !hasGivenUp && !queue.IsStoppedActor && session is not { IsDisconnected: true }
            : isAwaited || (session is { IsEstablished: false } && !hasGivenUp);
        var waits = (IsReached(session, now) || IsTried(session, now)) && isAwaited;
        _gaveUpAt = waits ? _gaveUpAt : now;
        return waits;
    }

    private bool IsReached(OutboundSession? session, TimeSpan now) => view.Circuit.State == CircuitState.Closed
        || (view.Circuit.Mode == CircuitMode.Automatic && session is { IsTargetStuck: true })
        || IsBack(queue.Grace?.Began, now);

    // The outage may be over already. The next probe would show that, but it can be many seconds away.
    private bool IsTried(OutboundSession? session, TimeSpan now)
    {
        if (_gaveUpAt is not null || view.Circuit.Mode != CircuitMode.Automatic
            || session is not { IsEstablished: true, IsDisconnected: false })
        {
            return false;
        }
        if (!_hasPinged)
            session.Ping(now);
        _hasPinged = true;
        return true;
    }

    private void RecordProgress(OutboundSession? session, TimeSpan now)
    {
        var before = _progress;
        _progress = (queue.Messages.Ledger.Delivered, session?.AcknowledgedBytes ?? 0, session?.IsEstablished ?? false);
        if (_progress.Delivered > before.Delivered || (_progress.IsEstablished && _progress != before))
            _progressAt = now;
    }

    private bool IsBack(TimeSpan? cutOffAt, TimeSpan now) => view.Circuit.Mode != CircuitMode.Quarantined
        && (view.Peer.Liveness.HeardAt > cutOffAt || view.Peer.Liveness.LastAckAt > cutOffAt)
        && !view.Peer.IsSilent(keepAlive, now);

    // How long the shutdown waits without progress. The circuit of a silent peer usually opens sooner, which also ends
    // the wait. This limit does not use the circuit's adaptive timeout, which is still long for a new peer. A peer that
    // defers only what came after the backlog is probably stopping too, and takes nothing but replies.
    private TimeSpan MaxSilence(OutboundSession? session) => Times.Max(
        session is { LacksTarget: true } && !HasBacklog ? keepAlive / 4 : keepAlive * 2,
        view.P99 * 2);

    private sealed record CheckDue : ChannelProtocol.IChannelMessage;
}
