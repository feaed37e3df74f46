using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;
using CretoAkka.References;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Outbound;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Lets the messages of a healthy peer skip the state machine, the wait in the queue, and the check of all deadlines.
/// Used only by the circuit's actor.
/// </summary>
/// <remarks>
/// <para>
/// The channel opens the path when it has advanced and nothing waits. Any event that the path does not take closes it.
/// The path has no rules of its own: the link numbers each message within its window, and the inbound session delivers
/// it. Only <see cref="PeerChannel.Advance"/> is put off, and at most for as long as an acknowledgement may wait.
/// </para>
/// <para>
/// The path runs in the actor, and not on the thread of the caller or the connection. So it needs no lock, and a slow
/// serializer or constructor holds up nothing but the messages of its own peer.
/// </para>
/// </remarks>
internal sealed class ShortPath(
    CircuitGate gate, NodeContext node, SendQueue queue, ChannelReceiver receiver, ChannelScheduler scheduler,
    IActorContext context)
{
    // So many frames after each opening are accounted for at once. Only the counters of a busy peer lag.
    private const int PromptFrames = 8;

    // How long a message may wait for the next ones in the mailbox to share its frame.
    private static readonly TimeSpan MaxFrameWait = TimeSpan.FromMilliseconds(1);

    private OutboundSession? _session; // Null if this node only receives from the peer.
    private TimeSpan _maxDelay;
    private TimeSpan _dueAt; // When the timer wakes the actor.
    private TimeSpan _markerAt;
    private TimeSpan _sendsUntil; // A later message would carry the marker.
    private TimeSpan? _frameBeganAt;
    private (IAck Ack, IActorRef Sender, TimeSpan At)? _postponed;
    private int _promptFrames;
    private bool _showsNothingInFlight;

    public bool IsOpen { get; private set; }

    /// <summary>Opens the path, unless something waits or fails.</summary>
    /// <param name="session">The session in which this node sends, if there is one.</param>
    /// <param name="policy">The settings of the sessions.</param>
    /// <param name="dueAt">The time for which the channel has just set its timer.</param>
    public void Open(OutboundSession? session, SessionPolicy policy, TimeSpan? dueAt)
    {
        _session = session;
        if (!IsHealthy() || scheduler.IsFlushScheduled || queue.HasWaitingSenders)
            return;
        (_maxDelay, _dueAt, _promptFrames) = (policy.AckWithin, dueAt ?? TimeSpan.MaxValue, PromptFrames);
        _markerAt = session?.NextMarkerAt ?? TimeSpan.Zero;
        _sendsUntil = _markerAt - policy.MarkerLead;
        IsOpen = true;
    }

    /// <summary>Closes the path, sends the messages that have passed, and applies the latest acknowledgement.</summary>
    public void Close()
    {
        IsOpen = false;
        if (_frameBeganAt is not null)
            SendFrame(gate.Now);
        ApplyPostponedAck();
    }

    /// <summary>Sends a message that wants no receipt, while the path is open.</summary>
    /// <returns>False if the message was not handled. The path must then be closed.</returns>
    public bool TrySend(Send message)
    {
        var now = gate.Now;
        if (IsOverdue(now) || now >= _sendsUntil || (_frameBeganAt is null && !IsHealthy())
            || !node.Traits.TryGet(message.Payload, message.Traits, out var traits, out _))
            return false;
        AdvanceBy(Times.Min(_markerAt, now + _maxDelay), now);
        _frameBeganAt ??= now;
        var localTarget = message.Route is null ? null : receiver.LocalTarget(now);
        if (queue.Add(message, traits, receiptTo: null, localTarget, new(_session, now)) is Rejected refusal)
            AskFailures.OnRefused(gate.Peer, message.Payload, message.Route, refusal.Reason);
        if (queue.Burst.Messages > 0)
        {
            scheduler.ScheduleFlush(); // The message waits in the queue after all.
            Close();
            return true;
        }
        gate.Peer.Counters.ShortSends++;
        if (!LiveActor.HasNextMessage(context) || now - _frameBeganAt >= MaxFrameWait)
            SendFrame(now);
        return true;
    }

    /// <summary>Handles an acknowledgement, or a frame of the present session, while the path is open.</summary>
    /// <returns>
    /// False if the message was not handled. If it was, and has closed the path, advance the channel.
    /// </returns>
    public bool TryReceive(ISessionMessage message, IActorRef sender)
    {
        var (now, frame) = (gate.Now, message as IFrame);
        if (IsOverdue(now) || (frame is null ? message is not IAck : receiver.Session?.Continues(frame) != true))
            return false;
        if (_frameBeganAt is not null)
            SendFrame(now);
        AdvanceBy(now + _maxDelay, now);
        gate.Peer.Counters.ShortReceives++;
        if (_promptFrames == 0 && frame is { Ack: var ack } && (ack is null || _session?.MayPostpone(ack) == true))
        {
            _postponed = ack is null ? _postponed : (ack, sender, now); // It covers the earlier one.
            receiver.ReceiveWithoutAck(frame, sender, now);
        }
        else
        {
            ApplyPostponedAck();
            receiver.Receive(message, sender, now);
            if (!IsHealthy())
            {
                Close();
                return true;
            }
            if (_promptFrames > 0)
                Publish(now);
        }
        receiver.Session?.SendAck(now, mayWait: true);
        return true;
    }

    // A timer that is late must not hold up the deadlines while messages keep coming.
    private bool IsOverdue(TimeSpan now) => now - node.TimerLateness > _dueAt;

    private bool IsHealthy() => gate.Circuit is { State: CircuitState.Closed, IsSuspected: false }
        && (_session?.IsFlowing ?? queue.Messages.Count == 0);

    private void AdvanceBy(TimeSpan at, TimeSpan now)
    {
        if (at < _dueAt)
            scheduler.SetTimer(_dueAt = at, now);
    }

    private void SendFrame(TimeSpan now)
    {
        _frameBeganAt = null;
        _session!.SendPassed(now);
        if (_promptFrames > 0 || _showsNothingInFlight) // A program may wait until nothing is in flight.
            Publish(now);
    }

    private void Publish(TimeSpan now)
    {
        queue.Trim(now);
        (_promptFrames, _showsNothingInFlight) = (Math.Max(0, _promptFrames - 1), queue.Messages.InFlight == 0);
    }

    private void ApplyPostponedAck()
    {
        if (_postponed is not var (ack, sender, at))
            return;
        _postponed = null;
        _session!.OnAnswer(ack, sender, at);
    }
}
