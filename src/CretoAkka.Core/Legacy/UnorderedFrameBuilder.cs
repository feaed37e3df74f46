using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links;

/// <summary>
/// Builds the frames of wire versions 1 to 3. All message classes share one range of sequence numbers, the receiver
/// delivers each message as it arrives, and only lost messages are sent again.
/// </summary>
internal sealed class UnorderedFrameBuilder<TItem> : FrameBuilder<TItem>
{
    private readonly ulong _nonce;
    private readonly SessionSender<Pending<TItem>> _sender;
    private readonly Queue<LostMessage<Pending<TItem>>> _lost = [];
    private readonly Transfer<TItem> _transfer = new();

    // The frame that is being filled. A bulk message has a frame of its own.
    private readonly List<Numbered<TItem>> _messages = [];
    private int _bytes;
    private bool _isBulk;

    public UnorderedFrameBuilder(Outbox<TItem> outbox, ulong nonce, long incarnation)
        : base(outbox, incarnation)
    {
        _nonce = nonce;
        _sender = new(Policy, nonce, incarnation);
    }

    public override MarkerSchedule Markers => _sender.Schedule;

    public override int Outstanding => _sender.OutstandingMessages;

    public override bool HasRoomForAll => Outstanding + Queue.Count <= Policy.WindowMessages
        && (_sender.OutstandingBytes + Queue.Bytes <= _sender.WindowBytes || Outstanding + Queue.Count == 1);

    public override bool CanSendNew =>
        !AwaitsLossReport && (Head is { } head ? _sender.HasRoom(FirstBytes(head)) : MayContinueTransfer);

    public override bool HasBatch => _lost.Count > 0 || (Queue.TrickleHead is { } head && _sender.HasRoom(head.Bytes));

    protected override int FramesPerAck => Policy.FramesPerAck(Policy.WindowMessages, _sender.WindowBytes);

    // While the circuit is not closed, the most important messages are sent first.
    private Pending<TItem>? Head => IsClosed ? Queue.Head : Queue.TrickleHead;

    private bool MayContinueTransfer => _transfer.IsWaiting && Queue.Head is null && _sender.HasRoom(_transfer.Bytes);

    public override void ApplySettings(SessionPolicy changed) => _sender.Follow(changed);

    public override void AwaitLossReport() => AwaitsLossReport = Outstanding > 0;

    public override TimeSpan MarkerDueAt(TimeSpan timeout) => _sender.MarkerDueAt(timeout);

    // Whether to give up a message is normally decided when it is reported lost. A large message that waits to send its
    // next part has nothing in flight and so cannot be reported lost. It is checked here instead.
    public override void DropObsoletePartial(TimeSpan now)
    {
        if (_transfer.Message is not { } message)
            return;
        if (message.State == PendingState.Ended)
            _transfer.End(isComplete: false); // The message expired while the circuit was open.
        else if (_transfer.IsWaiting && Outbox.WhyGiveUp(message, null, now) is { } outcome)
            End(message, outcome);
    }

    public override List<LinkFrame<TItem>>? Build(int maxFrames, TimeSpan now)
    {
        List<LinkFrame<TItem>>? frames = null;
        var maxBytes = IsClosed ? _sender.FrameBytes : Policy.FrameBytes;
        while ((frames?.Count ?? 0) < maxFrames && Outbox.Transport.IsUp)
        {
            StartFrame();
            while (_messages.Count < MaxFrameMessages && !_isBulk && TryAddNext(maxBytes, now))
                continue;
            if (_messages.Count == 0)
                break;
            (frames ??= new(1)).Add(Frame([.. _messages], _isBulk));
        }
        return frames;
    }

    public override List<LinkFrame<TItem>> BuildBatch(int maxBytes, TimeSpan now, out int bytes)
    {
        StartFrame();
        while (!_isBulk && (TryAddLost(maxBytes, now) || (_lost.Count == 0 && TryAddWaiting(maxBytes))))
            continue;
        bytes = _bytes;
        return [.. _messages.Chunk(MaxFrameMessages).Select(messages => Frame([.. messages], _isBulk))];
    }

    public override AckOutcome OnAck(in Acknowledgement acknowledgement, TimeSpan now)
    {
        var outstanding = _sender.OutstandingBytes;
        var result = _sender.Take(acknowledgement, now);
        AcknowledgedBytes += outstanding - _sender.OutstandingBytes;
        foreach (var message in result.Delivered)
        {
            Queue.OnAcknowledged(message.Class, now);
            if (!_transfer.TryContinue(message))
                End(message, PendingOutcome.Delivered);
            if (IsBulk(message))
                Outbox.CountBulk(arrived: true, now);
        }
        EndUndeliverable(result);
        foreach (var lost in result.Lost)
        {
            _lost.Enqueue(lost);
            if (IsBulk(lost.Item))
                Outbox.CountBulk(arrived: false, now);
        }
        if (result.Settled.Count > 0)
            AwaitsLossReport = false;
        return new(result.Verdict, result.Settled, result.Delivered.Count > 0);
    }

    public override void Requeue(TimeSpan now)
    {
        Outbox.Requeue(_sender.Drain(), now);
        if (_transfer.IsWaiting)
            Outbox.Requeue([_transfer.Message!], now);
    }

    protected override LinkFrame<TItem> AddMarker(LinkFrame<TItem> frame, TimeSpan timeout, TimeSpan now) =>
        frame with { Marker = _sender.Mark(now, timeout) };

    protected override LinkFrame<TItem> EmptyFrame() => Frame([], isBulk: false);

    private static bool IsBulk(Pending<TItem> message) => message.Class == MessageClass.Bulk;

    private void StartFrame()
    {
        _messages.Clear();
        _bytes = 0;
        _isBulk = false;
    }

    private bool TryAddNext(int maxBytes, TimeSpan now)
    {
        if (TryAddLost(maxBytes, now))
            return true;
        if (_lost.Count > 0 || AwaitsLossReport || !Outbox.Pace.Allows(now))
            return false;
        if (TryAddNextPart())
            return true;
        if ((_messages.Count == 0 && IsHeldBack(maxBytes)) || !TryAddWaiting(maxBytes))
            return false;
        Outbox.Pace.Take();
        return true;
    }

    private bool TryAddLost(int maxBytes, TimeSpan now)
    {
        while (_lost.TryPeek(out var lost))
        {
            if (!TryGiveUp(lost, now) && !Fits(lost.Item, maxBytes))
                return false;
            _lost.Dequeue();
            if (_sender.Resend(lost.Number))
                return Add(lost.Number, lost.Item);
        }
        return false;
    }

    private bool TryAddWaiting(int maxBytes)
    {
        while (Head is { } large && large.Bytes > Policy.UnorderedMaxBytes)
            Outbox.Fail(large, DeliveryStatus.TooLarge);
        if (Head is not { } head || !_sender.HasRoom(FirstBytes(head)) || !Fits(head, maxBytes))
            return false;
        Outbox.Dequeue(head);
        if (PartsOf(head) is > 1 and var parts)
            _transfer.Begin(head, new(_sender.Highest + 1, 0, parts));
        return Add(_sender.Add(head, FirstBytes(head), counts: !IsBulk(head)), head);
    }

    private bool TryAddNextPart()
    {
        if (!IsClosed || _bytes > 0 || !MayContinueTransfer)
            return false;
        _transfer.OnPartSent();
        return Add(_sender.Add(_transfer.Message!, _transfer.Bytes, counts: false), _transfer.Message!);
    }

    private bool Add(long number, Pending<TItem> message)
    {
        _messages.Add(new(number, message.Item));
        _bytes += message.Bytes;
        _isBulk = IsBulk(message);
        return true;
    }

    private bool Fits(Pending<TItem> message, int maxBytes) =>
        _bytes == 0 || (!IsBulk(message) && _bytes + message.Bytes <= maxBytes);

    // Only normal messages are held back to fill a frame. Critical messages must not wait, and a bulk message always
    // has a frame of its own.
    private bool IsHeldBack(int frameBytes) => Head is { Class: MessageClass.Normal } && WouldBeCutShort(
        frameBytes, (_sender.RoomMessages, Policy.WindowMessages), (_sender.RoomBytes, _sender.WindowBytes));

    private int PartsOf(Pending<TItem> message) =>
        IsBulk(message) && message.Bytes > Queue.MaxBulkBytes && Outbox.Transport.JoinsParts
            ? ((message.Bytes - 1) / Queue.MaxBulkBytes) + 1
            : 1;

    // The size of the message's first part, or of the whole message if it is not split.
    private int FirstBytes(Pending<TItem> message) => message.Bytes / PartsOf(message);

    private bool TryGiveUp(in LostMessage<Pending<TItem>> lost, TimeSpan now)
    {
        if (Outbox.WhyGiveUp(lost.Item, lost.Retries, now) is not { } outcome)
            return false;
        if (_sender.GiveUp(lost.Number))
            End(lost.Item, outcome);
        return true;
    }

    private void EndUndeliverable(AckResult<Pending<TItem>> result)
    {
        var unreadable = 0; // Both lists are sorted by sequence number, so one pass is enough.
        foreach (var message in result.Undeliverable)
        {
            var isUnreadable = unreadable < result.Unreadable.Count && result.Unreadable[unreadable] == message;
            if (isUnreadable)
                unreadable++;
            Outbox.Transport.NotTaken(message, isUnreadable);
            End(message, PendingOutcome.Exhausted);
        }
    }

    private void End(Pending<TItem> message, PendingOutcome outcome)
    {
        if (_transfer.Message == message)
            _transfer.End(isComplete: outcome == PendingOutcome.Delivered);
        Outbox.End(message, outcome);
    }

    private LinkFrame<TItem> Frame(ImmutableArray<Numbered<TItem>> messages, bool isBulk) =>
        new(_nonce, Incarnation, _sender.Lowest, 0, isBulk, messages)
        {
            Part = isBulk ? _transfer.Part : null,
            Abandoned = _transfer.Abandoned,
        };
}
