using Akka.Actor;
using CretoAkka.Gates;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>
/// Makes an added peer the successor of a client, if the application has added the client's node under another name.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A node keeps one session for each sender. Two circuits to it would keep ending each other's session, and their
/// unacknowledged messages would arrive twice. So the client's circuit sends its last replies, and only then does the
/// successor open its session. The client stays a peer, because the application may keep or watch its references.
/// </remarks>
/// <param name="gates">The gates of all peers.</param>
internal sealed class Successions(IEnumerable<CircuitGate> gates)
{
    private readonly Lock _lock = new();
    private readonly HashSet<Peer> _successors = [];

    /// <summary>Returns the clients whose frames come from one process.</summary>
    public IReadOnlyList<Peer> ClientsOf(long incarnation) => incarnation == 0
        ? []
        : [.. gates.Select(gate => gate.Peer).Where(peer => !peer.TakesMessages && peer.Incarnation == incarnation)];

    /// <summary>Makes a peer the successor of the clients of the process that has answered at its address.</summary>
    /// <returns>False while such a client still has replies on their way.</returns>
    public bool TryTakeOver(Peer peer, long incarnation)
    {
        var clients = ClientsOf(incarnation);
        lock (_lock)
        {
            foreach (var client in clients.Where(client => client.Successor is null))
            {
                (client.HasHandedOver, client.Successor) = (false, peer);
                _successors.Add(peer);
            }
        }
        var busy = clients.Where(client => !client.HasHandedOver).ToList();
        busy.ForEach(client => client.Actor.Tell(ChannelProtocol.SuccessorWaits.Instance, ActorRefs.NoSender));
        return busy.Count == 0;
    }

    /// <summary>Gives the clients of a peer their replies back, because the peer was removed or has moved.</summary>
    public void End(Peer successor)
    {
        lock (_lock)
        {
            if (!_successors.Remove(successor))
                return;
            foreach (var gate in gates.Where(gate => gate.Peer.Successor == successor))
                gate.Peer.Successor = null;
        }
    }
}
