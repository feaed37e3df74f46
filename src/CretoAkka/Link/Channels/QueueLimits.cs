using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.Queues;
using CretoAkka.Sessions;

namespace CretoAkka.Channels;

/// <summary>
/// Applies the limits of a <see cref="GracePeriod"/> to one peer's queue, and enforces the byte limit that all queues
/// share. Used only by the actor of the peer's circuit.
/// </summary>
/// <remarks>A quarantined peer gets no grace, nor does a local actor that has stopped.</remarks>
internal sealed class QueueLimits(
    ICircuitView view, NodeContext node, OutboundQueue<Outgoing> queue, QueueAccount account)
{
    private const long Overhead = QueueSizes.MessageOverhead;

    // Nothing tells a peer that is cut off that other queues need its memory, so it looks at the total this often.
    private static readonly TimeSpan TotalInterval = TimeSpan.FromSeconds(1);

    private bool _isDroppingForTotal;

    /// <summary>The grace period of the present outage. Null while the circuit is closed.</summary>
    public GracePeriod? Grace { get; private set; }

    private FallbackSettings Settings => node.Settings.Fallback;

    /// <summary>Returns when <see cref="Apply"/> must be called next, or null if nothing is scheduled.</summary>
    public TimeSpan? NextDue(TimeSpan now) => Times.Earliest(
        Grace?.NextChange(now),
        account.HasDroppable && (account.IsCutOff || Grace is not null) ? now + TotalInterval : null);

    public void Enter(CircuitState state, TimeSpan now)
    {
        Grace = state == CircuitState.Closed ? null : Grace ?? new(Settings, now);
        Grace?.OnFailure(view.Circuit, view.Peer);
    }

    /// <summary>Gives the queue the limits of the peer's present state.</summary>
    public void Choose(bool isStoppedActor, TimeSpan now)
    {
        var circuit = view.Circuit;
        var isCutOff = isStoppedActor || (Grace is not null && !circuit.AdmitsFreely);
        if (account.Observe(isCutOff ? Times.Since(Grace?.Began, now) : null, now))
            account.Switch(queue.Unreserved());
        var grace = circuit.Mode != CircuitMode.Quarantined ? Grace : null;
        var bounds = !isCutOff ? Settings.Sizes.BoundsOf(isPauseOver: false, isGraceOver: false)
            : isStoppedActor || grace is null ? QueueBounds.BytesAndCount
            : grace.BoundsAt(now);
        queue.Limit(bounds, now, grace?.SparedAt(now));
    }

    /// <summary>Drops messages until the queue is within all limits.</summary>
    public void Apply(bool isStoppedActor, TimeSpan now)
    {
        Choose(isStoppedActor, now);
        queue.LimitRelayed(RedirectedShare.MessagesOf(Settings), now);
        Count();
        _isDroppingForTotal = true;
        while (account.IsExceeded && queue.DropOldest(now))
        {
            Count();
            if (Grace is null && !isStoppedActor)
                node.Queues.OnClosedPeerOverflowed(now);
        }
        _isDroppingForTotal = false;
    }

    /// <summary>Returns the key of the limit for which the queue has just dropped a message.</summary>
    public string LimitThatDropped(Pending<Outgoing> message) =>
        _isDroppingForTotal ? "max-total-bytes"
        : queue.IsCounted(message.EnqueuedAt)
            && (message.Item.ObjectOrSelf is RelayedMessage
                || queue.DroppableOf(message.Class).Messages >= Settings.MaxQueueSize) ? "max-queue-size"
        : Settings.Sizes.QueueBytes < Settings.MaxTotalBytes ? "max-queue-bytes"
        : "max-total-bytes";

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
        var (limits, stats, releasedEarly) = (Settings, queue.Stats(of), queue.HoldOf(of).ReleasedEarly);
        var messages = stats.Waiting + releasedEarly.Messages;
        var bytes = limits.Sizes.QueueBytes - stats.WaitingBytes - releasedEarly.Bytes - (messages * Overhead);
        return (limits.MaxQueueSize - messages, Math.Min(bytes, node.Queues.RoomFor(queue.Footprint)));
    }

    /// <summary>
    /// Returns whether <c>SendAsync</c> may add a message. An empty class always has room for one message.
    /// </summary>
    public bool HasRoomFor(MessageClass of, int bytes) =>
        (queue.HeadOf(of) is null && queue.HoldOf(of).ReleasedEarly.Messages == 0)
        || (RoomFor(of) is { Messages: > 0 } room && bytes + Overhead <= room.Bytes);

    /// <summary>Returns the value of <see cref="ChannelStatus.OverfilledClasses"/>.</summary>
    public int OverfilledClasses()
    {
        var classes = 0;
        for (var of = MessageClass.Critical; queue.IsHolding && of <= MessageClass.Bulk; of++)
        {
            var (messages, bytes) = queue.HoldOf(of).ReleasedEarly;
            if (messages >= Settings.MaxQueueSize || bytes >= Settings.Sizes.QueueBytes)
                classes |= 1 << of.Index;
        }
        return classes;
    }
}
