using System.Diagnostics.CodeAnalysis;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Holds the messages of the <c>SendAsync</c> calls that wait for room in one peer's queue. Within each message class,
/// the messages keep the order of the calls. Used only by the actor of the peer's circuit.
/// </summary>
internal sealed class WaitingSenders(
    ICircuitView view, NodeContext node, QueueLimits limits, OutboundQueue<Outgoing> queue)
{
    /// <summary>
    /// How often to poll for room. Polling is needed because no notification arrives when another peer's queue frees
    /// room in the node-wide limits.
    /// </summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // The maximum bytes of one grant of credit. Messages that are sent on credit count towards the node-wide byte limit
    // only once they are queued, so large grants could let the node exceed that limit by far.
    private const int MaxCreditBytes = 1024 * 1024;
    private const int MinPurge = 64;

    private readonly Queue<Waiter>[] _classes = [[], [], []];
    private readonly Queue<Waiter> _unmeasured = [];
    private readonly StuckTargetWait _stuckWait = new();
    private int _purgeAt = MinPurge;

    public bool IsEmpty => Count == 0;

    public int Count => _classes[0].Count + _classes[1].Count + _classes[2].Count + _unmeasured.Count;

    /// <summary>
    /// Adds a message. If its size is null, the message does not wait for room, because the queue will refuse it
    /// anyway.
    /// </summary>
    public void Add(Send message, int? bytes, TimeSpan now)
    {
        var isRefused = bytes is null || message.Traits!.Expiry <= TimeSpan.Zero;
        var waiter = new Waiter(message, bytes ?? 0, now, AgedOut(message.Traits!));
        (isRefused ? _unmeasured : _classes[message.Traits!.Class.Index]).Enqueue(waiter);
        _stuckWait.OnCall(now);
        if (Count >= _purgeAt)
            Purge();
    }

    /// <summary>
    /// Gets the next waiting message for which the queue has room. Its <c>SendAsync</c> call can then no longer be
    /// cancelled or time out. Call <see cref="Complete"/> next.
    /// </summary>
    public bool TryAdmit(TimeSpan now, [NotNullWhen(true)] out Send? message)
    {
        for (var of = MessageClass.Critical; of <= MessageClass.Bulk; of++)
        {
            if (_classes[of.Index].Count > 0)
                view.Peer.Credit?.OnAcknowledged(of, queue.AcknowledgedAt(of));
        }
        if (TryAdmit(_unmeasured, now, out message))
            return true;
        foreach (var waiters in _classes)
        {
            if (TryAdmit(waiters, now, out message))
                return true;
        }
        return false;
    }

    /// <summary>
    /// Completes the <c>SendAsync</c> call of an admitted message. If <paramref name="grantsCredit"/> is set, also
    /// grants the remaining room as credit for later calls.
    /// </summary>
    public void Complete(Send admitted, IReply? reply, bool grantsCredit)
    {
        var of = admitted.Traits!.Class;
        if (grantsCredit && limits.RoomFor(of) is var (messages, bytes))
            view.Peer.Credit?.Grant(of, messages, Math.Min(bytes, MaxCreditBytes), view.Circuit.Generation);
        admitted.Request!.Complete((reply as Rejected)?.Reason);
    }

    /// <summary>Refuses the calls that wait for a stuck target, but not those that wait for its stand-in.</summary>
    public void RefuseForStuckTarget(string reason, TimeSpan now)
    {
        var isClosed = view.Circuit.AdmitsFreely;
        if (!_stuckWait.TryBeginScan(isClosed, now))
            return;
        var mayGoElsewhere = isClosed ? _stuckWait.ExpectsTrip(now) : node.StandIns.HasStandIn(view.Peer.Id);
        var stuck = _classes.SelectMany(static waiters => waiters).Where(
            waiter => !waiter.Message.Request!.IsOver && !(mayGoElsewhere && waiter.Message.Traits!.Substitutable));
        if (!stuck.Any(waiter => _stuckWait.IsOver(waiter.Since, now)))
            return;
        _stuckWait.OnRefused(now);
        foreach (var waiter in stuck)
            waiter.Message.Request!.Refuse(reason);
        Purge();
    }

    /// <inheritdoc cref="StuckTargetWait.OnTargetWorks"/>
    public void OnTargetWorks() => _stuckWait.OnTargetWorks();

    public void RefuseAll(string reason)
    {
        foreach (var waiters in _classes)
        {
            while (waiters.TryDequeue(out var waiter))
                waiter.Message.Request!.Refuse(reason);
        }
    }

    private bool TryAdmit(Queue<Waiter> waiters, TimeSpan now, [NotNullWhen(true)] out Send? message)
    {
        bool EndsItsWait(Waiter waiter) => waiter.Message.Request!.IsOver || waiters == _unmeasured
            || HasRoom(waiter) || MayPassAlone(waiter, now);

        while (waiters.TryPeek(out var first) && EndsItsWait(first))
        {
            waiters.Dequeue();
            if (AgedOut(first.Message.Traits!) != first.AgedOut)
                first.Message.Request!.Fail(new TimeoutException(DropReporter.RoomByExpiry(view.Peer.Id)));
            if (!first.Message.Request!.TryClaim())
                continue;
            message = first.Message.Traits is { Expiry: { } expiry } traits
                ? first.Message with { Traits = traits with { Expiry = expiry - (now - first.Since) } }
                : first.Message;
            return true;
        }
        message = null;
        return false;
    }

    // If this number has grown during a wait, the room may be that of a lost message. A producer that took it would run
    // to its end, and never learn that nothing arrives.
    private long AgedOut(MessageTraits traits) =>
        queue.AgedOutOf(traits.Class) + (traits.Substitutable ? node.StandIns.AgedOut : 0);

    // While the peer is cut off, a substitutable message goes to the fallback router instead of this peer's queue. So
    // the room that matters is the router's.
    private bool HasRoom(Waiter waiter) => waiter.Message.Traits!.Substitutable && !view.Circuit.AdmitsFreely
        ? HasRoomAtRouter(waiter.Bytes)
        : limits.HasRoomFor(waiter.Message.Traits.Class, waiter.Bytes);

    // Other messages may keep a working peer's queue full for ever, so calls then pass one at a time. If the target's
    // mailbox is full, a call first waits for half of max-queue-time, because it is meant to slow its producer down.
    private bool MayPassAlone(Waiter waiter, TimeSpan now) => view.Circuit.AdmitsFreely
        && !queue.HasReserved(waiter.Message.Traits!.Class)
        && (!queue.IsHolding || now - waiter.Since >= node.Settings.Fallback.MaxQueueTime / 2);

    private bool HasRoomAtRouter(int bytes)
    {
        var (held, settings) = (node.StandIns.Held, node.Settings.Fallback);
        var footprint = held.QueuedBytes + ((long)held.Queued * QueueSizes.MessageOverhead);
        var room = Math.Min(settings.Sizes.QueueBytes - footprint, node.Queues.RoomFor(footprint));
        return held.Queued == 0
            || (held.Queued < settings.MaxQueueSize && bytes + QueueSizes.MessageOverhead <= room);
    }

    // Cancelled requests would otherwise pile up behind a request that still waits.
    private void Purge()
    {
        for (var i = 0; i < _classes.Length; i++)
            _classes[i] = new(_classes[i].Where(static waiter => !waiter.Message.Request!.IsOver));
        _purgeAt = Math.Max(MinPurge, 2 * Count);
    }

    private readonly record struct Waiter(Send Message, int Bytes, TimeSpan Since, long AgedOut);
}
