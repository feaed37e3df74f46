using System.Diagnostics.CodeAnalysis;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// The messages whose senders wait for room in one peer's queue, in the order of their calls within each class. Used by
/// the actor of the peer's circuit only.
/// </summary>
internal sealed class WaitingSenders(CircuitGate gate, NodeContext node, QueueLimits limits)
{
    /// <summary>How often to look for room. Room in the limits of the node appears without a notice.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // Messages that use credit are not yet counted in the limit over all peers, so each peer gets little at a time.
    private const int MaxCreditBytes = 1024 * 1024;
    private const int MinPurge = 64;

    private readonly Queue<Waiter>[] _classes = [[], [], []];
    private readonly Queue<Waiter> _unmeasured = [];
    private int _purgeAt = MinPurge;

    public bool IsEmpty => Count == 0;

    private int Count => _classes[0].Count + _classes[1].Count + _classes[2].Count + _unmeasured.Count;

    /// <summary>Adds a message. A message without a size does not wait, because it will be refused.</summary>
    public void Add(Send message, int? bytes, TimeSpan now)
    {
        var isRefused = bytes is null || message.Traits!.Expiry <= TimeSpan.Zero;
        (isRefused ? _unmeasured : _classes[message.Traits!.Class.Index]).Enqueue(new(message, bytes ?? 0, now));
        if (Count >= _purgeAt)
            Purge();
    }

    /// <summary>
    /// Claims the request of the next message for which there is room. Call <see cref="Complete"/> next.
    /// </summary>
    public bool TryAdmit(TimeSpan now, [NotNullWhen(true)] out Send? message)
    {
        if (TryAdmit(_unmeasured, now, out message))
            return true;
        foreach (var waiters in _classes)
        {
            if (TryAdmit(waiters, now, out message))
                return true;
        }
        return false;
    }

    /// <summary>Tells the sender of an admitted message the result, and lets it use the rest of the room.</summary>
    public void Complete(Send admitted, IReply? reply, bool grantsCredit)
    {
        var of = admitted.Traits!.Class;
        if (grantsCredit && limits.RoomFor(of) is var (messages, bytes))
            gate.Peer.Credit?.Grant(of, messages, Math.Min(bytes, MaxCreditBytes));
        admitted.Request!.Complete((reply as Rejected)?.Reason);
    }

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
        while (waiters.TryPeek(out var first)
            && (first.Message.Request!.IsOver || waiters == _unmeasured || HasRoom(first)))
        {
            waiters.Dequeue();
            if (!first.Message.Request.TryClaim())
                continue;
            message = first.Message.Traits is { Expiry: { } expiry } traits
                ? first.Message with { Traits = traits with { Expiry = expiry - (now - first.Since) } }
                : first.Message;
            return true;
        }
        message = null;
        return false;
    }

    // While the peer is cut off, a substitutable message waits for any healthy peer, and not in this queue.
    private bool HasRoom(Waiter waiter) => waiter.Message.Traits!.Substitutable && !gate.Circuit.AdmitsFreely
        ? node.HeldMessages() < node.Settings.Fallback.MaxQueueSize
        : limits.HasRoomFor(waiter.Message.Traits.Class, waiter.Bytes);

    // Cancelled requests would otherwise pile up behind a request that still waits.
    private void Purge()
    {
        for (var i = 0; i < _classes.Length; i++)
            _classes[i] = new(_classes[i].Where(static waiter => !waiter.Message.Request!.IsOver));
        _purgeAt = Math.Max(MinPurge, 2 * Count);
    }

    private readonly record struct Waiter(Send Message, int Bytes, TimeSpan Since);
}
