using System.Collections.Concurrent;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>One direction of an in-memory connection. It can lose, duplicate, reorder and corrupt frames.</summary>
internal sealed class Pipe(Random random) : IPeerConnection
{
    private readonly ConcurrentQueue<ReadOnlyMemory<byte>> _written = new();
    private readonly PriorityQueue<ReadOnlyMemory<byte>, (TimeSpan At, long Number)> _inTransit = new();
    private long _frames;

    public TimeSpan Latency { get; set; }

    public bool IsStalled { get; set; }

    /// <summary>The share of frames that are lost.</summary>
    public double Loss { get; set; }

    /// <summary>The share of frames that arrive twice.</summary>
    public double Repetition { get; set; }

    /// <summary>The share of frames that arrive behind later ones.</summary>
    public double Reordering { get; set; }

    /// <summary>Returns the bytes to send in place of a frame, or null to drop the frame.</summary>
    public Func<byte[], byte[]?>? Lie { get; set; }

    public void Send(ReadOnlyMemory<byte> frame) => _written.Enqueue(frame);

    public void Deliver(TimeSpan now, Action<ReadOnlyMemory<byte>> receive)
    {
        while (_written.TryDequeue(out var frame))
        {
            if (Lie is not null)
                frame = Lie(frame.ToArray());
            if (frame.IsEmpty || Happens(Loss))
                continue;
            _inTransit.Enqueue(frame, (now + Latency + (Happens(Reordering) ? Delay() : default), ++_frames));
            if (Happens(Repetition))
                _inTransit.Enqueue(frame, (now + Latency + Delay(), ++_frames));
        }
        while (!IsStalled && _inTransit.TryPeek(out _, out var due) && due.At <= now)
            receive(_inTransit.Dequeue());
    }

    private bool Happens(double share) => share > 0 && random.NextDouble() < share;

    private TimeSpan Delay() => TimeSpan.FromMilliseconds(random.Next(300));
}
