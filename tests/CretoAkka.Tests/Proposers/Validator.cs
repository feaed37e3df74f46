using Akka.Actor;
using Recipes;

namespace CretoAkka.Tests.Proposers;

/// <summary>
/// The rounds of Tendermint: a proposal, prevotes and precommits. Blocks have no content, so there are no locks, and
/// the protocol shows only how fast a group decides. A message of a later height stands for the proof of a decision.
/// </summary>
internal sealed class Validator : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan ProposalTimeout = Seconds(1);
    private static readonly TimeSpan VoteTimeout = Ms(500);
    private static readonly TimeSpan ResendInterval = Seconds(1);

    private readonly ValidatorSetup _setup;
    private readonly HashSet<Vote> _votes = [];
    private readonly List<Vote> _sent = [];
    private readonly IActorRef? _advisor;
    private readonly IActorRef? _ownRule;
    private RoundStarted _round;
    private bool _isBetweenBlocks = true;

    public Validator(ValidatorSetup setup)
    {
        (_setup, _round) = (setup, RoundOf(setup, height: 1, round: 0));
        var (self, faulty) = (Self, Faulty);
        if (setup.Circuits is { } circuits)
            _advisor = Context.ActorOf(Props.Create(() => new ProposerAdvisor(circuits, self, faulty)));
        if (setup.SkipsLateVoters)
            _ownRule = Context.ActorOf(Props.Create(() => new LateVoterAdvisor(setup.Members, self, faulty)));
        Receive<RoundStarted>(Begin);
        Receive<Vote>(OnVote);
        Receive<Expired>(expired => OnTimeout(expired.Step));
        Receive<SkipProposer>(skip => skip.Round == _round, _ => Skip());
        Receive<SkipProposer>(_ => { });
        Receive<ResendVotes>(resend => _sent.ForEach(vote => setup.Send(resend.Peer.Value, vote)));
        Receive<ResendDue>(_ => _sent.ForEach(Broadcast));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private int Faulty => (_setup.Members.Length - 1) / 3;

    private int Quorum => _setup.Members.Length - Faulty;

    protected override void PreStart() => Timers.StartSingleTimer("block", _round, _setup.BlockInterval);

    private static RoundStarted RoundOf(ValidatorSetup setup, long height, int round) =>
        new(height, round, setup.Members[(height + round) % setup.Members.Length]);

    private void Begin(RoundStarted round)
    {
        (_round, _isBetweenBlocks) = (round, false);
        Timers.CancelAll();
        Timers.StartSingleTimer(Step.Propose, new Expired(Step.Propose), ProposalTimeout + (round.Round * VoteTimeout));
        if (_advisor is null) // Plain Tells may be lost.
            Timers.StartPeriodicTimer("resend", new ResendDue(), ResendInterval);
        _advisor?.Tell(round);
        _ownRule?.Tell(round);
        if (round.Proposer == _setup.Name)
            Cast(Step.Propose, isForBlock: true);
        Decide();
    }

    private void Skip()
    {
        _setup.OnSkip(_round);
        Cast(Step.Prevote, isForBlock: false);
    }

    private void OnVote(Vote vote)
    {
        _ownRule?.Tell(new Voted(vote.From, vote.Height));
        if (vote.Height < _round.Height)
            return;
        _votes.Add(vote);
        if (vote.Height > _round.Height)
            Begin(MoveTo(vote.Height));
        else if (vote.Round > _round.Round && Voters(vote.Round) > Faulty)
            Begin(RoundOf(_setup, vote.Height, vote.Round));
        else if (!_isBetweenBlocks)
            Decide();
    }

    private void Decide()
    {
        if (Count(Step.Propose) > 0)
            Cast(Step.Prevote, isForBlock: _round.Proposer != _setup.Victim);
        if (Count(Step.Precommit, isForBlock: true) >= Quorum)
        {
            _setup.OnDecision(_round);
            _ownRule?.Tell(new Decided(_round.Height));
            Timers.CancelAll();
            _isBetweenBlocks = true;
            Timers.StartSingleTimer("block", MoveTo(_round.Height + 1), _setup.BlockInterval);
            return;
        }
        if (Count(Step.Prevote, isForBlock: true) >= Quorum || Count(Step.Prevote, isForBlock: false) >= Quorum)
            Cast(Step.Precommit, Count(Step.Prevote, isForBlock: true) >= Quorum && _round.Proposer != _setup.Victim);
        foreach (var step in (Step[])[Step.Prevote, Step.Precommit])
        {
            if (Count(step) >= Quorum && !Timers.IsTimerActive(step))
                Timers.StartSingleTimer(step, new Expired(step), VoteTimeout);
        }
        if (Count(Step.Precommit, isForBlock: false) >= Quorum)
            OnTimeout(Step.Precommit);
    }

    private void OnTimeout(Step step)
    {
        if (step == Step.Precommit)
            Begin(RoundOf(_setup, _round.Height, _round.Round + 1));
        else
            Cast(step + 1, isForBlock: false);
    }

    // Keeps this node's votes of the previous height too, because a peer may still need them.
    private RoundStarted MoveTo(long height)
    {
        _votes.RemoveWhere(vote => vote.Height < height);
        _sent.RemoveAll(vote => vote.Height < height - 1);
        return _round = RoundOf(_setup, height, round: 0);
    }

    private void Cast(Step step, bool isForBlock)
    {
        var vote = new Vote(_setup.Name, _round.Height, _round.Round, step, isForBlock);
        if (_sent.Contains(vote) || _sent.Contains(vote with { IsForBlock = !isForBlock }))
            return;
        _sent.Add(vote);
        Broadcast(vote);
        Self.Tell(vote);
    }

    private void Broadcast(Vote vote)
    {
        foreach (var member in _setup.Members.Where(member => member != _setup.Name))
            _setup.Send(member, vote);
    }

    private int Voters(int round) => _votes.Where(vote => vote.Round == round).DistinctBy(vote => vote.From).Count();

    private int Count(Step step, bool? isForBlock = null) => _votes.Count(
        vote => vote.Round == _round.Round && vote.Step == step && vote.IsForBlock == (isForBlock ?? vote.IsForBlock));

    private sealed record Expired(Step Step);

    private sealed record ResendDue;
}

internal enum Step
{
    Propose,
    Prevote,
    Precommit,
}

internal sealed record Vote(string From, long Height, int Round, Step Step, bool IsForBlock);

internal sealed record ValidatorSetup(
    string Name,
    string[] Members,
    Action<string, Vote> Send,
    Action<RoundStarted> OnDecision,
    Action<RoundStarted> OnSkip)
{
    /// <summary>The circuits whose advice the node follows. Null if it sends plain Tells.</summary>
    public PeerCircuits? Circuits { get; init; }

    public required TimeSpan BlockInterval { get; init; }

    /// <summary>Whether the node skips a proposer whose votes are late.</summary>
    public bool SkipsLateVoters { get; init; }

    /// <summary>The member against whose blocks this node always votes.</summary>
    public string? Victim { get; init; }
}
