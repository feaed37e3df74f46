using Akka.Actor;
using CretoAkka.Core.Queues;

namespace CretoAkka.Peers;

/// <summary>
/// Room in a peer's queue that its actor has granted in advance, so that a sender need not ask for each message.
/// Thread-safe.
/// </summary>
/// <remarks>
/// When a sender asks the actor for room, the message class loses its credit and gets none until the request ends. So
/// no message can use credit to overtake the waiting sender. Also, messages sent on the old credit are ahead of the
/// request in the actor's mailbox, so the actor has handled them all before it grants new credit. Credit holds
/// only for the generation of the circuit in which it was granted.
/// </remarks>
internal sealed class SendCredit
{
    private readonly Lock _lock = new();
    private readonly (int Messages, long Bytes, int Requests)[] _classes = new (int, long, int)[MessageStats.Classes];
    private readonly long[] _acknowledgedAt = new long[MessageStats.Classes];
    private volatile bool _isGranted;
    private long _generation;

    /// <summary>
    /// Whether any credit may be left. If false, <see cref="TryTell"/> would fail and need not be called.
    /// </summary>
    public bool IsGranted => _isGranted;

    /// <summary>Sends a message to the circuit's actor if enough credit is left. Returns false otherwise.</summary>
    public bool TryTell(IActorRef circuit, object message, MessageClass of, long bytes, long generation)
    {
        lock (_lock)
        {
            ref var left = ref _classes[of.Index];
            if (left.Messages == 0 || left.Bytes < bytes || generation != _generation)
                return false;
            (left.Messages, left.Bytes) = (left.Messages - 1, left.Bytes - bytes);
            circuit.Tell(message, ActorRefs.NoSender);
            return true;
        }
    }

    /// <summary>
    /// Records that a sender has started to ask the circuit's actor for room in the queue. The message class loses its
    /// credit until the request ends.
    /// </summary>
    public void BeginRequest(MessageClass of)
    {
        lock (_lock)
            _classes[of.Index] = (0, 0, _classes[of.Index].Requests + 1);
    }

    public void EndRequest(MessageClass of)
    {
        lock (_lock)
            _classes[of.Index].Requests--;
    }

    /// <summary>Returns when the peer last acknowledged a message of a class for which a sender waits.</summary>
    public TimeSpan AcknowledgedAt(MessageClass of) => new(Volatile.Read(ref _acknowledgedAt[of.Index]));

    /// <summary>Tells the senders that wait for room when their class last moved.</summary>
    public void OnAcknowledged(MessageClass of, TimeSpan at) => Volatile.Write(ref _acknowledgedAt[of.Index], at.Ticks);

    /// <summary>
    /// Grants credit to a message class. Does nothing if the class has a pending request or unused credit.
    /// </summary>
    public void Grant(MessageClass of, int messages, long bytes, long generation)
    {
        lock (_lock)
        {
            if (generation != _generation)
                Revoke();
            _generation = generation;
            if (_classes[of.Index] is { Requests: 0, Messages: 0 } && messages > 0)
                (_classes[of.Index], _isGranted) = ((messages, bytes, 0), true);
        }
    }

    /// <summary>
    /// Withdraws all credit, because a message without credit takes some of the room. <see cref="Peer.Send"/> calls
    /// this method at once, and the queue calls it again, because the actor may have granted credit in between.
    /// </summary>
    public void Revoke()
    {
        if (!_isGranted)
            return;
        lock (_lock)
        {
            foreach (ref var left in _classes.AsSpan())
                left.Messages = 0;
            _isGranted = false;
        }
    }
}
