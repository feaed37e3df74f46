using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>
/// Decides which limits apply to one peer's queue, and enforces the byte limit that all queues share. Used only by the
/// actor of the peer's circuit.
/// </summary>
/// <remarks>
/// The bytes and the age of queued messages are always limited. Their number is limited only after the circuit has
/// opened, or if the peer is a local actor that has stopped. If the session's health checks opened the circuit, the
/// limit on the number starts after a grace period, because those checks can mistake a healthy peer for a failed peer.
/// </remarks>
internal sealed class QueueLimits(CircuitGate gate, NodeContext node, OutboundQueue<Outgoing> queue)
{
    private const long Overhead = FallbackSettings.MessageOverhead;

    private TimeSpan? _openedAt;
    private long _counted;

    private TimeSpan? CutOffAt => gate.Circuit.OpenedBy == OutcomeSource.Session
        ? _openedAt + node.Settings.Fallback.GracePeriod
        : _openedAt;

    /// <summary>Returns when the grace period ends, or null if no grace period is running.</summary>
    public TimeSpan? NextDue(TimeSpan now) => CutOffAt is { } at && at > now ? at : null;

    public void Enter(CircuitState state, TimeSpan now) =>
        _openedAt = state == CircuitState.Closed ? null : _openedAt ?? now;

    /// <summary>
    /// Turns the limit on the number of queued messages on or off. The limit is on if the circuit has opened and any
    /// grace period has passed, or if <paramref name="isCutOffAnyway"/> is set.
    /// </summary>
    public void LimitCount(bool isCutOffAnyway, TimeSpan now) =>
        queue.LimitCount(isCutOffAnyway || (CutOffAt <= now && !gate.Circuit.AdmitsFreely), now);

    /// <summary>Drops messages until the queue is within all limits.</summary>
    public void Apply(bool isCutOffAnyway, TimeSpan now)
    {
        LimitCount(isCutOffAnyway, now);
        Count();
        // One message's overhead is subtracted, so that a single message of the maximum size still fits.
        while (node.Queues.IsExceededBy(_counted - Overhead) && queue.DropOldest(now) is not null)
            Count();
    }

    /// <summary>Updates this queue's contribution to the total bytes of all queues.</summary>
    public void Count()
    {
        if (_counted == queue.Footprint)
            return;
        node.Queues.Change(_counted, queue.Footprint);
        _counted = queue.Footprint;
    }

    /// <summary>Returns how many messages and bytes <c>SendAsync</c> may still add to a message class.</summary>
    /// <remarks>
    /// Messages that were taken along into a full mailbox count as if they still waited. Otherwise each heartbeat would
    /// empty the queue, and <c>SendAsync</c> would fill the mailbox without bound.
    /// </remarks>
    public (int Messages, long Bytes) RoomFor(MessageClass of)
    {
        Count();
        var (limits, stats, takenAlong) = (node.Settings.Fallback, queue.Stats(of), queue.HoldOf(of).TakenAlong);
        var messages = stats.Waiting + takenAlong.Messages;
        var bytes = limits.QueueBytes - stats.WaitingBytes - takenAlong.Bytes - (messages * Overhead);
        return (limits.MaxQueueSize - messages, Math.Min(bytes, node.Queues.RoomFor(_counted)));
    }

    /// <summary>
    /// Returns whether <c>SendAsync</c> may add a message. An empty class always has room for one message.
    /// </summary>
    public bool HasRoomFor(MessageClass of, int bytes) =>
        (queue.HeadOf(of) is null && queue.HoldOf(of).TakenAlong.Messages == 0)
        || (RoomFor(of) is { Messages: > 0 } room && bytes + Overhead <= room.Bytes);
}
