using CretoAkka.Core.Streams;

namespace CretoAkka.Sessions.Legacy;

/// <summary>
/// Tracks the open messages, which the target has received but not yet confirmed, and the markers that wait for them. A
/// marker covers everything sent before it, so a marker is answered only when no earlier message is open.
/// </summary>
/// <remarks>
/// The target confirms a message by its delivery number, which keeps increasing across sessions. Sequence numbers
/// restart in each session, so with them a late confirmation from an earlier session could confirm the wrong message.
/// This class limits the number of open messages and markers itself, because the sender may ignore its window.
/// </remarks>
/// <param name="numbers">Numbers the deliveries of all sessions.</param>
/// <param name="first">The lowest number that a delivery may get.</param>
/// <param name="maxOpen">The maximum number of messages that are delivered but not yet confirmed.</param>
internal sealed class Unprocessed(DeliveryProgress numbers, long first, int maxOpen)
{
    // Markers come from the network, so their number needs a limit. Dropping the oldest marker is safe, because a later
    // marker also covers the earlier ones.
    private const int MaxMarkers = 64;

    private readonly Dictionary<long, (long Number, int Bytes)> _deliveries = [];
    private readonly SortedSet<long> _open = [];
    private readonly Queue<(long Marker, long Through)> _markers = [];
    private long _highest;

    /// <summary>The lowest number that the next delivery may get.</summary>
    public long Next { get; private set; } = first;

    /// <summary>Adds a message that is about to be delivered to the target.</summary>
    /// <returns>
    /// The delivery number that the target must confirm. Null if this message already awaits confirmation, or if too
    /// many messages do.
    /// </returns>
    public long? Add(long number, int bytes)
    {
        if (_open.Count >= maxOpen || !_open.Add(number))
            return null;
        _highest = Math.Max(_highest, number);
        var delivery = NextNumber();
        _deliveries[delivery] = (number, bytes);
        return delivery;
    }

    /// <summary>Allocates a number for a delivery, without waiting for its confirmation.</summary>
    public long NextNumber()
    {
        var delivery = numbers.NextNumber(min: Next);
        Next = delivery + 1;
        return delivery;
    }

    /// <summary>Returns whether a message is delivered but not confirmed.</summary>
    public bool IsOpen(long number) => _open.Contains(number);

    /// <summary>Removes a confirmed delivery.</summary>
    /// <returns>
    /// The sequence number and size of the message, or null if no delivery with this number awaits confirmation.
    /// </returns>
    public (long Number, int Bytes)? Remove(long delivery)
    {
        if (!_deliveries.Remove(delivery, out var message))
            return null;
        _open.Remove(message.Number);
        return message;
    }

    /// <summary>Adds a marker that covers all messages delivered so far.</summary>
    public void Mark(long marker)
    {
        if (_markers.Count == MaxMarkers)
            _markers.Dequeue();
        _markers.Enqueue((marker, _highest));
    }

    /// <summary>
    /// Removes the markers whose earlier messages have all been confirmed. Returns the highest removed marker, or 0 if
    /// none was removed.
    /// </summary>
    public long RemoveAnswerableMarker()
    {
        var ready = 0L;
        while (_markers.TryPeek(out var next) && (_open.Count == 0 || _open.Min > next.Through))
            ready = Math.Max(ready, _markers.Dequeue().Marker);
        return ready;
    }
}
