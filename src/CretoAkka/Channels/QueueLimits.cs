using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Queues;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>
/// Decides which limits apply to one peer's queue, and enforces the byte limit that all queues share. Used only by the
/// actor of the peer's circuit.
/// </summary>
/// <remarks>
/// The age of a message and the total are always limited. While the peer is cut off, the bytes of this queue are
/// limited too after a short pause, and the number of messages after a grace period. Only failures that a pause can
/// cause give that time. A local actor that has stopped counts as cut off, without grace. A peer that is back is
/// healthy before its circuit closes, so the messages that are queued from then on get a new pause and a new grace.
/// </remarks>
internal sealed class QueueLimits(
    CircuitGate gate, NodeContext node, OutboundQueue<Outgoing> queue, QueueAccount account)
{
    private const long Overhead = FallbackSettings.MessageOverhead;

    // Nothing tells a peer that is cut off that other queues need its memory, so it looks at the total this often.
    private static readonly TimeSpan TotalInterval = TimeSpan.FromSeconds(1);

    private TimeSpan? _openedAt;
    private bool _isProcessGone;

    // Whether any failure of this outage has given the grace. A later failure of another kind does not take it back.
    private bool _hasGrace;

    private PeerReturn _return;

    private FallbackSettings Settings => node.Settings.Fallback;

    private TimeSpan? GraceEnds => _hasGrace && gate.Circuit.Mode == CircuitMode.Automatic
        ? _openedAt + Settings.GraceFor(_isProcessGone)
        : _openedAt;

    private TimeSpan? PauseEnds => Times.Earliest(GraceEnds, _openedAt + QueueBudget.ShortPause);

    /// <summary>Returns when <see cref="Apply"/> must be called next, or null if nothing is scheduled.</summary>
    public TimeSpan? NextDue(TimeSpan now) => Times.Earliest(
        Times.Earliest(
            FirstAfter(now, PauseEnds, GraceEnds), FirstAfter(now, _return.PauseEnds, _return.GraceEnds(Settings))),
        account is { IsCutOff: true, HasDroppable: true } ? now + TotalInterval : null);

    public void Enter(CircuitState state, TimeSpan now)
    {
        _openedAt = state == CircuitState.Closed ? null : _openedAt ?? now;
        _isProcessGone &= _openedAt is not null;
        _hasGrace = _openedAt is not null && (_hasGrace || gate.GivesGrace(Settings));
        _return = _openedAt is null ? default : _return;
    }

    /// <summary>Records that the process for which the messages were queued has gone, if the peer is cut off.</summary>
    public void OnProcessGone()
    {
        _isProcessGone = _openedAt is not null;
        _return.OnProcessGone();
    }

    /// <summary>Records that a peer that is cut off has spoken.</summary>
    public void OnHeard(SignOfLife sign, bool isData, TimeSpan now) => _return.OnHeard(sign, isData, Settings, now);

    /// <summary>Gives the queue the limits of the peer's present state.</summary>
    public void Choose(bool isStoppedActor, TimeSpan now)
    {
        var isCutOff = isStoppedActor || (_openedAt is not null && !gate.Circuit.AdmitsFreely);
        if (account.IsCutOff != isCutOff)
            account.Switch(queue.Unreserved());
        var isPauseOver = isStoppedActor || (isCutOff && PauseEnds <= now);
        var recent = gate.Circuit.Mode == CircuitMode.Automatic ? _return.Advance(Settings, now) : null;
        queue.Limit(Settings.BoundsOf(isPauseOver, isStoppedActor || GraceEnds <= now), now, recent);
    }

    /// <summary>Drops messages until the queue is within all limits.</summary>
    public void Apply(bool isStoppedActor, TimeSpan now)
    {
        Choose(isStoppedActor, now);
        Count();
        while (account.IsExceeded(now - _openedAt ?? TimeSpan.MaxValue) && queue.DropOldest(now) is not null)
            Count();
    }

    /// <summary>Updates this queue's contribution to the total bytes of all queues.</summary>
    public void Count() => account.Update(queue.Footprint, queue.ReservedFootprint, queue.Droppable);

    /// <summary>Returns how many messages and bytes <c>SendAsync</c> may still add to a message class.</summary>
    /// <remarks>
    /// Messages that were taken along into a full mailbox count as if they still waited. Otherwise each heartbeat would
    /// empty the queue, and <c>SendAsync</c> would fill the mailbox without bound.
    /// </remarks>
    public (int Messages, long Bytes) RoomFor(MessageClass of)
    {
        Count();
        var (limits, stats, takenAlong) = (Settings, queue.Stats(of), queue.HoldOf(of).TakenAlong);
        var messages = stats.Waiting + takenAlong.Messages;
        var bytes = limits.QueueBytes - stats.WaitingBytes - takenAlong.Bytes - (messages * Overhead);
        return (limits.MaxQueueSize - messages, Math.Min(bytes, node.Queues.RoomFor(queue.Footprint)));
    }

    /// <summary>
    /// Returns whether <c>SendAsync</c> may add a message. An empty class always has room for one message.
    /// </summary>
    public bool HasRoomFor(MessageClass of, int bytes) =>
        (queue.HeadOf(of) is null && queue.HoldOf(of).TakenAlong.Messages == 0)
        || (RoomFor(of) is { Messages: > 0 } room && bytes + Overhead <= room.Bytes);

    /// <summary>Returns the value of <see cref="ChannelStatus.OverfilledClasses"/>.</summary>
    public int OverfilledClasses()
    {
        var classes = 0;
        for (var of = MessageClass.Critical; queue.IsHolding && of <= MessageClass.Bulk; of++)
        {
            var (messages, bytes) = queue.HoldOf(of).TakenAlong;
            if (messages >= Settings.MaxQueueSize || bytes >= Settings.QueueBytes)
                classes |= 1 << of.Index;
        }
        return classes;
    }

    private static TimeSpan? FirstAfter(TimeSpan now, TimeSpan? one, TimeSpan? other) =>
        Times.Earliest(one > now ? one : null, other > now ? other : null);
}
