using Akka.Actor;
using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Quorums;
using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>All that the library adds to the Raft: detours, members and traits here, and advice below.</summary>
public static class RaftCircuits
{
    /// <summary>The profile sets the fault model to crash. Detours carry messages around a cut link.</summary>
    public static CretoConfiguration Settings(string self) => CretoConfiguration.Reference
        .WithProfile("raft")
        .WithValue("creto.node", self)
        .WithValue("creto.session.detours", "on")
        // With the profile's minimum of 2 s, the election timer would notice a hung leader before the circuits do.
        .WithValue("creto.circuit-breaker.adaptive-timeout.min-timeout", "500ms")
        .WithValue("creto.session.min-timeout", "500ms");

    /// <summary>Declares the members, and returns a reference to each of the others.</summary>
    public static IActorRef[] Connect(ActorSystem system, string[] members, Func<string, string> addressOf)
    {
        var circuits = PeerCircuits.Get(system);
        DeclareTraits(circuits);
        circuits.SetMembership(epoch: 1, members.Select(member => (PeerId)member));
        var peers = Array.FindAll(members, member => member != circuits.Self.Value);
        foreach (var peer in peers)
            circuits.AddPeer(peer, addressOf(peer));
        return [.. peers.Select(peer => circuits.GetActor(peer))];
    }

    // Raft repeats lost messages, so a peer that was away needs only the newest of each kind.
    private static void DeclareTraits(PeerCircuits circuits)
    {
        var sent = 0L;
        var expiring = new MessageTraits { Expiry = TimeSpan.FromSeconds(2) }; // the longest election timeout
        MessageTraits Newest(string key) =>
            expiring with { SupersedeKey = key, Version = Interlocked.Increment(ref sent) };

        circuits.DeclareTraits<RequestVote>(_ => Newest("request-vote") with { Class = MessageClass.Critical });
        circuits.DeclareTraits<VoteGranted>(_ => Newest("vote") with { Class = MessageClass.Critical });
        circuits.DeclareTraits<Append>(append => append.Entries is [] ? Newest("heartbeat") : expiring);
        circuits.DeclareTraits<AppendReply>(_ => Newest("append-reply"));
        circuits.DeclareTraits<Write>(_ => expiring); // A follower forwards writes to its leader.
    }
}

/// <summary>Tells the library who leads, and lets the followers stand in turn when it suspects that leader.</summary>
public sealed class RaftAdvisor : ReceiveActor
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(150);

    public RaftAdvisor(IActorRef raft, string[] members)
    {
        var circuits = PeerCircuits.Get(Context.System);
        Receive<LeaderChanged>(e => circuits.SetPrimary(PeerCircuits.PeerOf(e.Leader) ?? circuits.Self, e.Term));
        Receive<QuorumProtocol.PrimarySuspected>(advice =>
        {
            // If all followers stood at once, they would split the vote.
            var followers = members.Where(name => name != advice.Primary.Value).Order(StringComparer.Ordinal).ToList();
            var position = (followers.IndexOf(circuits.Self.Value) + advice.View) % followers.Count;
            raft.Tell(new StandAfter(position * Turn, advice.View));
        });
    }

    public static void Attach(ActorSystem system, IActorRef raft, string[] members)
    {
        var advisor = system.ActorOf(Props.Create(() => new RaftAdvisor(raft, members)), "advisor");
        system.EventStream.Subscribe(advisor, typeof(LeaderChanged));
        system.EventStream.Subscribe(advisor, typeof(QuorumProtocol.PrimarySuspected));
    }
}
