using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// The receiving side of one stream. It accepts sequence numbers only in order, and discards anything that arrives
/// after a gap. The numbers come from the network and may be malicious, so no method throws. Not thread-safe.
/// </summary>
internal sealed class InboundStream(MessageClass of)
{
    // The highest valid sequence number, low enough that additions cannot overflow.
    private const long MaxNumber = 1L << 62;

    // The status of each received sequence number that was not delivered. An entry is kept until the sender's Lowest
    // has passed it.
    private SortedDictionary<long, DeliveryStatus>? _exceptions;
    private Deferral _deferral;

    /// <summary>The highest sequence number that this stream has accepted or the sender has given up.</summary>
    public long Received { get; private set; }

    /// <summary>The lowest sequence number for which the sender still expects an acknowledgement.</summary>
    public long Lowest { get; private set; } = 1;

    /// <summary>
    /// The deliveries that await the target's confirmation, oldest first. A delivery leaves this queue when the target
    /// confirms it or a later delivery, or when it expires.
    /// </summary>
    public Queue<OpenDelivery> Open { get; } = [];

    /// <summary>How many unconfirmed or undelivered messages this stream keeps track of.</summary>
    public int Stored => Open.Count + (_exceptions?.Count ?? 0);

    public bool HasReport => Received > 0 || _deferral != Deferral.None;

    /// <summary>Records that the sender no longer expects acknowledgements below <paramref name="lowest"/>.</summary>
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

    /// <summary>
    /// Returns whether a frame is in order, given the sequence number that was sent just before the frame.
    /// </summary>
    public bool IsInOrder(long after) => after <= Received;

    public bool IsNew(long number) => number > Received && number <= MaxNumber;

    /// <summary>Accepts a new sequence number. Its frame must be in order.</summary>
    public void Accept(long number)
    {
        Received = number;
        _deferral = Deferral.None;
    }

    /// <summary>
    /// Records why the next message cannot be accepted yet. The sender keeps the message and tries again.
    /// </summary>
    public void Defer(Deferral why) => _deferral = why;

    /// <summary>Sets the status of an accepted number.</summary>
    public void SetStatus(long number, DeliveryStatus status)
    {
        if (status == DeliveryStatus.Delivered)
            _exceptions?.Remove(number);
        else if (number >= Lowest)
            (_exceptions ??= [])[number] = status;
    }

    /// <summary>Creates this stream's part of an acknowledgement.</summary>
    /// <remarks>
    /// If the undelivered numbers form more ranges than a report can hold, it reports everything between the oldest and
    /// the newest ranges as open. The sender has learned of the deliveries in between while they were new, and learns
    /// the rest when they are old.
    /// </remarks>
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
            else
                ranges.Add(new(number, number, status));
            if (ranges.Count == 2 * StreamReport.MaxRanges)
                MergeMiddle(ranges);
        }
        if (ranges.Count > StreamReport.MaxRanges)
            MergeMiddle(ranges);
        return new(of, Received, through, _deferral, ranges.DrainToImmutable());
    }

    private static void MergeMiddle(ImmutableArray<StatusRange>.Builder ranges)
    {
        const int Middle = StreamReport.MaxRanges / 2;
        var excess = ranges.Count - StreamReport.MaxRanges;
        ranges[Middle] = new(ranges[Middle].First, ranges[Middle + excess].Last, DeliveryStatus.Open);
        ranges.RemoveRange(Middle + 1, excess);
    }
}

/// <summary>A message that was delivered to its target and awaits the target's confirmation.</summary>
/// <param name="Delivery">
/// The delivery number, with which the target confirms the message. Delivery numbers increase across all streams and
/// sessions.
/// </param>
/// <param name="Class">The stream of the message.</param>
/// <param name="Number">The sequence number of the message.</param>
/// <param name="Bytes">The size of the message.</param>
/// <param name="At">When the target got the message.</param>
internal readonly record struct OpenDelivery(long Delivery, MessageClass Class, long Number, int Bytes, TimeSpan At)
{
    /// <summary>
    /// The highest delivery number that the target may have got before this message. Other sessions can deliver between
    /// the moment at which this message gets its number and the moment at which it is told.
    /// </summary>
    public long LastAhead { get; init; } = Delivery;
}
