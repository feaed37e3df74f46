using System.Collections.Immutable;
using Akka.Actor;

namespace CretoAkka.Tests.References;

/// <summary>
/// A small election and log replication in plain Akka style. It knows its peers only as actor references, and nothing
/// of circuits.
/// </summary>
internal sealed class Raft : ReceiveActor
{
    private readonly HashSet<IActorRef> _votes = [];
    private readonly Dictionary<IActorRef, int> _matched = [];
    private readonly Dictionary<int, IActorRef> _clients = [];
    private readonly List<Command> _log = [];
    private IActorRef? _leader;
    private IActorRef? _campaigner;
    private long _term;

    public Raft()
    {
        Receive<Peers>(m =>
        {
            m.All.ForEach(peer => _matched[peer] = 0);
            Sender.Tell(m);
        });
        Receive<Campaign>(_ => StartElection());
        Receive<RequestVote>(m => m.Term > _term, m =>
        {
            _term = m.Term;
            Sender.Tell(new Vote(m.Term));
        });
        Receive<Vote>(m => m.Term == _term && _matched.ContainsKey(Sender), _ => CountVote());
        Receive<Submit>(_ => !Self.Equals(_leader), m => _leader.Forward(m));
        Receive<Submit>(m => Replicate(m.Command));
        Receive<Append>(m => m.Term >= _term && m.After == _log.Count, m =>
        {
            _leader = Sender;
            _log.AddRange(m.Entries);
            Sender.Tell(new Appended(m.Term, _log.Count));
        });
        Receive<Appended>(m => _matched.ContainsKey(Sender), Commit);
        Receive<Read>(_ => Sender.Tell(new Log([.. _log])));
    }

    private bool IsMajority(int peers) => peers + 1 > (_matched.Count + 1) / 2;

    private void StartElection()
    {
        (_campaigner, _term) = (Sender, _term + 1);
        _votes.Clear();
        foreach (var peer in _matched.Keys)
            peer.Tell(new RequestVote(_term));
    }

    private void CountVote()
    {
        if (!_votes.Add(Sender) || !IsMajority(_votes.Count) || Self.Equals(_leader))
            return;
        _leader = Self;
        _campaigner.Tell(new Elected(_term));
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
