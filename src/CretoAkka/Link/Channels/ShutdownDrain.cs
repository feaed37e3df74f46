using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Outbound;

namespace CretoAkka.Channels;

/// <summary>
/// One channel's part in a <see cref="ShutdownFlush"/>. A stopping node waits only for a peer whose circuit is closed
/// or was opened by a stuck target, and only as long as the peer keeps acknowledging messages. Used only by the
/// circuit's actor.
/// </summary>
internal sealed class ShutdownDrain(CircuitGate gate, TimeSpan keepAlive)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private IActorRef? _asker;
    private ICancelable? _timer;
    private (long Ended, TimeSpan Deadline)? _backlog;
    private TimeSpan _progressAt;
    private (long Ended, long Bytes, bool IsEstablished) _progress = (-1, 0, false);

    /// <summary>Whether the shutdown is waiting for this channel.</summary>
    public bool IsRunning => _asker is not null;

    // How long the shutdown waits without progress. The circuit of a silent peer usually opens sooner, which also ends
    // the wait. This limit does not use the circuit's adaptive timeout, which is still long for a new peer and would
    // delay the shutdown.
    private TimeSpan MaxSilence
    {
        get
        {
            var (usual, slow) = (keepAlive * 2, gate.Latency.Stats.P99 * 2);
            return slow > usual ? slow : usual;
        }
    }

    /// <summary>
    /// Starts waking the circuit's actor periodically to check progress, until <see cref="Complete"/> is called.
    /// </summary>
    public void Begin(ShutdownFlush.Begin request, PendingLedger ledger, IActorRef asker, IActorContext context)
    {
        _asker = asker;
        _backlog = request.IsBacklogOnly ? (ledger.Ended + ledger.Pending, gate.Now + request.Timeout) : null;
        _timer?.Cancel();
        _timer = context.System.Scheduler.ScheduleTellRepeatedlyCancelable(
            CheckInterval, CheckInterval, context.Self, CheckDue.Instance, context.Self);
    }

    /// <summary>Returns whether the shutdown may go on, and leave the pending messages to its later stages.</summary>
    public bool IsPastBacklog(long ended, TimeSpan now) => ended >= _backlog?.Ended || now >= _backlog?.Deadline;

    /// <summary>Returns whether the pending messages are still worth waiting for.</summary>
    /// <param name="ended">
    /// The number of messages that have been delivered or dropped so far. An increase counts as progress.
    /// </param>
    /// <param name="session">The session with the peer, or null if there is none.</param>
    /// <param name="now">The current time.</param>
    public bool ShouldWait(long ended, OutboundSession? session, TimeSpan now)
    {
        // The backlog has waited for a target that starts late. A peer that defers later messages is stopping too.
        if (_backlog is null && session is { LacksTarget: true })
            return false;
        var progress = (ended, session?.AcknowledgedBytes ?? 0, session?.IsEstablished ?? false);
        if (progress != _progress)
            (_progress, _progressAt) = (progress, now);
        var isAwaited = session is { IsEstablished: false } || now - _progressAt < MaxSilence;
        var isReached = gate.Circuit.State == CircuitState.Closed
            || (gate.Circuit.Mode == CircuitMode.Automatic && session is { IsTargetStuck: true });
        return isReached && isAwaited;
    }

    /// <summary>Lets the shutdown continue, if it is waiting.</summary>
    public void Complete()
    {
        _timer?.Cancel();
        _asker?.Tell(ShutdownFlush.Done.Instance);
        _asker = null;
        _timer = null;
    }

    private sealed class CheckDue : ChannelProtocol.IChannelMessage
    {
        public static readonly CheckDue Instance = new();
    }
}
