using Akka.Actor;
using CretoAkka;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>All that the library adds to the Raft: members here, and advice below.</summary>
public static class RaftCircuits
{
    /// <summary>The members of a Raft only crash, so a majority is a quorum.</summary>
    public static CretoConfiguration Settings(string self) => CretoConfiguration.Reference
        .WithValue("creto.node", self)
        .WithValue("creto.quorum.fault-model", "crash");

    /// <summary>Declares the members, and returns a reference to each of the others.</summary>
    public static IActorRef[] Connect(ActorSystem system, string[] members, Func<string, string> addressOf)
    {
        var circuits = PeerCircuits.Get(system);
        // A write that a follower forwards must not arrive long after its client has given up.
        circuits.DeclareTraits<Write>(_ => new MessageTraits { Expiry = TimeSpan.FromSeconds(2) });
        circuits.SetMembership(epoch: 1, members.Select(member => (PeerId)member));
        var peers = Array.FindAll(members, member => member != circuits.Self.Value);
        foreach (var peer in peers)
            circuits.AddPeer(peer, addressOf(peer));
        return [.. peers.Select(peer => circuits.GetActor(peer))];
    }
}

/// <summary>Tells the library who leads, and lets the followers stand in turn when it suspects that leader.</summary>
public sealed class RaftAdvisor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(150);

    public RaftAdvisor(IActorRef raft, string[] members)
    {
        var circuits = PeerCircuits.Get(Context.System);
        Receive<LeaderChanged>(e => circuits.SetPrimary(PeerCircuits.PeerOf(e.Leader) ?? circuits.Self, e.Term));
        Receive<QuorumProtocol.PrimarySuspicionEnded>(_ => Timers.CancelAll());
        Receive<QuorumProtocol.PrimarySuspected>(advice =>
        {
            // Failed calls cause advice too. Keep a leader that still answers, and look again well within a turn.
            var leader = circuits.FindPeer(advice.Primary);
            var isQuarantined = leader?.Stats.Mode == CircuitMode.Quarantined;
            if (leader is { IsSilent: false } && !isQuarantined)
            {
                Timers.StartSingleTimer("advice", advice, Turn / 10);
                return;
            }

            // If all followers stood at once, they would split the vote.
            var followers = members.Where(name => name != advice.Primary.Value).Order(StringComparer.Ordinal).ToList();
            var position = (followers.IndexOf(circuits.Self.Value) + advice.View) % followers.Count;
            raft.Tell(new StandAfter(position * Turn, advice.View, IgnoresLeader: isQuarantined));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static void Attach(ActorSystem system, IActorRef raft, string[] members)
    {
        var advisor = system.ActorOf(Props.Create(() => new RaftAdvisor(raft, members)), "advisor");
        system.EventStream.Subscribe(advisor, typeof(LeaderChanged));
        system.EventStream.Subscribe(advisor, typeof(QuorumProtocol.PrimarySuspected));
        system.EventStream.Subscribe(advisor, typeof(QuorumProtocol.PrimarySuspicionEnded));
    }
}
