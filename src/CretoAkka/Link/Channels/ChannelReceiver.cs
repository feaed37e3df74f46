using System.Buffers;
using Akka.Actor;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Detours;
using CretoAkka.Sessions.Inbound;
using CretoAkka.Sessions.Outbound;
using static CretoAkka.Sessions.ChannelProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Passes what a peer sends to the session that it is for, and tells the grace period of each sign of life. Used only
/// by the circuit's actor.
/// </summary>
internal sealed class ChannelReceiver(
    CircuitGate gate, NodeContext node, SendQueue queue, TargetFinder targets, Func<OutboundSession?> outbound,
    Func<InboundSession> createInbound)
{
    private DetourRef? _detour; // The sender of the latest message that came through a carrier.

    /// <summary>The session in which the peer sends. Null until its first message.</summary>
    public InboundSession? Session { get; private set; }

    private TimeSpan KeepAlive => node.Settings.Session.KeepAlive;

    /// <summary>Returns the actor of this node that the peer sends to, or null if that is unknown.</summary>
    /// <remarks>
    /// A peer whose frames have stopped may have restarted or removed this node, and then no longer knows that actor.
    /// One that uses an alias may have several targets on this node.
    /// </remarks>
    public IActorRef? LocalTarget(TimeSpan now) =>
        now - gate.Peer.Liveness.HeardAt <= 2 * KeepAlive && Session is { UsesAlias: false } ? targets.Last : null;

    /// <summary>Handles a message of either session while the circuit is closed.</summary>
    /// <returns>Whether the backlog must now leave at the drain rate.</returns>
    public bool Receive(ISessionMessage message, IActorRef sender, TimeSpan now)
    {
        var lastAckAt = gate.Peer.Liveness.LastAckAt;
        Dispatch(message, sender, now);
        return HasSuspectReturned(lastAckAt, now);
    }

    /// <summary>Handles a frame while the circuit is closed, but not the acknowledgement that rides on it.</summary>
    public void ReceiveWithoutAck(IFrame frame, IActorRef sender, TimeSpan now)
    {
        gate.Peer.Liveness.OnHeard(now);
        Deliver(frame, sender, now);
    }

    /// <summary>Handles a message of either session while the circuit is not closed.</summary>
    public void ReceiveWhileCutOff(ISessionMessage message, IActorRef sender, TimeSpan now)
    {
        var (wasSilent, process) = (gate.Peer.IsSilent(KeepAlive, now), Session?.Process ?? 0);
        var wasStuck = outbound() is { IsTargetStuck: true };
        var activity = Dispatch(message, sender, now);
        var isStuck = outbound() is { IsTargetStuck: true };
        var hasGoneOn = wasStuck && !isStuck; // This report may come in an acknowledgement that answers nothing.
        if ((activity == PeerActivity.None && !hasGoneOn) || MayBeReplayed(message, sender))
            return;
        var sign = (Session?.Process ?? 0) != process ? SignOfLife.NewProcess
            : wasSilent || hasGoneOn ? SignOfLife.AfterPause
            : isStuck ? SignOfLife.WhileTargetIsStuck
            : sender is DetourRef ? SignOfLife.ThroughCarrier
            : gate.Circuit.IsKeptOpenByApplication && gate.Peer.Liveness.LastAckAt >= now ? SignOfLife.WhileCallsFail
            : gate.Circuit.OpenedBy == OutcomeSource.Session ? SignOfLife.AfterFailedSession
            : SignOfLife.None;
        queue.Grace?.OnHeard(sign, activity == PeerActivity.NewData, now);
    }

    /// <summary>Counts off a message that came through a carrier, and returns the sender that answers go to.</summary>
    public IActorRef SenderOf(CameByDetour came)
    {
        gate.Peer.Intake.Remove(came.Carrier, came.Bytes);
        if (_detour?.Carrier != came.Carrier)
            _detour = node.Carriers.Through(came.Carrier, gate.Peer.Id);
        return _detour;
    }

    /// <summary>Sends the acknowledgement that is waiting.</summary>
    public void FlushAck() => Session?.SendAck(gate.Now, mayWait: false);

    /// <summary>Forgets the target, which a new session or another node may not know.</summary>
    public void ForgetTarget() => targets.Forget();

    /// <summary>Ends the session, because the peer was removed.</summary>
    public void Retire()
    {
        Session?.Retire();
        Session = null;
    }

    // A member beyond the isolation budget stays closed through its outage, so no transition begins the drain rate. If
    // it began during the silence, it would hold back the very messages that tell the peer that this node is back.
    private bool HasSuspectReturned(TimeSpan? ackBefore, TimeSpan now) =>
        gate.Circuit.IsSuspected && node.Settings.Fallback.DrainRate > 0 && gate.Peer.Liveness.LastAckAt >= now
        && !Times.IsWithin(ackBefore, node.Settings.Session.MinTimeout, now);

    private PeerActivity Dispatch(ISessionMessage message, IActorRef sender, TimeSpan now)
    {
        switch (message)
        {
            case IDetoured hop:
                if ((Session ??= createInbound()).Open(hop) is { } detoured)
                    node.Carriers.Receive(gate.Peer.Id, detoured);
                return PeerActivity.None;
            case IInbound inbound:
                return OnInbound(inbound, sender, now);
            case IAnswer answer:
                outbound()?.OnAnswer(answer, sender, now);
                if (outbound() is { IsAnsweredByAnother: true })
                    queue.Grace?.OnProcessGone();
                return gate.Peer.Liveness.LastAckAt >= now ? PeerActivity.Alive : PeerActivity.None;
            default:
                return PeerActivity.None;
        }
    }

    // A carrier can replay a ping, so such a ping does not show that its sender is alive.
    private static bool MayBeReplayed(ISessionMessage message, IActorRef sender) =>
        message is Hello && sender is DetourRef;

    private PeerActivity OnInbound(IInbound inbound, IActorRef sender, TimeSpan now)
    {
        if (!MayBeReplayed(inbound, sender))
            gate.Peer.Liveness.OnHeard(now);
        if (inbound.Ack is { } ack && !node.OpenSessions.TryPass(ack, except: gate.Peer))
            outbound()?.OnAnswer(ack, sender, now);
        if (inbound is Hello)
            ForgetTarget();
        return Deliver(inbound, sender, now);
    }

    private PeerActivity Deliver(IInbound inbound, IActorRef sender, TimeSpan now)
    {
        var activity = (Session ??= createInbound()).Handle(inbound, sender, now);
        outbound()?.OnPeerActivity(inbound, sender, activity, now);
        if (inbound is IFrame { Rented: { } bytes } frame)
        {
            frame.Rented = null;
            ArrayPool<byte>.Shared.Return(bytes); // Whatever outlives a frame has copied its bytes.
        }
        return activity;
    }
}
