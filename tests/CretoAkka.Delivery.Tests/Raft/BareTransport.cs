using Akka.Actor;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Tells a message after the wire's latency. It is lost if the wire is cut or the receiver is down.</summary>
/// <remarks>
/// This is kinder than Akka.Remote in that there is no handshake, and no gate after a failed connection. It is harsher
/// in that a short cut loses messages that TCP would repeat. The virtual network treats the frames of circuits alike.
/// </remarks>
internal sealed class BareTransport(VirtualNetwork network, VirtualNode self) : IRaftTransport
{
    public void OnMembersChanged(Member[] members)
    {
    }

    public void OnLeaderChanged(string leader, long term)
    {
    }

    public void OnRequest(IRequest request)
    {
    }

    public void Send(Member to, IMessage message)
    {
        if (network.Nodes.TryGetValue(ActorPath.Parse(to.Address).Address.System, out var node))
            Tell(node, node.Replica, message);
    }

    public void Reply(IActorRef sender, IMessage message) =>
        Tell(network.Nodes[sender.Path.Address.System], sender, message);

    private void Tell(VirtualNode node, IActorRef actor, IMessage message)
    {
        if (!node.IsDead && network.Wire(self.Name, node.Name) is { IsCut: false } wire)
            node.System.Scheduler.ScheduleTellOnce(wire.Latency, actor, message, self.Replica);
    }
}
