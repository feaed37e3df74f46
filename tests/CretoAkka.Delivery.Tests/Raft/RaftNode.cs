using Akka.Actor;
using CretoAkka.Quorums;
using static CretoAkka.Delivery.Tests.Raft.RaftProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>
/// One process of a Raft with learners, pre-vote and leader transfer, whose members change one at a time. The leader
/// writes at every tick. The election timeout is 1 to 2 s.
/// </summary>
internal sealed class RaftNode(string self, string address, RaftDisk disk, IRaftTransport transport, Random random)
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private const int MinElectionTicks = 20, TurnTicks = 3;

    private Member[]? _declared;
    private Leadership? _leadership;
    private Campaign? _campaign;
    private string? _leader;
    private int _silentTicks, _electionTicks = DrawTimeout(random);
    private int? _ticksToTurn;

    public string Name => self;

    public RaftDisk Disk => disk;

    public bool IsLeader => _leadership is not null;

    /// <summary>The number of entries that this process knows to be committed.</summary>
    public int Committed { get; private set; }

    /// <summary>The number of entries that a member has confirmed. Null unless this node leads.</summary>
    public int? StoredBy(string member) => _leadership?.StoredBy(member);

    public void Handle(object message, IActorRef sender)
    {
        DeclareMembers();
        if (message is IMessage { Term: var term } && term > disk.Term)
            EnterTerm(term);
        if (message is IRequest received)
            transport.OnRequest(received);
        switch (message)
        {
            case Tick:
                OnTick();
                break;
            case RequestVote request:
                transport.Reply(sender, new Vote(self, disk.Term, request.IsPreVote, TryGrant(request)));
                break;
            case Vote { IsGranted: true } vote when vote.Term == disk.Term && vote.IsPreVote == _campaign?.IsPreVote:
                Count(vote.From, _campaign);
                break;
            case Append append:
                transport.Reply(sender, Store(append));
                break;
            case AppendReply reply when reply.Term == disk.Term && _leadership is not null:
                _leadership.OnReply(reply);
                Committed = Math.Max(Committed, _leadership.Committed);
                break;
            case TimeoutNow now when now.Term == disk.Term:
                StartElection(isPreVote: false);
                break;
            case QuorumProtocol.PrimarySuspected advice when advice.View == disk.Term:
                AwaitTurn(advice.Primary.Value);
                break;
            case TransferTo transfer when _leadership is not null:
                _leadership.Successor = transfer.Successor;
                break;
            case Reconfigure change when _leadership is not null:
                disk.Add(new(disk.Term, change.Members));
                DeclareMembers();
                _leadership.Write();
                break;
        }
    }

    private static int DrawTimeout(Random random) => random.Next(MinElectionTicks, 2 * MinElectionTicks);

    private void DeclareMembers()
    {
        if (_declared != disk.Members)
            transport.OnMembersChanged(_declared = disk.Members);
    }

    private void EnterTerm(long term)
    {
        (disk.Term, disk.VotedFor) = (term, null);
        (_leadership, _campaign, _leader, _ticksToTurn) = (null, null, null, null);
    }

    private void OnTick()
    {
        if (_leadership is not null)
            _leadership.Write();
        else if (++_silentTicks >= _electionTicks || _ticksToTurn-- == 0)
            StartElection(isPreVote: true);
    }

    private void AwaitTurn(string suspected)
    {
        var followers = disk.Voters.Where(voter => voter != suspected).Order(StringComparer.Ordinal).ToList();
        _ticksToTurn = (int)((followers.IndexOf(self) + disk.Term) % followers.Count) * TurnTicks;
        _leader = null; // From now on, this member grants pre-votes.
    }

    private void StartElection(bool isPreVote)
    {
        (_silentTicks, _electionTicks, _leader) = (0, DrawTimeout(random), null);
        if (!disk.Voters.Contains(self))
            return;
        if (!isPreVote)
        {
            EnterTerm(disk.Term + 1);
            disk.VotedFor = self;
        }
        _campaign = new(isPreVote, [self]);
        foreach (var voter in disk.Members.Where(member => member.IsVoter && member.Name != self))
            transport.Send(voter, new RequestVote(self, address, disk.Term, isPreVote, disk.Log.Count, disk.LastTerm));
    }

    private bool TryGrant(RequestVote request)
    {
        var isBehind = (request.LastTerm, request.Length).CompareTo((disk.LastTerm, disk.Log.Count)) < 0;
        if (request.Term < disk.Term || isBehind)
            return false;
        if (request.IsPreVote)
            return _leader is null || _silentTicks >= MinElectionTicks;
        if ((disk.VotedFor ??= request.From) != request.From)
            return false;
        _silentTicks = 0;
        return true;
    }

    private void Count(string voter, Campaign campaign)
    {
        campaign.Votes.Add(voter);
        if (disk.Voters.Count(campaign.Votes.Contains) <= disk.Voters.Length / 2)
            return;
        if (campaign.IsPreVote)
        {
            StartElection(isPreVote: false);
            return;
        }
        AcceptLeader(self);
        _leadership = new(self, address, disk, transport);
        _leadership.Write();
    }

    private AppendReply Store(Append append)
    {
        if (append.Term < disk.Term)
            return new(self, disk.Term, IsAccepted: false, append.Start);
        AcceptLeader(append.From);
        var isAccepted = disk.TryStore(append, out var next);
        if (isAccepted)
            Committed = Math.Max(Committed, Math.Min(append.Committed, next));
        DeclareMembers();
        return new(self, disk.Term, isAccepted, next);
    }

    private void AcceptLeader(string leader)
    {
        if (_leader != leader)
            transport.OnLeaderChanged(leader, disk.Term);
        (_leader, _campaign, _silentTicks, _ticksToTurn) = (leader, null, 0, null);
    }

    private sealed record Campaign(bool IsPreVote, HashSet<string> Votes);
}
