using Akka.Actor;
using CretoAkka.Benchmarks.Remote;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>The actor that runs the rounds on one node. It is the same with and without circuits.</summary>
internal sealed class RoundReplica : UntypedActor
{
    private const string RequestLane = "request";
    private const string VoteLane = "vote";

    private static readonly Proposal Template = Proposal.Of(100);

    private readonly Dictionary<long, int> _votes = [];
    private Join _group = null!;
    private RoundRun _run = null!;
    private long _round;
    private bool _isRunning;

    public static Props Props() => Akka.Actor.Props.Create<RoundReplica>();

    public static Proposal Request(long round) => Template with { Number = round, Lane = RequestLane };

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Proposal { Lane: RequestLane } request:
                Sender.Tell(request with { Lane = VoteLane });
                break;
            case Proposal vote:
                Count(vote.Number);
                break;
            case Join group:
                _group = group;
                Sender.Tell(Akka.Done.Instance);
                break;
            case RoundRun run:
                (_run, _isRunning) = (run, true);
                Begin();
                Proceed();
                break;
        }
    }

    private void Begin()
    {
        var message = Request(++_round);
        if (_group.Shape.Pattern == RoundPattern.AllToAll)
            message = message with { Lane = VoteLane };
        foreach (var peer in _group.Peers)
            peer.Tell(message);
    }

    private void Count(long round)
    {
        _votes[round] = _votes.GetValueOrDefault(round) + 1;
        Proceed();
    }

    // The last round waits for all votes, so that no messages are left for the next run.
    private void Proceed()
    {
        while (_isRunning && _votes.GetValueOrDefault(_round) is var votes && votes >= _group.Shape.Quorum)
        {
            if (_run.HasRoundAfter(_round, _group.IsTimed))
                Begin();
            else if (votes < _group.Peers.Length)
                return;
            else
            {
                _isRunning = false;
                _votes.Clear();
                _run.Finish();
            }
        }
    }

    /// <summary>Gives a replica its peers. Only one replica of the group is timed.</summary>
    internal sealed record Join(RoundShape Shape, IActorRef[] Peers, bool IsTimed);
}
