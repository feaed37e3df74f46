using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// The sending side of one stream. It numbers segments, and keeps them until they are acknowledged. After a loss it
/// goes back to the first missing number and sends all later ones again (go-back-N), because the receiver keeps nothing
/// that arrives behind a gap. Not thread-safe.
/// </summary>
/// <remarks>
/// A message is given up by ending it in its queue. Its segments are then skipped, and stay in the window until the
/// receiver has learned that from <see cref="Lowest"/>.
/// </remarks>
internal sealed class OutboundStream<TItem>(MessageClass of)
{
    private const int MinRing = 16;
    private const int MaxIdleRing = 256;

    // The segments from _first to Last.
    private Segment<TItem>[] _ring = [];
    private long _first = 1;
    private long _firstWanted = 1;
    private long _next = 1;
    private long _received;
    private long _bytesAdded;

    // Segments below _first that the target has not confirmed yet, in order.
    private List<(long Number, Segment<TItem> Segment)>? _open;
    private long _openBytes;

    private int _partialOffset;
    private bool _hasAsked;

    public MessageClass Class => of;

    public StreamWindow Window { get; } = new(of == MessageClass.Bulk);

    /// <summary>The highest number that was assigned; 0 if there is none.</summary>
    public long Last { get; private set; }

    /// <summary>The number that the next segment follows, see <see cref="StreamPosition.After"/>.</summary>
    public long After { get; private set; }

    /// <summary>The message of which only some chunks have numbers yet; null if there is none.</summary>
    public Pending<TItem>? Partial { get; private set; }

    /// <summary>Why the receiver leaves messages with this sender. One message for each marker asks again.</summary>
    public Deferral Deferral { get; private set; }

    /// <summary>Whether nothing is sent, because the link is drained for a measurement.</summary>
    public bool IsPaused { get; set; }

    public bool HasUnacknowledged => _first <= Last || _open?.Count > 0;

    /// <summary>Whether segments wait to be sent again.</summary>
    public bool IsRewound => _next <= Last;

    /// <summary>The bytes that are on their way, or in the mailbox of a target that confirms them.</summary>
    public long BytesInLink => PositionOf(_next) - PositionOf(_first);

    public long BytesInFlight => BytesInLink + _openBytes;

    public int SegmentsInFlight => (int)(_next - _first) + (_open?.Count ?? 0);

    /// <summary>The lowest number whose message has not ended, or the next number if there is none.</summary>
    public long Lowest
    {
        get
        {
            for (var i = 0; i < _open?.Count; i++)
            {
                if (_open[i].Segment.IsWanted)
                    return _open[i].Number;
            }
            for (_firstWanted = Math.Max(_firstWanted, _first); _firstWanted <= Last; _firstWanted++)
            {
                if (this[_firstWanted].IsWanted)
                    break;
            }
            return _firstWanted;
        }
    }

    /// <summary>The next segment to send again. Use it only while <see cref="IsRewound"/> is true.</summary>
    public ref Segment<TItem> Next => ref this[_next];

    private ref Segment<TItem> this[long number] => ref _ring[number & (_ring.Length - 1)];

    /// <summary>Returns whether a segment may leave now. One that is larger than the window leaves alone.</summary>
    public bool HasRoom(int bytes, SessionPolicy policy) => !IsPaused
        && !_hasAsked
        && (SegmentsInFlight == 0
            || (BytesInFlight + bytes <= Window.Bytes(policy) && SegmentsInFlight < Window.Messages(policy)));

    /// <summary>Returns the size of the next new segment of a message.</summary>
    public int NextBytes(Pending<TItem> message, int chunkBytes) =>
        Math.Min(chunkBytes, message.Bytes - (message == Partial ? _partialOffset : 0));

    /// <summary>Numbers the next bytes of a message. They become the <see cref="Next"/> segment.</summary>
    public void Add(Pending<TItem> message, int bytes)
    {
        var offset = message == Partial ? _partialOffset : 0;
        if (++Last - _first >= _ring.Length)
            Grow();
        this[Last] = new() { Message = message, Offset = offset, Bytes = bytes, Position = _bytesAdded };
        _bytesAdded += bytes;
        (Partial, _partialOffset) = (offset + bytes < message.Bytes ? message : null, offset + bytes);
    }

    /// <summary>
    /// Skips a number for the ended <see cref="Partial"/> message, so that the peer frees its chunks.
    /// </summary>
    public void AbandonPartial()
    {
        Add(Partial!, 0);
        Partial = null;
    }

    /// <summary>Records that the <see cref="Next"/> segment is sent, and returns its number.</summary>
    /// <param name="marker">The first marker that will follow it.</param>
    public long Send(long marker)
    {
        Next.JudgedBy = marker;
        _hasAsked = Deferral != Deferral.None;
        return After = _next++;
    }

    /// <summary>Passes over the <see cref="Next"/> segment, whose message has ended.</summary>
    public void Skip() => _next++;

    /// <summary>Applies a valid report.</summary>
    /// <param name="report">The report.</param>
    /// <param name="settle">Called once for each segment with its final status, in order.</param>
    /// <returns>The number and size of the segments that have left the window.</returns>
    public (int Segments, long Bytes) OnReport(in StreamReport report, Action<Segment<TItem>, DeliveryStatus> settle)
    {
        if (report.Received >= _received)
        {
            _hasAsked &= report.Received == _received && report.Deferral != Deferral.None;
            (_received, Deferral) = (report.Received, report.Deferral);
            (_next, After) = (Math.Max(_next, _received + 1), Math.Max(After, _received));
        }
        var (segments, bytes) = (SegmentsInFlight, BytesInFlight);
        var exceptions = new StatusCursor(report);
        SettleOpen(ref exceptions, report.Through, settle);
        for (; _first <= report.Through; _first++)
        {
            var segment = this[_first];
            this[_first] = default;
            if (!TrySettle(segment, exceptions.StatusOf(_first), settle))
            {
                (_open ??= []).Add((_first, segment));
                _openBytes += segment.Bytes;
            }
        }
        return (segments - SegmentsInFlight, bytes - BytesInFlight);
    }

    /// <summary>Goes back to the first missing number, if a marker that was sent after it has arrived.</summary>
    /// <param name="marker">The acknowledged marker.</param>
    /// <returns>
    /// Whether the <see cref="Next"/> segment was lost. Later ones may only have arrived behind it, and deferred ones
    /// did arrive.
    /// </returns>
    public bool RewindIfMissing(long marker)
    {
        var missing = _received + 1;
        while (missing < _next && !this[missing].IsWanted)
            missing++;
        if (missing == _next || this[missing].JudgedBy > marker)
            return false;
        (_next, After, _hasAsked) = (missing, _received, false);
        return missing == _received + 1 && Deferral == Deferral.None;
    }

    /// <summary>
    /// Returns the messages that have segments here, in order. A large one is returned several times.
    /// </summary>
    public IEnumerable<Pending<TItem>> Messages()
    {
        foreach (var (_, segment) in _open ?? [])
            yield return segment.Message;
        for (var number = _first; number <= Last; number++)
            yield return this[number].Message;
        if (Partial is { } partial)
            yield return partial;
    }

    /// <summary>Releases a large ring if it is empty.</summary>
    public void Trim()
    {
        if (_first > Last && _ring.Length > MaxIdleRing)
            _ring = [];
    }

    private static bool TrySettle(
        in Segment<TItem> segment, DeliveryStatus status, Action<Segment<TItem>, DeliveryStatus> settle)
    {
        if (!segment.IsWanted)
            return true;
        if (status != DeliveryStatus.Open)
            settle(segment, status);
        return status != DeliveryStatus.Open;
    }

    private void SettleOpen(ref StatusCursor exceptions, long through, Action<Segment<TItem>, DeliveryStatus> settle)
    {
        if (_open is not { Count: > 0 } open)
            return;
        var kept = 0;
        for (var i = 0; i < open.Count; i++)
        {
            var (number, segment) = open[i];
            if (TrySettle(segment, number <= through ? exceptions.StatusOf(number) : DeliveryStatus.Open, settle))
                _openBytes -= segment.Bytes;
            else
                open[kept++] = open[i];
        }
        open.RemoveRange(kept, open.Count - kept);
    }

    private long PositionOf(long number) => number <= Last ? this[number].Position : _bytesAdded;

    private void Grow()
    {
        var larger = new Segment<TItem>[Math.Max(_ring.Length * 2, MinRing)];
        for (var number = _first; number < Last; number++)
            larger[number & (larger.Length - 1)] = this[number];
        _ring = larger;
    }

    // Finds the status of ascending numbers. Each range is visited once.
    private struct StatusCursor(StreamReport report)
    {
        private int _at;

        public DeliveryStatus StatusOf(long number)
        {
            var ranges = report.Exceptions;
            while (_at < ranges.Length && ranges[_at].Last < number)
                _at++;
            return _at < ranges.Length && ranges[_at].First <= number ? ranges[_at].Status : DeliveryStatus.Delivered;
        }
    }
}

/// <summary>What one sequence number stands for: a whole message, or a chunk of a large one.</summary>
internal struct Segment<TItem>
{
    public Pending<TItem> Message;
    public int Offset;
    public int Bytes;

    // The bytes of all earlier segments of the stream.
    public long Position;

    // The first marker after the segment was last sent. If that marker arrived and the segment did not, it is missing.
    public long JudgedBy;
    public int Retries;

    public readonly bool IsWanted => Message.State == PendingState.InFlight;

    public readonly bool IsChunk => Bytes != Message.Bytes;

    public readonly bool IsLast => Offset + Bytes == Message.Bytes;
}
