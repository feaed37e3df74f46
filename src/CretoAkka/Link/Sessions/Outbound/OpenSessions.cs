using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Peers;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Outbound;

/// <summary>Finds the circuit for an acknowledgement that has arrived on a frame. Thread-safe.</summary>
/// <remarks>
/// A frame goes to the circuit of the peer that it names. The acknowledged session may belong to another circuit,
/// because this node may know one process under several names.
/// </remarks>
internal sealed class OpenSessions
{
    private readonly ConcurrentDictionary<ulong, Peer> _byNonce = [];

    public void Add(ulong nonce, Peer peer) => _byNonce[nonce] = peer;

    public void Remove(ulong nonce) => _byNonce.TryRemove(nonce, out _);

    /// <summary>Passes an acknowledgement to the circuit that has its session, and returns whether one has.</summary>
    /// <param name="ack">The acknowledgement.</param>
    /// <param name="except">The caller's own peer, whose acknowledgements are not passed on.</param>
    public bool TryPass(IAck ack, Peer? except = null)
    {
        if (!_byNonce.TryGetValue(ack.Nonce, out var owner) || owner == except)
            return false;
        owner.Actor.Tell(ack, ActorRefs.NoSender);
        return true;
    }
}
