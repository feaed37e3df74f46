using Akka.Actor;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Outbound;

namespace CretoAkka.Channels;

/// <summary>
/// One channel's part in a <see cref="ShutdownFlush"/>. A stopping node waits only for a peer whose circuit is closed
/// or that has spoken since it was cut off, and only as long as the peer keeps acknowledging messages. Used only by the
/// circuit's actor.
/// </summary>
internal sealed class ShutdownDrain(ICircuitView view, TimeSpan keepAlive)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private IActorRef? _asker;
    private ICancelable? _timer;
    private long _backlogEnd; // The number of messages that were accepted before the shutdown.
    private TimeSpan? _backlogDeadline;
    private TimeSpan _progressAt;
    private (long Ended, long Bytes, bool IsEstablished) _progress = (-1, 0, false);

    /// <summary>Whether the shutdown is waiting for this channel.</summary>
    public bool IsRunning => _asker is not null;

    /// <summary>
    /// Starts waking the circuit's actor periodically to check progress, until <see cref="Complete"/> is called.
    /// </summary>
    public void Begin(ShutdownFlush.Begin request, PendingLedger ledger, IActorRef asker, IActorContext context)
    {
        _asker = asker;
        _backlogDeadline = request.IsBacklogOnly ? view.Now + request.Timeout : null;
        if (request.IsBacklogOnly)
            _backlogEnd = ledger.Ended + ledger.Pending;
        _timer?.Cancel();
        _timer = context.System.Scheduler.ScheduleTellRepeatedlyCancelable(
            CheckInterval, CheckInterval, context.Self, CheckDue.Instance, context.Self);
    }

    /// <summary>Returns whether the shutdown may go on, and leave the pending messages to its later stages.</summary>
    public bool IsPastBacklog(long ended, TimeSpan now) =>
        _backlogDeadline is { } deadline && (ended >= _backlogEnd || now >= deadline);

    /// <summary>Returns whether the pending messages are still worth waiting for.</summary>
    /// <param name="ended">
    /// The number of messages that have been delivered or dropped so far. An increase counts as progress.
    /// </param>
    /// <param name="session">The session with the peer, or null if there is none.</param>
    /// <param name="cutOffAt">When the circuit left Closed, or null if it has not.</param>
    /// <param name="now">The current time.</param>
    public bool ShouldWait(long ended, OutboundSession? session, TimeSpan? cutOffAt, TimeSpan now)
    {
        var progress = (ended, session?.AcknowledgedBytes ?? 0, session?.IsEstablished ?? false);
        if (progress != _progress)
            (_progress, _progressAt) = (progress, now);
        var isAwaited = session is { IsEstablished: false } || now - _progressAt < MaxSilence(ended, session);
        var isReached = view.Circuit.State == CircuitState.Closed
            || (view.Circuit.Mode == CircuitMode.Automatic && session is { IsTargetStuck: true });
        return (isReached || IsBack(cutOffAt, now)) && isAwaited;
    }

    /// <summary>Lets the shutdown continue, if it is waiting.</summary>
    public void Complete()
    {
        _timer?.Cancel();
        _asker?.Tell(ShutdownFlush.Done.Instance);
        _asker = null;
        _timer = null;
    }

    private bool IsBack(TimeSpan? cutOffAt, TimeSpan now) => view.Circuit.Mode != CircuitMode.Quarantined
        && (view.Peer.Liveness.HeardAt > cutOffAt || view.Peer.Liveness.LastAckAt > cutOffAt)
        && !view.Peer.IsSilent(keepAlive, now);

    // How long the shutdown waits without progress. The circuit of a silent peer usually opens sooner, which also ends
    // the wait. This limit does not use the circuit's adaptive timeout, which is still long for a new peer. A peer that
    // defers only what came after the backlog is probably stopping too, and takes nothing but replies.
    private TimeSpan MaxSilence(long ended, OutboundSession? session) => Times.Max(
        session is { LacksTarget: true } && ended >= _backlogEnd ? keepAlive / 4 : keepAlive * 2,
        view.LatencyStats.P99 * 2);

    private sealed class CheckDue : ChannelProtocol.IChannelMessage
    {
        public static readonly CheckDue Instance = new();
    }
}
