namespace CretoAkka.Core.Streams;

/// <summary>
/// The unconfirmed deliveries behind which the target has confirmed a later one, oldest first. They expire in that
/// order. Not thread-safe.
/// </summary>
internal sealed class OvertakenDeliveries
{
    private readonly LinkedList<OpenDelivery> _inOrder = [];
    private readonly Dictionary<long, LinkedListNode<OpenDelivery>> _byDelivery = [];

    public OpenDelivery? Oldest => _inOrder.First?.Value;

    public void Add(in OpenDelivery delivery) => _byDelivery[delivery.Delivery] = _inOrder.AddLast(delivery);

    /// <summary>Removes a delivery that the target has confirmed late. Returns null if it is not overtaken.</summary>
    /// <remarks>
    /// A slower worker of the target is making progress, and the later deliveries may wait their turn there. So the
    /// timeout of the next one restarts, which also keeps those behind it from expiring.
    /// </remarks>
    public OpenDelivery? Confirm(long delivery, TimeSpan now)
    {
        if (!_byDelivery.Remove(delivery, out var node))
            return null;
        if (node.Next is { } next)
            next.Value = next.Value with { At = now };
        _inOrder.Remove(node);
        return node.Value;
    }

    /// <summary>Restarts the timeout of the oldest delivery, which also keeps the others from expiring.</summary>
    public void Restart(TimeSpan now)
    {
        if (_inOrder.First is { } oldest)
            oldest.Value = oldest.Value with { At = now };
    }

    public OpenDelivery RemoveOldest()
    {
        var oldest = _inOrder.First!.Value;
        _inOrder.RemoveFirst();
        _byDelivery.Remove(oldest.Delivery);
        return oldest;
    }
}
