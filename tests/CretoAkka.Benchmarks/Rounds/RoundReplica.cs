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
    private long _begun;
    private long _decided;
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
                for (var i = 0; i < _group.Shape.InFlight; i++)
                    Begin();
                Proceed();
                break;
        }
    }

    private void Begin()
    {
        var message = Request(++_begun);
        if (_group.Shape.Pattern == RoundPattern.AllToAll)
            message = message with { Lane = VoteLane };
        if (_group.IsTimed)
            _run.BeginRound();
        foreach (var peer in _group.Peers)
            peer.Tell(message);
    }

    private void Count(long round)
    {
        _votes[round] = _votes.GetValueOrDefault(round) + 1;
        if (_isRunning)
            Proceed();
    }

    // Each peer's votes arrive in order, so the rounds reach their quorums in order too.
    private void Proceed()
    {
        while (_decided < _begun && _votes.GetValueOrDefault(_decided + 1) >= _group.Shape.Quorum)
        {
            _decided++;
            if (_group.IsTimed)
                _run.EndRound();
            if (_run.Includes(_begun + 1))
                Begin();
        }

        // The last round waits for all votes, so that no messages are left for the next run.
        if (_decided == _begun && _votes.GetValueOrDefault(_begun) == _group.Peers.Length)
        {
            _isRunning = false;
            _votes.Clear();
            _run.Finish();
        }
    }

    /// <summary>Gives a replica its peers. Only one replica of the group is timed.</summary>
    internal sealed record Join(RoundShape Shape, IActorRef[] Peers, bool IsTimed);
}
