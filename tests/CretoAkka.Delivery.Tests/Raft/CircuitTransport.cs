using Akka.Actor;
using Recipes;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Sends through circuits, as docs/members.md advises for a Raft whose members change.</summary>
internal sealed class CircuitTransport : IRaftTransport
{
    private readonly PeerCircuits _circuits;
    private readonly RaftPeers _peers;

    public CircuitTransport(PeerCircuits circuits)
    {
        (_circuits, _peers) = (circuits, new(circuits));
        circuits.RegisterMessages(typeof(Append).Assembly);
    }

    public void OnMembersChanged(Member[] members) => _peers.OnConfiguration(
        members.ToDictionary(member => (PeerId)member.Name, member => member.Address),
        [.. members.Where(member => member.IsVoter).Select(member => (PeerId)member.Name)]);

    public void OnLeaderChanged(string leader, long term) => _peers.OnLeader(leader, term);

    public void OnRequest(IRequest request) => _peers.OnAddress(request.From, request.Address);

    public void Send(Member to, IMessage message) => _circuits.GetActor(to.Name).Tell(message);

    public void Reply(IActorRef sender, IMessage message) => sender.Tell(message);
}
