using Akka.Actor;
using Akka.Remote;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>What a careful author writes on plain Akka in place of the sample's advisor.</summary>
internal sealed class ConnectionWatcher : ReceiveActor
{
    private static readonly TimeSpan Turn = Ms(150);

    private LeaderChanged? _latest;

    public ConnectionWatcher(IActorRef raft, string self, string[] members)
    {
        Context.System.EventStream.Subscribe(Self, typeof(LeaderChanged));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Receive<LeaderChanged>(change => _latest = change);
        Receive<DisassociatedEvent>(ended =>
        {
            if (ended.RemoteAddress != _latest?.Leader.Path.Address)
                return;
            var followers = Array.FindAll(members, name => name != ended.RemoteAddress.System);
            var position = (Array.IndexOf(followers, self) + _latest.Term) % followers.Length;
            raft.Tell(new StandAfter(position * Turn, _latest.Term));
        });
    }
}
