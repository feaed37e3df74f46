using Akka.Actor;
using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>
/// Elects a leader and replicates a log, after "In Search of an Understandable Consensus Algorithm" by Ongaro and
/// Ousterhout, with pre-vote and check-quorum. It knows its peers only as actor references, and nothing of circuits.
/// </summary>
/// <remarks>
/// This is no Raft for production. It keeps its term, vote and log in memory, so a stopped member must never return.
/// It has no snapshots or membership changes, and does not recognize a repeated write.
/// </remarks>
public sealed class Raft : ReceiveActor, IWithTimers
{
    private const int HeartbeatsPerTimeout = 10;

    private readonly TimeSpan _electionTimeout;
    private readonly Random _random;
    private readonly RaftLog _log = new();
    private IActorRef[] _peers = [];

    // The state of the current term.
    private readonly HashSet<IActorRef> _preVoters = [];
    private readonly HashSet<IActorRef> _voters = [];
    private readonly Dictionary<IActorRef, Follower> _followers = [];
    private readonly Queue<(IActorRef Client, Committed Reply)> _pendingWrites = [];
    private long _term;
    private IActorRef? _votedFor;
    private IActorRef? _leader; // Null again when the leader has fallen silent.
    private (IActorRef Sender, RequestPreVote Request)? _refusedPreVote;

    /// <summary>Describes a member, which waits for <see cref="Start"/>.</summary>
    /// <param name="electionTimeout">A follower waits for its leader at least this long, and at most twice.</param>
    /// <param name="random">Draws the timeouts.</param>
    public static Props Props(TimeSpan electionTimeout, Random random) =>
        Akka.Actor.Props.Create(() => new Raft(electionTimeout, random));

    public Raft(TimeSpan electionTimeout, Random random)
    {
        (_electionTimeout, _random) = (electionTimeout, random);
        Receive<Start>(OnStart);
        Receive<StandAfter>(OnStandAfter);
        Receive<LeaderSilent>(_ => ForgetLeader());
        Receive<ElectionDue>(_ => StartPreVote());
        Receive<RequestPreVote>(request => OnRequestPreVote(Sender, request));
        Receive<PreVoteGranted>(vote => CountPreVote(Sender, vote.Term));
        Receive<RequestVote>(OnRequestVote);
        Receive<VoteGranted>(vote => CountVote(Sender, vote.Term));
        Receive<HeartbeatDue>(_ => SendHeartbeats());
        Receive<Write>(OnWrite);
        Receive<Append>(OnAppend);
        Receive<AppendReply>(OnAppendReply);
        Receive<GetLog>(_ => Sender.Tell(_log.Contents));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool IsLeader => Self.Equals(_leader);

    private int Majority => (_peers.Length + 1) / 2 + 1;

    // Akka restarts an actor after an exception. With an empty log, it could elect a leader without committed writes.
    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    private void OnStart(Start start)
    {
        _peers = start.Peers;
        RestartElectionTimer();
    }

    // Terms and elections.

    private void RestartElectionTimer()
    {
        var timeout = _electionTimeout * (1 + _random.NextDouble());
        Timers.CancelAll();
        Timers.StartSingleTimer("silence", new LeaderSilent(), _electionTimeout);
        Timers.StartPeriodicTimer("election", new ElectionDue(), timeout, timeout);
        _preVoters.Clear();
        _refusedPreVote = null;
    }

    private void OnStandAfter(StandAfter stand)
    {
        if (stand.Term != _term || IsLeader)
            return;
        Timers.StartSingleTimer("early-election", new ElectionDue(), stand.Delay);
        if (stand.IgnoresLeader)
            Timers.StartSingleTimer("ignore-leader", new LeaderSilent(), _electionTimeout);
        ForgetLeader();
    }

    // Another follower may have missed the leader a moment sooner, and have asked already.
    private void ForgetLeader()
    {
        _leader = null;
        if (_refusedPreVote is { } refused)
            OnRequestPreVote(refused.Sender, refused.Request);
    }

    // Makes this node a follower if the term is new to it.
    private void AdvanceTerm(long term)
    {
        if (term <= _term)
            return;
        if (IsLeader)
            StepDown();
        (_term, _votedFor, _leader) = (term, null, null);
        Timers.Cancel("ignore-leader");
        _preVoters.Clear();
        _voters.Clear();
    }

    private void StepDown()
    {
        _leader = null;
        _followers.Clear();
        while (_pendingWrites.TryDequeue(out var write))
            write.Client.Tell(new NoLeader());
        RestartElectionTimer();
    }

    // Pre-vote: a member begins a new term only if a majority misses the leader too. So a member that was cut off or
    // paused cannot depose a leader that works.
    private void StartPreVote()
    {
        _preVoters.Clear();
        _preVoters.Add(Self);
        foreach (var peer in _peers)
            peer.Tell(new RequestPreVote(_term, _log.LastIndex, _log.LastTerm));
        CountPreVote(Self, _term);
    }

    private void OnRequestPreVote(IActorRef sender, RequestPreVote request)
    {
        AdvanceTerm(request.Term);
        _refusedPreVote = _leader is null ? null : (sender, request);
        if (request.Term < _term || _leader is not null || _log.IsNewerThan(request.LastIndex, request.LastTerm))
            return;
        Timers.Cancel("early-election"); // Two candidates could split the vote.
        sender.Tell(new PreVoteGranted(_term));
    }

    private void CountPreVote(IActorRef voter, long term)
    {
        if (term != _term || !_preVoters.Contains(Self))
            return;
        _preVoters.Add(voter);
        if (_preVoters.Count == Majority)
            StartElection();
    }

    private void StartElection()
    {
        AdvanceTerm(_term + 1);
        _votedFor = Self;
        RestartElectionTimer();
        Context.System.EventStream.Publish(new ElectionStarted(_term));
        foreach (var peer in _peers)
            peer.Tell(new RequestVote(_term, _log.LastIndex, _log.LastTerm));
        CountVote(Self, _term);
    }

    // One vote in each term allows only one leader. The check of the log ensures that it has all committed entries.
    private void OnRequestVote(RequestVote request)
    {
        AdvanceTerm(request.Term);
        if (request.Term < _term || _votedFor is not null || _log.IsNewerThan(request.LastIndex, request.LastTerm))
            return;
        _votedFor = Sender;
        RestartElectionTimer();
        Sender.Tell(new VoteGranted(_term));
    }

    private void CountVote(IActorRef voter, long term)
    {
        if (term != _term || !_voters.Add(voter) || _voters.Count != Majority)
            return;
        SetLeader(Self);
        foreach (var peer in _peers)
            _followers[peer] = new Follower(peer, _log, _term);
        _preVoters.Clear();
        Timers.CancelAll();
        Timers.StartPeriodicTimer("heartbeat", new HeartbeatDue(), _electionTimeout / HeartbeatsPerTimeout);
        AddEntry(value: null); // Committing this entry also commits those of earlier terms.
    }

    private void SetLeader(IActorRef leader)
    {
        if (_leader is null)
            Context.System.EventStream.Publish(new LeaderChanged(leader, _term));
        _leader = leader;
    }

    // Replication.

    private void OnWrite(Write write)
    {
        if (_leader is null)
            Sender.Tell(new NoLeader());
        else if (!IsLeader)
            _leader.Forward(write);
        else
        {
            AddEntry(write.Value);
            _pendingWrites.Enqueue((Sender, new Committed(_log.LastIndex, write.Value)));
            Commit(); // A group of one gets no replies.
        }
    }

    private void AddEntry(string? value)
    {
        _log.Add(new Entry(_term, value));
        foreach (var follower in _followers.Values)
            follower.SendEntries();
    }

    // Check-quorum: a leader that no longer hears a majority steps down, so that the followers which it still reaches
    // can vote for another.
    private void SendHeartbeats()
    {
        if (1 + _followers.Values.Count(follower => follower.MissedHeartbeats < HeartbeatsPerTimeout) < Majority)
            StepDown();
        foreach (var follower in _followers.Values)
            follower.SendHeartbeat();
    }

    private void OnAppend(Append append)
    {
        AdvanceTerm(append.Term);
        if (Timers.IsTimerActive("ignore-leader"))
            return;
        if (append.Term == _term)
        {
            SetLeader(Sender);
            RestartElectionTimer();
        }
        Sender.Tell(append.Term == _term && _log.TryAppend(append)
            ? new AppendReply(_term, IsAccepted: true, append.After + append.Entries.Length)
            : new AppendReply(_term, IsAccepted: false, _log.CommitIndex));
    }

    private void OnAppendReply(AppendReply reply)
    {
        AdvanceTerm(reply.Term);
        if (reply.Term < _term || !_followers.TryGetValue(Sender, out var follower))
            return;
        follower.OnReply(reply);
        Commit();
    }

    private void Commit()
    {
        var matches = _followers.Values.Select(follower => follower.MatchIndex).Append(_log.LastIndex);
        var onMajority = matches.OrderDescending().ElementAt(Majority - 1);
        if (_log.TermAt(onMajority) == _term) // An entry of an earlier term can be replaced even on a majority.
            _log.Commit(onMajority);
        while (_pendingWrites.TryPeek(out var write) && write.Reply.Index <= _log.CommitIndex)
            _pendingWrites.Dequeue().Client.Tell(write.Reply);
    }

    private sealed record LeaderSilent : INoSerializationVerificationNeeded;

    private sealed record ElectionDue : INoSerializationVerificationNeeded;

    private sealed record HeartbeatDue : INoSerializationVerificationNeeded;
}
