using System.Collections.Immutable;
using Akka.Actor;

namespace CretoAkka.Tests.References;

/// <summary>
/// A small election and log replication in plain Akka style. It knows its peers only as actor references, and nothing
/// of circuits.
/// </summary>
internal sealed class Raft : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);

    private readonly Random? _timeouts;
    private readonly HashSet<IActorRef> _votes = [];
    private readonly Dictionary<IActorRef, int> _matched = [];
    private readonly Dictionary<int, IActorRef> _clients = [];
    private readonly List<Command> _log = [];
    private IActorRef? _leader;
    private IActorRef? _campaigner;
    private long _term;

    /// <summary>Creates a node. With a random source, it sends heartbeats, and campaigns after 1 to 2 s without one.</summary>
    public Raft(Random? timeouts)
    {
        _timeouts = timeouts;
        Receive<Peers>(m =>
        {
            m.All.ForEach(peer => _matched[peer] = 0);
            Sender.Tell(m);
            AwaitLeader();
        });
        Receive<Campaign>(_ => StartElection());
        Receive<Heartbeat>(_ => SendHeartbeats());
        Receive<RequestVote>(m => m.Term > _term, m =>
        {
            (_term, _leader) = (m.Term, null);
            AwaitLeader();
            Sender.Tell(new Vote(m.Term));
        });
        Receive<Vote>(m => m.Term == _term && _matched.ContainsKey(Sender), _ => CountVote());
        Receive<Submit>(_ => !Self.Equals(_leader), m => _leader.Forward(m));
        Receive<Submit>(m => Replicate(m.Command));
        Receive<Append>(m => m.Term >= _term && m.After == _log.Count, m =>
        {
            (_term, _leader) = (m.Term, Sender);
            AwaitLeader();
            _log.AddRange(m.Entries);
            Sender.Tell(new Appended(m.Term, _log.Count));
        });
        Receive<Appended>(m => _matched.ContainsKey(Sender), Commit);
        Receive<Read>(_ => Sender.Tell(new Log([.. _log])));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    // A node has one timer: for its next campaign, or as the leader for its heartbeats.
    private void AwaitLeader()
    {
        if (_timeouts is not null)
            Timers.StartSingleTimer(nameof(Timers), new Campaign(), TimeSpan.FromSeconds(1 + _timeouts.NextDouble()));
    }

    private void SendHeartbeats()
    {
        foreach (var peer in _matched.Keys)
            peer.Tell(new Append(_term, _log.Count, []));
    }

    private bool IsMajority(int peers) => peers + 1 > (_matched.Count + 1) / 2;

    private void StartElection()
    {
        (_campaigner, _term, _leader) = (Sender, _term + 1, null);
        Context.System.EventStream.Publish(new Campaigned(_term));
        AwaitLeader();
        _votes.Clear();
        foreach (var peer in _matched.Keys)
            peer.Tell(new RequestVote(_term));
    }

    private void CountVote()
    {
        if (!_votes.Add(Sender) || !IsMajority(_votes.Count) || Self.Equals(_leader))
            return;
        _leader = Self;
        if (_timeouts is null)
            _campaigner.Tell(new Elected(_term));
        else
            Timers.StartPeriodicTimer(nameof(Timers), new Heartbeat(), TimeSpan.Zero, HeartbeatInterval);
    }

    private void Replicate(Command command)
    {
        foreach (var peer in _matched.Keys)
            peer.Tell(new Append(_term, _log.Count, [command]));
        _log.Add(command);
        _clients[_log.Count] = Sender;
    }

    private void Commit(Appended appended)
    {
        _matched[Sender] = appended.Length;
        if (IsMajority(_matched.Values.Count(length => length >= appended.Length)) && _clients.Remove(appended.Length, out var client))
            client.Tell(new Committed(appended.Length));
    }

    internal sealed record Peers(ImmutableList<IActorRef> All) : INoSerializationVerificationNeeded;

    internal sealed record Campaign;

    internal sealed record Campaigned(long Term);

    internal sealed record Heartbeat;

    internal abstract record Message(long Term);

    internal sealed record RequestVote(long Term) : Message(Term);

    internal sealed record Vote(long Term) : Message(Term);

    internal sealed record Elected(long Term) : Message(Term);

    internal sealed record Append(long Term, int After, Command[] Entries) : Message(Term);

    internal sealed record Appended(long Term, int Length) : Message(Term);

    internal abstract record Command;

    internal sealed record Put(string Key, string Value) : Command;

    internal sealed record Delete(string Key) : Command;

    internal sealed record Submit(Command Command);

    internal sealed record Committed(int Index);

    internal sealed record Read;

    internal sealed record Log(Command[] Entries);
}
