using Akka.Actor;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>The only part that differs between a Raft with circuits and one without.</summary>
internal interface IRaftTransport
{
    void OnMembersChanged(Member[] members);

    void OnLeaderChanged(string leader, long term);

    void OnRequest(IRequest request);

    void Send(Member to, IMessage message);

    void Reply(IActorRef sender, IMessage message);
}
