using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Channels;
using CretoAkka.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions;
using CretoAkka.Transports;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka;

/// <summary>Hands the messages of the application to the circuits of their peers. Thread-safe.</summary>
internal sealed class MessageSender(
    PeerTable peers, NodeContext node, SlotTable slots, BackpressureSender backpressure, IActorRef supervisor)
{
    /// <inheritdoc cref="PeerCircuits.Send"/>
    public void Send(PeerId peer, object payload, MessageTraits? traits)
    {
        var gate = slots.IsClosed ? null : peers.Find(peer);
        if (gate is null)
            Tell(peer, new Send(peer, payload, traits) { Route = Route.OfCaller() });
        else if (traits is not null || gate.Peer.OwnTransport is not LocalTransport local
            || !BarePayload.TryTell(gate.Peer.Actor, local, payload))
        {
            var once = gate.Peer.HasSession ? SerializeOnce.Of(node.Codec, payload, peer) : null;
            gate.Peer.Send(new Send(peer, payload, traits) { Route = Route.OfCaller(), SerializeOnce = once });
        }
    }

    /// <summary>Waits until the queue has room, and sends a message.</summary>
    public ValueTask SendAsync(PeerId peer, object payload, MessageTraits? traits, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(payload);
        var gate = peer.Value.Length > 0 && !slots.IsClosed ? peers.TryGetOrAdd(peer, PeerUse.Send) : null;
        var message = new Send(peer, payload, traits) { Route = Route.OfCaller() };
        return backpressure.SendAsync(message, gate, supervisor, cancellationToken);
    }

    /// <inheritdoc cref="PeerCircuits.Broadcast"/>
    public void Broadcast(object payload, MessageTraits? traits, Route? route)
    {
        ArgumentNullException.ThrowIfNull(payload);
        var serializeOnce = new SerializeOnce(node.Codec, payload);
        var isForNobody = true;
        // Tell the open circuits first. The current pool thread next runs the actor that was told last, so that actor
        // should belong to a circuit that can send at once.
        foreach (var gate in peers.Gates.Where(g => g.Peer.TakesMessages).OrderBy(g => g.Circuit.AdmitsFreely))
        {
            isForNobody = false;
            gate.Peer.Send(new Send(gate.Peer.Id, payload, traits) { SerializeOnce = serializeOnce, Route = route });
        }
        if (isForNobody)
            node.MessageLog.BroadcastToNobody(payload, supervisor);
        else if (peers.Membership is { IsFromCluster: false } members)
            ReportSkipped(members, payload);
    }

    /// <summary>Returns the reference for an actor of a peer, or for its target if the path is null.</summary>
    public IActorRef ReferenceTo(PeerId peer, string? path)
    {
        if ((peer == node.Name ? peers.Find(peer) : peers.TryGetOrAdd(peer, PeerUse.Report)) is { } gate)
            return PeerRef.At(gate, node.Codec, node.MessageLog, path);
        // The caller may have read the name among the members just before its peer was removed.
        return peer == node.Name || peers.WasRemoved(peer)
            ? new AbsentPeerRef(peer, path, peers, node.Codec, node.MessageLog, supervisor)
            : throw peers.Full(peer);
    }

    /// <summary>Passes a command to the circuit of its peer, or to the supervisor, which refuses it.</summary>
    public void Tell(PeerId peer, ICommand message)
    {
        if (peer.Value.Length > 0 && !slots.IsClosed && peers.TryGetOrAdd(peer, PeerUse.Send) is { } gate)
            gate.Peer.Send(message);
        else
            supervisor.Tell(message, ActorRefs.NoSender);
    }

    private void ReportSkipped(Membership members, object payload)
    {
        foreach (var member in members.Names)
        {
            if (peers.Find(member) is not { Peer.TakesMessages: true } && !peers.IsSelf(member))
                node.MessageLog.RefuseUnknownPeer(member, payload, peers.WhyNoAddress(member), supervisor);
        }
    }
}
