using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Streams;

/// <summary>
/// The sending side of one stream. It numbers segments, and keeps them until they are acknowledged. After a loss it
/// resends everything from the first missing sequence number on (go-back-N), because the receiver discards anything
/// that arrives after a gap. Not thread-safe.
/// </summary>
/// <remarks>
/// To give up a message, end it in its queue. The stream then skips the message's segments. They stay in the window
/// until the receiver has learned from <see cref="Lowest"/> that they were given up.
/// </remarks>
internal sealed class OutboundStream<TItem>(MessageClass of)
{
    private const int MinRing = 16;
    private const int MaxIdleRing = 256;

    // The first chunk of a message that needs a reservation on the receiver. It is sent again and again until there is
    // room, so a full chunk would take the bandwidth from the messages that must finish first.
    private const int OpeningBytes = 64;

    // A ring buffer of the segments with the sequence numbers _first to Last.
    private Segment<TItem>[] _ring = [];
    private long _first = 1;
    private long _firstWanted = 1;
    private long _next = 1;
    private long _bytesAdded;

    // Segments below _first that the target has not confirmed yet, in order.
    private List<Overtaken<TItem>>? _open;
    private OvertakenLoad _overtakenLoad;
    private WindowProbe _probe;

    // For each class, the latest sequence number of a reply to an actor. The stream may carry those of other classes.
    private readonly long[] _lastToActor = new long[3];

    private int _partialOffset;
    private bool _isRetryInFlight;

    public MessageClass Class => of;

    public StreamWindow Window { get; } = new(of == MessageClass.Bulk);

    /// <summary>The highest sequence number that was assigned, or 0 if no segment was added yet.</summary>
    public long Last { get; private set; }

    /// <summary>
    /// The sequence number that was sent just before the next segment, see <see cref="StreamPosition.After"/>.
    /// </summary>
    public long After { get; private set; }

    /// <summary>The highest sequence number that the receiver is known to have.</summary>
    public long Received { get; private set; }

    /// <summary>
    /// The large message that is only partly split into chunks so far, or null if there is no such message.
    /// </summary>
    public Pending<TItem>? Partial { get; private set; }

    /// <summary>
    /// Why the receiver cannot accept this stream's next message yet, or <c>None</c> if it can. During a deferral, the
    /// stream sends only a single segment after each acknowledged marker, as a retry.
    /// </summary>
    public Deferral Deferral { get; private set; }

    /// <summary>When to report the <see cref="Deferral"/>, if it lasts. Null once it has been reported.</summary>
    public TimeSpan? ReportDeferralAt { get; set; }

    /// <summary>Whether sending is paused to let the link drain for a round-trip measurement.</summary>
    public bool IsPaused { get; set; }

    public bool HasUnacknowledged => _first <= Last || _open?.Count > 0;

    /// <summary>Whether the receiver has a message of this stream that its target has not confirmed yet.</summary>
    public bool HasUnconfirmed => _first <= Received || _open?.Count > 0;

    /// <summary>Whether the next message may pass the full window, see <see cref="WindowProbe"/>.</summary>
    public bool MayProbe => _probe.IsAllowed;

    /// <summary>When to call <see cref="UpdateProbe"/> again, or null if only events can change anything.</summary>
    public TimeSpan? ProbeDueAt => _probe.DueAt;

    /// <summary>Whether the stream waits for a missing target, and none of its frames is on the way.</summary>
    public bool IsAtRest => Deferral == Deferral.NoTarget && !_isRetryInFlight && After == Received;

    /// <summary>
    /// Grows when a report shows that the target has confirmed a message that was waiting for it. Chunks, replies and
    /// bulk messages are delivered without the target, so they do not count.
    /// </summary>
    public long Confirmations { get; private set; }

    /// <summary>The bytes that size the window: those of the segments that have ended.</summary>
    /// <remarks>A reply's chunks count when they arrive, because the target may confirm nothing without it.</remarks>
    public long CarriedBytes { get; private set; }

    /// <summary>Whether segments wait to be sent again.</summary>
    public bool IsRewound => _next <= Last;

    /// <summary>Whether the stream has sent all its segments, and nothing but its window holds back the next.</summary>
    public bool IsFlowing => !IsRewound && Partial is null && !IsPaused && Deferral == Deferral.None;

    /// <summary>Since when messages have waited for a higher class. Null if none waits.</summary>
    public TimeSpan? YieldsSince { get; set; }

    /// <summary>
    /// The bytes that are in transit, or that are in the mailbox of a target that must still confirm them.
    /// </summary>
    public long BytesInLink => PositionOf(_next) - PositionOf(_first);

    /// <summary>The bytes that were sent and are not known to have arrived.</summary>
    public long BytesInTransit => PositionOf(_next) - PositionOf(Received + 1);

    public long BytesInFlight => BytesInLink + _overtakenLoad.Bytes;

    public int SegmentsInFlight => (int)(_next - _first) + _overtakenLoad.Segments;

    /// <summary>
    /// The lowest sequence number whose message is still in flight, or the next number to assign if no message is in
    /// flight.
    /// </summary>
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

    /// <summary>
    /// Returns whether the window has room for a segment. A segment that is larger than the window may be sent when
    /// nothing else is in flight.
    /// </summary>
    /// <remarks>
    /// A message that has begun, or is sent again, never waits for confirmations. The target may be awaiting it, or may
    /// have failed on an earlier message, which only the confirmation of a later one shows.
    /// </remarks>
    public bool HasRoom(int bytes, SessionPolicy policy)
    {
        var (segments, inFlight) = Partial is null && !IsRewound
            ? (SegmentsInFlight, BytesInFlight)
            : (_next - 1 - Received, BytesInTransit);
        var fits = inFlight + bytes <= Window.Bytes(policy) && segments < Window.Messages(policy);
        return !IsPaused && !_isRetryInFlight && (fits || segments == 0 || MayProbe);
    }

    /// <summary>Allows a probe if the receiver has had everything for a while, and nothing was confirmed.</summary>
    public void UpdateProbe(bool isWindowFull, SessionPolicy policy, TimeSpan now) =>
        _probe.Update(isWindowFull && Received == Last && !MayProbe, policy, now);

    /// <summary>Returns how much of the window is free.</summary>
    public (int Messages, long Bytes) Room(SessionPolicy policy) =>
        (Window.Messages(policy) - SegmentsInFlight, Window.Bytes(policy) - BytesInFlight);

    /// <summary>Returns whether less than a quarter of the window is free.</summary>
    public bool IsNearlyFull(SessionPolicy policy) =>
        4 * BytesInFlight > 3L * Window.Bytes(policy) || 4L * SegmentsInFlight > 3L * Window.Messages(policy);

    /// <summary>Returns whether the receiver still lacks a reply to an actor, of a class, from this stream.</summary>
    public bool CarriesReplyToActor(MessageClass ofReply)
    {
        if (Partial is { Reply: ReplyKind.ToActor } partial && partial.Class == ofReply)
            return true;
        for (var number = _lastToActor[ofReply.Index]; number > Received; number--)
        {
            if (this[number] is { IsWanted: true, Message: { Reply: ReplyKind.ToActor } reply }
                && reply.Class == ofReply)
                return true;
        }
        return false;
    }

    /// <summary>Returns the size of the next new segment of a message.</summary>
    public int NextBytes(Pending<TItem> message, int chunkBytes) => Math.Min(
        chunkBytes,
        message == Partial ? message.Bytes - _partialOffset
            : message.Bytes > Math.Max(chunkBytes, ReassemblyBudget.FreeBytes) ? OpeningBytes
            : message.Bytes);

    /// <summary>
    /// Creates a segment from the next bytes of a message and gives it a sequence number. It becomes the
    /// <see cref="Next"/> segment.
    /// </summary>
    public void Add(Pending<TItem> message, int bytes)
    {
        var offset = message == Partial ? _partialOffset : 0;
        if (offset == 0)
            _probe.OnSent();
        if (++Last - _first >= _ring.Length)
            Grow();
        this[Last] = new() { Message = message, Offset = offset, Bytes = bytes, Position = _bytesAdded };
        _bytesAdded += bytes;
        if (message.Reply == ReplyKind.ToActor)
            _lastToActor[message.Class.Index] = Last;
        (Partial, _partialOffset) = (offset + bytes < message.Bytes ? message : null, offset + bytes);
    }

    /// <summary>
    /// Abandons the <see cref="Partial"/> message after it was given up. This uses up a sequence number that is never
    /// sent. The skipped number tells the peer to discard the chunks that it has of the message.
    /// </summary>
    public void AbandonPartial()
    {
        Add(Partial!, 0);
        Partial = null;
    }

    /// <summary>
    /// Gives up messages that the receiver does not have, so that they can be sent anew, and returns them.
    /// </summary>
    /// <param name="mayWithdraw">
    /// Gets a message and whether all of it was sent, and returns whether to give it up. A frame that the network has
    /// delayed can still deliver a message of which all was sent.
    /// </param>
    public IReadOnlyList<Pending<TItem>> Withdraw(Func<Pending<TItem>, bool, bool> mayWithdraw)
    {
        List<Pending<TItem>>? withdrawn = null;
        if (Partial is { State: PendingState.InFlight } partial && mayWithdraw(partial, false))
        {
            withdrawn = [partial];
            AbandonPartial();
        }
        var firstMissing = Deferral == Deferral.NoTarget ? Received + 1 : _next;
        for (var number = Last; number >= _first && (number >= firstMissing || withdrawn is not null); number--)
        {
            ref var segment = ref this[number];
            if (segment is { IsWanted: true, IsLast: true } && number >= firstMissing
                && mayWithdraw(segment.Message, true))
                (withdrawn ??= []).Add(segment.Message);
            segment.IsWithdrawn |= segment.Message == withdrawn?[^1];
        }
        return withdrawn ?? (IReadOnlyList<Pending<TItem>>)[];
    }

    /// <summary>
    /// Withdraws a message whose chunks the receiver has discarded, and all messages behind it, so that they keep their
    /// order. None of them can still arrive, because the receiver never accepts that message's next chunk.
    /// </summary>
    public IReadOnlyList<Pending<TItem>> WithdrawRevoked()
    {
        if (Deferral != Deferral.Revoked || Received == Last
            || this[Received + 1] is not { IsWanted: true, Offset: > 0 })
            return [];
        _next = Received + 1;
        After = Received;
        _isRetryInFlight = false;
        return Withdraw(static (_, _) => true);
    }

    /// <summary>Records that the <see cref="Next"/> segment is sent, and returns its number.</summary>
    /// <param name="marker">The number of the first marker that will be sent after the segment.</param>
    public long Send(long marker)
    {
        Next.JudgedBy = marker;
        _isRetryInFlight = Deferral != Deferral.None;
        return After = _next++;
    }

    /// <summary>Skips the <see cref="Next"/> segment, because its message has ended.</summary>
    public void Skip() => _next++;

    /// <summary>Removes from the window the segments whose final status the receiver has reported.</summary>
    /// <param name="report">This stream's part of an acknowledgement. It must already be validated.</param>
    /// <param name="settle">
    /// Called in order with each removed segment and its final status, unless the segment's message has already ended.
    /// </param>
    /// <param name="policy">The settings of the session.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <returns>The number and size of the segments that have ended.</returns>
    public (int Segments, long Bytes) OnReport(
        in StreamReport report, Action<Segment<TItem>, DeliveryStatus> settle, SessionPolicy policy, TimeSpan now)
    {
        var awaited = _first <= Received ? _first : 0; // It has arrived, so only the target can be holding it up.
        if (report.Received >= Received)
        {
            for (var number = Received + 1; number <= report.Received; number++)
                CarriedBytes += this[number].IsChunkOfReply ? this[number].Bytes : 0;
            _isRetryInFlight &= report.Received == Received && report.Deferral != Deferral.None;
            (Received, Deferral) = (report.Received, report.Deferral);
            (_next, After) = (Math.Max(_next, Received + 1), Math.Max(After, Received));
        }
        var exceptions = new StatusCursor(report);
        var ended = SettleOpen(ref exceptions, report.Through, settle, now);
        for (; _first <= report.Through; _first++)
        {
            var segment = this[_first];
            this[_first] = default;
            var status = exceptions.StatusOf(_first);
            if (_first == awaited && segment.IsWanted && status is DeliveryStatus.Delivered or DeliveryStatus.Open)
                Confirmations++; // Open means that the target has confirmed a later message.
            if (!TrySettle(segment, status, settle))
                (_open ??= []).Add(new(_first, segment, now));
            else
                ended = (ended.Segments + 1, ended.Bytes + segment.Bytes);
        }
        if (_open is not null)
            _overtakenLoad.Update(_open, policy, now);
        if (ended.Segments > 0)
            _probe.OnProgress();
        return ended;
    }

    /// <summary>
    /// Rewinds the stream to the first missing sequence number, if a marker that was sent after that number has
    /// arrived.
    /// </summary>
    /// <param name="marker">The marker that has arrived.</param>
    /// <returns>
    /// True if the <see cref="Next"/> segment counts as lost. False if the stream was not rewound, if the receiver
    /// deferred the segment, or if the receiver may have discarded it only because of an earlier gap.
    /// </returns>
    public bool RewindIfMissing(long marker)
    {
        var missing = Received + 1;
        while (missing < _next && !this[missing].IsWanted)
            missing++;
        if (missing == _next || this[missing].JudgedBy > marker)
            return false;
        _next = missing;
        After = Received;
        _isRetryInFlight = false;
        return missing == Received + 1 && Deferral == Deferral.None;
    }

    /// <summary>
    /// Returns the message of each stored segment, in order. A message with several chunks is returned several times.
    /// </summary>
    public IEnumerable<Pending<TItem>> Messages()
    {
        foreach (var (_, segment, _) in _open ?? [])
            yield return segment.Message;
        for (var number = _first; number <= Last; number++)
            yield return this[number].Message;
        if (Partial is { } partial)
            yield return partial;
    }

    /// <summary>Frees the ring buffer if it is large and empty.</summary>
    public void Trim()
    {
        if (_first > Last && _ring.Length > MaxIdleRing)
            _ring = [];
    }

    private bool TrySettle(
        in Segment<TItem> segment, DeliveryStatus status, Action<Segment<TItem>, DeliveryStatus> settle)
    {
        if (segment.IsWanted && status == DeliveryStatus.Open)
            return false;
        CarriedBytes += segment.IsChunkOfReply ? 0 : segment.Bytes;
        if (segment.IsWanted)
            settle(segment, status);
        return true;
    }

    private (int Segments, long Bytes) SettleOpen(
        ref StatusCursor exceptions, long through, Action<Segment<TItem>, DeliveryStatus> settle, TimeSpan now)
    {
        if (_open is not { Count: > 0 } open)
            return default;
        var (kept, bytes) = (0, 0L);
        for (var i = 0; i < open.Count; i++)
        {
            var (number, segment, since) = open[i];
            var status = number <= through ? exceptions.StatusOf(number) : DeliveryStatus.Open;
            if (status == DeliveryStatus.Delivered)
                _overtakenLoad.OnConfirmed(since, now);
            if (status == DeliveryStatus.Delivered && segment.IsWanted)
                Confirmations++;
            if (TrySettle(segment, status, settle))
                bytes += segment.Bytes;
            else
                open[kept++] = open[i];
        }
        var ended = open.Count - kept;
        open.RemoveRange(kept, ended);
        return (ended, bytes);
    }

    private long PositionOf(long number) => number <= Last ? this[number].Position : _bytesAdded;

    private void Grow()
    {
        var larger = new Segment<TItem>[Math.Max(_ring.Length * 2, MinRing)];
        for (var number = _first; number < Last; number++)
            larger[number & (larger.Length - 1)] = this[number];
        _ring = larger;
    }

    // Looks up the status of an ascending series of sequence numbers in a single pass over the ranges.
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

/// <summary>The data that one sequence number covers: a whole message, or a chunk of a large message.</summary>
internal struct Segment<TItem>
{
    public Pending<TItem> Message;
    public int Offset;
    public int Bytes;

    // The bytes of all earlier segments of the stream.
    public long Position;

    // The first marker sent after the segment's last transmission. If that marker arrived and the segment did not, the
    // segment is missing.
    public long JudgedBy;
    public int Retries;

    // Whether the message has moved to another stream.
    public bool IsWithdrawn;

    public readonly bool IsWanted => Message.State == PendingState.InFlight && !IsWithdrawn;

    public readonly bool IsChunk => Bytes != Message.Bytes;

    public readonly bool IsChunkOfReply => IsChunk && Message.Reply != ReplyKind.None;

    public readonly bool IsLast => Offset + Bytes == Message.Bytes;
}
