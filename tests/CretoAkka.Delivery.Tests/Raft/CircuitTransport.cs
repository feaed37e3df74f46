using Akka.Actor;
using CretoAkka.Core.Queues;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Sends through circuits, with the settings, traits and advice of docs/raft.md.</summary>
internal sealed class CircuitTransport : IRaftTransport
{
    /// <summary>The settings that go on top of the profile.</summary>
    public const string Hocon = """
        creto.session { detours = on, min-timeout = 500ms }
        creto.circuit-breaker.adaptive-timeout.min-timeout = 500ms
        """;

    private static readonly MessageTraits Expiring = new() { Expiry = TimeSpan.FromSeconds(2) };

    private readonly PeerCircuits _circuits;
    private readonly RaftPeers _peers;
    private long _sent;

    public CircuitTransport(PeerCircuits circuits)
    {
        (_circuits, _peers) = (circuits, new(circuits));
        circuits.RegisterMessages(typeof(Append).Assembly);
        circuits.DeclareTraits<RequestVote>(_ => Newest("request-vote") with { Class = MessageClass.Critical });
        circuits.DeclareTraits<Vote>(_ => Newest("vote") with { Class = MessageClass.Critical });
        circuits.DeclareTraits<Append>(append => append.Entries is [] ? Newest("heartbeat") : Expiring);
        circuits.DeclareTraits<AppendReply>(_ => Newest("append-reply"));
        circuits.DeclareTraits<TimeoutNow>(_ => Expiring);
    }

    public void OnMembersChanged(Member[] members) => _peers.OnConfiguration(
        members.ToDictionary(member => (PeerId)member.Name, member => member.Address),
        [.. members.Where(member => member.IsVoter).Select(member => (PeerId)member.Name)]);

    public void OnLeaderChanged(string leader, long term) => _peers.OnLeader(leader, term);

    public void OnRequest(IRequest request) => _peers.OnAddress(request.From, request.Address);

    public void Send(Member to, IMessage message) => _circuits.GetActor(to.Name).Tell(message);

    public void Reply(IActorRef sender, IMessage message) => sender.Tell(message);

    private MessageTraits Newest(string key) =>
        Expiring with { SupersedeKey = key, Version = Interlocked.Increment(ref _sent) };
}
