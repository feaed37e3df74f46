using Akka.Actor;
using CretoAkka.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Tests.Proposers;

// The listing of docs/members.md.
public sealed class ProposerAdvisor : ReceiveActor
{
    public ProposerAdvisor(PeerCircuits circuits, IActorRef replica, int faulty)
    {
        RoundStarted? current = null;
        Context.System.EventStream.Subscribe(Self, typeof(QuorumProtocol.PrimarySuspected));
        Context.System.EventStream.Subscribe(Self, typeof(CircuitProtocol.PeerRestarted));
        Receive<RoundStarted>(round => circuits.SetPrimary(round.Proposer, (current = round).View));
        Receive<QuorumProtocol.PrimarySuspected>(advice =>
        {
            var isSilent = circuits.FindPeer(advice.Primary) is { IsSilent: true };
            if (isSilent && advice.View == current?.View && current.Round < faulty)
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
