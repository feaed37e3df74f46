using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// The receiving side of one stream. It accepts numbers only in order, and keeps nothing that arrives behind a gap.
/// Numbers come from the network and may be wrong on purpose, so no method throws. Not thread-safe.
/// </summary>
internal sealed class InboundStream(MessageClass of)
{
    // The highest valid number. It is so low that additions cannot overflow.
    private const long MaxNumber = 1L << 62;

    // The received numbers that were not delivered, until the sender has learned that.
    private SortedDictionary<long, DeliveryStatus>? _exceptions;
    private Deferral _deferral;

    /// <summary>The highest number that was accepted, or that the sender has given up.</summary>
    public long Received { get; private set; }

    /// <summary>The lowest number that the sender still waits for.</summary>
    public long Lowest { get; private set; } = 1;

    /// <summary>The deliveries that the target has neither confirmed nor overtaken, oldest first.</summary>
    public Queue<OpenDelivery> Open { get; } = [];

    /// <summary>How many numbers take memory here.</summary>
    public int Stored => Open.Count + (_exceptions?.Count ?? 0);

    public bool HasReport => Received > 0 || _deferral != Deferral.None;

    /// <summary>Records that the sender no longer waits for numbers below this one.</summary>
    public void Advance(long lowest)
    {
        if (lowest <= Lowest || lowest > MaxNumber)
            return;
        Lowest = lowest;
        if (lowest - 1 > Received)
            Accept(lowest - 1);
        while (_exceptions is { Count: > 0 } && _exceptions.First().Key is var first && first < lowest)
            _exceptions.Remove(first);
    }

    /// <summary>Returns whether a frame that follows a number leaves no gap.</summary>
    public bool IsInOrder(long after) => after <= Received;

    public bool IsNew(long number) => number > Received && number <= MaxNumber;

    /// <summary>Accepts a new number of a frame that is in order.</summary>
    public void Accept(long number) => (Received, _deferral) = (number, Deferral.None);

    /// <summary>Leaves the next message with its sender.</summary>
    public void Defer(Deferral why) => _deferral = why;

    /// <summary>Sets the status of an accepted number.</summary>
    public void SetStatus(long number, DeliveryStatus status)
    {
        if (status == DeliveryStatus.Delivered)
            _exceptions?.Remove(number);
        else if (number >= Lowest)
            (_exceptions ??= [])[number] = status;
    }

    /// <summary>Creates the report. If it has no room for all ranges, it covers fewer numbers.</summary>
    public StreamReport Report()
    {
        var through = Open.TryPeek(out var oldest) ? Math.Max(oldest.Number, Lowest) - 1 : Received;
        if (_exceptions is not { Count: > 0 })
            return new(of, Received, through, _deferral, []);
        var ranges = ImmutableArray.CreateBuilder<StatusRange>();
        foreach (var (number, status) in _exceptions)
        {
            if (number > through)
                break;
            if (ranges.Count > 0 && ranges[^1] is var last && last.Last + 1 == number && last.Status == status)
                ranges[^1] = last with { Last = number };
            else if (ranges.Count < StreamReport.MaxRanges)
                ranges.Add(new(number, number, status));
            else
                through = number - 1;
        }
        return new(of, Received, through, _deferral, ranges.DrainToImmutable());
    }
}

/// <summary>A message that its target has got and must confirm.</summary>
/// <param name="Delivery">The number that the target confirms. It grows across all streams and sessions.</param>
/// <param name="Class">The stream of the message.</param>
/// <param name="Number">The sequence number of the message.</param>
/// <param name="Bytes">The size of the message.</param>
/// <param name="At">When the target got the message.</param>
internal readonly record struct OpenDelivery(long Delivery, MessageClass Class, long Number, int Bytes, TimeSpan At);
