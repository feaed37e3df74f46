using Akka.Actor;
using CretoAkka;
using CretoAkka.Circuits;
using CretoAkka.Quorums;
using static CretoAkka.Core.Circuits.CircuitMode;

namespace Recipes;

/// <summary>Tells a replica to skip a proposer that is away. README.md explains it.</summary>
public sealed class ProposerAdvisor : ReceiveActor
{
    public ProposerAdvisor(PeerCircuits circuits, IActorRef replica, int f)
    {
        RoundStarted? current = null;
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.PrimarySuspected));
        Context.System.EventStream.Subscribe(Self, typeof(CircuitProtocol.PeerRestarted));
        Receive<RoundStarted>(round => circuits.SetPrimary(round.Proposer, (current = round).View));
        Receive<QuorumProtocol.PrimarySuspected>(advice =>
        {
            var isAway = circuits.FindPeer(advice.Primary) is { IsSilent: true } or { Stats.Mode: Quarantined };
            if (isAway && circuits.GetQuorum().IsQuorumReached && advice.View == current?.View && current.Round < f)
                replica.Tell(new SkipProposer(current));
        });
        Receive<CircuitProtocol.PeerRestarted>(e => replica.Tell(new ResendVotes(e.Peer)));
    }
}

public sealed record RoundStarted(long Height, int Round, string Proposer)
{
    public long View => (Height * 1_000_000) + Round;
}

public sealed record SkipProposer(RoundStarted Round);

public sealed record ResendVotes(PeerId Peer);

public sealed class LateVoterAdvisor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(0.5); // Above your longest round trip.

    public LateVoterAdvisor(string[] members, IActorRef replica, int f)
    {
        Dictionary<string, long> votedIn = [];
        long LastVoteOf(string member) => votedIn.GetValueOrDefault(member);
        string[] late = [];
        Receive<Voted>(vote => votedIn[vote.Member] = Math.Max(vote.Height, LastVoteOf(vote.Member)));
        Receive<Decided>(block => Timers.StartSingleTimer(block, new VotesDue(block.Height), Patience));
        Receive<VotesDue>(due => late = Array.FindAll(members, member => LastVoteOf(member) < due.Height));
        Receive<RoundStarted>(round =>
        {
            var isTenthTurn = round.Height / members.Length % 10 == 0; // All nodes must choose the same turns.
            if (late.Contains(round.Proposer) && round.Round < f && !isTenthTurn)
                replica.Tell(new SkipProposer(round));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private sealed record VotesDue(long Height);
}

public sealed record Voted(string Member, long Height);

public sealed record Decided(long Height);
