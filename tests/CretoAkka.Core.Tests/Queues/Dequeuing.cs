using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

/// <summary>Takes several messages from a queue, as a link does.</summary>
internal static class Dequeuing
{
    public static List<Pending<T>> DequeueNext<T>(this OutboundQueue<T> queue, int max) =>
        Dequeue(queue, max, () => queue.Head);

    public static List<Pending<T>> DequeueRateLimited<T>(this OutboundQueue<T> queue, int max) =>
        Dequeue(queue, max, () => queue.RateLimitedHead);

    private static List<Pending<T>> Dequeue<T>(OutboundQueue<T> queue, int max, Func<Pending<T>?> next)
    {
        List<Pending<T>> taken = [];
        while (taken.Count < max && next() is { } message)
        {
            queue.Dequeue(message);
            taken.Add(message);
        }
        return taken;
    }
}
