using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;
using static CretoAkka.Sessions.ChannelProtocol;

namespace CretoAkka.Channels;

/// <summary>
/// Ends a client's session as soon as its last reply has ended, and lets the peer begin that the application has added
/// for the same process. That successor needs no deadline, because every reply expires.
/// </summary>
internal static class ClientHandover
{
    /// <summary>Returns false while replies are pending. Those that an operator holds back are given up.</summary>
    public static bool TryComplete(PeerChannel channel, CircuitGate gate, NodeContext node)
    {
        if (gate.Peer.Successor is not { } successor)
            return true;
        var isHeld = gate.Circuit.Mode is CircuitMode.ForcedOpen or CircuitMode.Quarantined;
        if (channel.Owner.AwaitsAddress || (channel.Queue.Messages.Ledger.Pending > 0 && !isHeld))
            return false;
        channel.Queue.EndAll(PendingOutcome.Removed);
        channel.EndSession();
        if (gate.Circuit is { State: not CircuitState.Closed, Mode: CircuitMode.Automatic })
            gate.Reset(); // Without a session, nothing would close the circuit.
        node.Peers.OnHandedOver(gate.Peer);
        channel.Watches.OnPeer.MoveTo(successor.Actor);
        successor.Actor.Tell(new ClientDone());
        return true;
    }
}
