using System.Globalization;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using CretoAkka.Sessions.Inbound;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Legacy;

/// <summary>Receives the frames of wire versions 1 to 3, and delivers each message as it arrives.</summary>
internal sealed class UnorderedInbox : Inbox
{
    private readonly int _maxBytes;
    private readonly SessionReceiver _receiver;
    private readonly Unprocessed _unprocessed;

    // Created when the first part or fragment arrives, because most sessions have none.
    private PartJoiner? _parts;
    private Fragments? _fragments;

    public UnorderedInbox(NodeContext node, SessionPolicy policy, ulong nonce, long firstDelivery)
        : base(node, policy)
    {
        _maxBytes = node.Codec.MaxFrameBytes;
        _receiver = new(policy, nonce, node.Incarnation);
        _unprocessed = new(node.Deliveries, firstDelivery, policy.Span);
    }

    public override long NextDelivery => _unprocessed.Next;

    protected override TimeSpan? ReceiverDueAt => _receiver.AckDueAt;

    public override bool CanRead(Frame frame) => frame.Position is null;

    public override void Confirm(long delivery, TimeSpan now)
    {
        if (_unprocessed.Remove(delivery) is not var (number, bytes))
            return;
        _receiver.Accept(number, bytes, now);
        _receiver.Mark(_unprocessed.RemoveAnswerableMarker(), now);
    }

    protected override Acknowledgement OnAckDue(TimeSpan now) => _receiver.TakeAck();

    protected override bool OnFrame(Frame frame, TargetDispatcher dispatcher, TimeSpan timeout, TimeSpan now)
    {
        _receiver.Advance(frame.Lowest);
        _parts?.Abandon(frame.Abandoned);
        var arrival = new Arrival(dispatcher, dispatcher.Find(frame.Target), now);
        var hasNew = false;
        foreach (var payload in frame.Payloads)
        {
            // A frame with a fragment is never reported as new data, because a replayed fragment cannot be recognized
            // here: all fragments of a message share one sequence number, and IsNew is true for that number until the
            // last fragment has arrived.
            hasNew |= frame.Fragment is null && IsNew(payload);
            if (frame.Part is { } part)
                DeliverPart(payload, part, arrival);
            else if (frame.Fragment is { } fragment)
                DeliverFragment(payload, fragment, arrival);
            else
                Deliver(payload, frame.IsBulk, arrival);
        }
        if (frame.Marker != 0)
        {
            _unprocessed.Mark(frame.Marker);
            _receiver.Mark(_unprocessed.RemoveAnswerableMarker(), now);
        }
        if (frame.IsBulk)
            _receiver.DueBy(now); // The sender waits for this ack before its next bulk frame.
        return hasNew;
    }

    private bool IsNew(in Payload payload) => _receiver.IsNew(payload.Number) && !_unprocessed.IsOpen(payload.Number);

    // A bulk message is acknowledged as soon as it is told to the target, and a later confirmation has no effect.
    // Markers wait for earlier unconfirmed messages, so slow bulk processing would otherwise make markers time out. The
    // circuit would then open, and hold up urgent messages such as votes too.
    private void Deliver(in Payload payload, bool isBulk, in Arrival arrival)
    {
        if (NeedsConfirmation && arrival.Target is not null && !isBulk)
            DeliverForConfirmation(payload, arrival);
        else if (_receiver.Accept(payload.Number, payload.Bytes, arrival.Now) == Reception.New)
            DeliverAccepted(payload, arrival);
    }

    private void DeliverAccepted(in Payload payload, in Arrival arrival)
    {
        var delivery = NeedsConfirmation ? _unprocessed.NextNumber() : (long?)null;
        if (arrival.Target is null)
            _receiver.Undeliverable(payload.Number);
        else if (arrival.Dispatcher.Dispatch(payload, arrival.Target, delivery) == Dispatched.Unreadable)
            _receiver.Unreadable(payload.Number);
    }

    // A message is acknowledged only after the target has confirmed it. A retransmission is not delivered again,
    // whether the original is still unconfirmed or already processed.
    private void DeliverForConfirmation(in Payload payload, in Arrival arrival)
    {
        if (!_receiver.IsNew(payload.Number) || _unprocessed.Add(payload.Number, payload.Bytes) is not { } delivery)
            return;
        var dispatched = arrival.Dispatcher.Dispatch(payload, arrival.Target!, delivery);
        if (dispatched != Dispatched.ToTarget)
            Confirm(delivery, arrival.Now);
        if (dispatched == Dispatched.Unreadable)
            _receiver.Unreadable(payload.Number);
    }

    // Handles one part of a bulk message. If the target actor is missing, the part is reported as undeliverable at
    // once, so the sender learns of the problem before it has sent the whole message.
    private void DeliverPart(in Payload payload, MessagePart part, in Arrival arrival)
    {
        if (_receiver.Accept(payload.Number, payload.Bytes, arrival.Now) != Reception.New)
            return;
        _parts ??= new PartJoiner(_maxBytes);
        if (arrival.Target is null)
        {
            _parts.Abandon(part.First);
            _receiver.Undeliverable(payload.Number);
        }
        else if (!_parts.TryAdd(payload.Number, part, payload.Data.Span, out var whole))
            RefuseToJoin(payload, arrival);
        else if (whole is not null)
            DeliverAccepted(payload with { Data = whole, IsUnshared = true }, arrival);
    }

    private void DeliverFragment(in Payload payload, Fragment fragment, in Arrival arrival)
    {
        if (!IsNew(payload))
            return; // A copy of an earlier fragment must not displace the message that is being joined.
        if (!Fragments.IsValid(payload, fragment, _maxBytes))
        {
            _receiver.Accept(payload.Number, payload.Bytes, arrival.Now);
            RefuseToJoin(payload, arrival);
        }
        else if ((_fragments ??= new()).Join(payload, fragment) is { } whole)
            Deliver(whole, isBulk: false, arrival);
    }

    private void RefuseToJoin(in Payload payload, in Arrival arrival)
    {
        _receiver.Unreadable(payload.Number);
        arrival.Dispatcher.ReportUnreadable(payload.Manifest, string.Create(CultureInfo.InvariantCulture,
            $"its parts do not fit together, or are longer than {_maxBytes} bytes in total"));
    }
}
