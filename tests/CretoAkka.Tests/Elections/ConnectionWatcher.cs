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

    public static void Attach(VirtualNode node, string[] members)
    {
        var watcher = node.System.ActorOf(Props.Create(() => new ConnectionWatcher(node.Replica, node.Name, members)));
        node.System.EventStream.Subscribe(watcher, typeof(LeaderChanged));
        node.System.EventStream.Subscribe(watcher, typeof(DisassociatedEvent));
    }
}
