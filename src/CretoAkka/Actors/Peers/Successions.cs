using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Sessions;

namespace CretoAkka.Peers;

/// <summary>
/// Makes an added peer the successor of a client, if the application has added the client's node under another name.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Two circuits to one node have no common order. So the client's circuit sends its last replies, and only then does
/// the successor open its session. The client stays a peer, because the application may keep or watch its references.
/// </remarks>
/// <param name="peers">All peers of this node.</param>
internal sealed class Successions(IEnumerable<Peer> peers)
{
    private readonly Lock _lock = new();
    private readonly HashSet<Peer> _successors = [];
    private readonly ConcurrentDictionary<Peer, bool> _moved = [];

    // The clients that may still have replies from before they got their successor.
    private readonly ConcurrentDictionary<Peer, bool> _busy = [];

    /// <summary>
    /// Returns the peers under whose names a peer's process may have got messages before: its clients, and the peers
    /// that have moved to another node. The process may still reply to the senders of those messages.
    /// </summary>
    public IEnumerable<Peer> FormerNamesOf(Peer peer) => peers
        .Where(other => other != peer && (_moved.ContainsKey(other) || IsClientOf(other, peer.InboundProcess)));

    /// <summary>
    /// Makes a peer the successor of the clients at its new address. If that waited for the peer's first answer, a
    /// reply to the client could pass an earlier message to the peer.
    /// </summary>
    public void OnAddress(Peer peer)
    {
        if (peer is not { HasSession: true, Node: { } node })
            return;
        var clients = peers.Where(other => other is { TakesMessages: false, InboundProcess: not 0 }
            && other.Origin is { IsDisconnected: false } origin && origin.Address == node);
        lock (_lock)
            Begin(peer, clients);
    }

    /// <summary>Makes a peer the successor of exactly the clients whose process has answered at its address.</summary>
    /// <returns>False while such a client still has replies on their way.</returns>
    public bool TryTakeOver(Peer peer, long incarnation)
    {
        var clients = peers.Where(other => IsClientOf(other, incarnation)).ToList();
        lock (_lock)
        {
            foreach (var other in _busy.Keys.Where(other => other.Successor == peer).Except(clients))
                other.Successor = null;
            Begin(peer, clients);
        }
        var busy = clients.Where(_busy.ContainsKey).ToList();
        busy.ForEach(client => client.Actor.Tell(new ChannelProtocol.SuccessorWaits(), ActorRefs.NoSender));
        return busy.Count == 0;
    }

    /// <summary>Handles a peer whose address now names another node.</summary>
    public void OnMoved(Peer peer)
    {
        _moved[peer] = true;
        End(peer);
    }

    /// <inheritdoc cref="IPeerDirectory.OnHandedOver"/>
    public void OnHandedOver(Peer client) => _busy.TryRemove(client, out _);

    /// <summary>Forgets a peer that was removed.</summary>
    public void OnRemoved(Peer peer)
    {
        _moved.TryRemove(peer, out _);
        _busy.TryRemove(peer, out _);
        End(peer);
    }

    private void Begin(Peer successor, IEnumerable<Peer> clients)
    {
        foreach (var client in clients.Where(client => client.Successor is null))
        {
            _busy[client] = true;
            client.Successor = successor;
            _successors.Add(successor);
        }
    }

    // Gives the clients of a peer their replies back.
    private void End(Peer successor)
    {
        lock (_lock)
        {
            if (!_successors.Remove(successor))
                return;
            foreach (var client in peers.Where(client => client.Successor == successor))
                client.Successor = null;
        }
    }

    private static bool IsClientOf(Peer peer, long incarnation) =>
        incarnation != 0 && !peer.TakesMessages && peer.InboundProcess == incarnation;
}
