using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using CretoAkka.Core;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Queues;
using CretoAkka.Payloads;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// The records of the <see cref="SessionTable"/> that belong to one name. It changes their states, and limits how many
/// are in each. Use it only under its <see cref="Lock"/>, unless a member is thread-safe.
/// </summary>
internal sealed class PeerSessions
{
    /// <summary>
    /// The most sessions that are kept beside the active one. Further ones are refused: if an older one had to end, its
    /// sender would repeat messages that have arrived.
    /// </summary>
    public const int MaxDisplaced = 255;

    private const int MaxEnded = 16;

    // A process may open many sessions at once. And the carrier of a detour sees signed hellos, and must not be able
    // to crowd out the real one by replaying them.
    private const int MaxProposals = 256;

    private readonly PeerId _peer;
    private readonly NodeContext _node;
    private readonly string? _provenName;
    private readonly ConcurrentDictionary<(string? ProvenName, ulong Nonce), SessionRecord> _index;

    // In the order in which they entered their states.
    private readonly List<SessionRecord> _records = [];

    // The session that was last active here. It may have moved to another name.
    private SessionRecord? _latest;
    private long _lastConfirmed = -1;

    public PeerSessions(
        PeerId peer, NodeContext node, ConcurrentDictionary<(string? ProvenName, ulong Nonce), SessionRecord> index)
    {
        (_peer, _node, _index) = (peer, node, index);
        Handshake = node.Authentication.Authenticator is { } by ? new(by, peer, node, this) : null;
        _provenName = Handshake is null ? null : peer.Value;
    }

    public Lock Lock { get; } = new();

    /// <summary>The handshake that authenticates the peer's sessions. Null if this node has no authenticator.</summary>
    public InboundHandshake? Handshake { get; }

    public SessionRecord? Active =>
        _latest is { State: SessionState.Active } latest && latest.Owner == this ? latest : null;

    /// <summary>The sessions in all states. No state may change while you enumerate them.</summary>
    public ReadOnlySpan<SessionRecord> All => CollectionsMarshal.AsSpan(_records);

    /// <summary>The link of the active session. Null before the first frame.</summary>
    public InboundLink<Payload, ReadMessage>? Link => Active?.Link;

    /// <summary>The number at which the deliveries of a new link begin.</summary>
    public long FirstDelivery { get; private set; } = 1;

    /// <summary>The number of sessions that have begun and not ended, when the active one last changed.</summary>
    public int Count { get; private set; }

    // After twice this time, a sender has given up the messages that it could repeat. Its own limit may be the default.
    private TimeSpan QueueTime => Times.Max(_node.Settings.Fallback.MaxQueueTime, QueuePolicy.Default.MaxAge);

    public bool IsActive(ulong nonce) => Active?.Nonce == nonce;

    public bool Any(Predicate<SessionRecord> which) => _records.Exists(which);

    public bool HasEnded(ulong nonce) => _index.GetValueOrDefault((_provenName, nonce))?.State == SessionState.Ended;

    /// <summary>Returns a session that has not ended. Without keys, it may belong to another name.</summary>
    public SessionRecord? Find(ulong nonce) => IsActive(nonce) ? _latest
        : _index.TryGetValue((_provenName, nonce), out var session) && session.State != SessionState.Ended ? session
        : null;

    /// <summary>Adds the session of a hello, unless it is known or there are too many.</summary>
    public void Propose(ulong nonce, long process, AgreedKeys? proof = null, string alias = "")
    {
        var now = _node.Clock.Now;
        _records.FindAll(old => old.State == SessionState.Displaced && (now - old.Since) / 2 > QueueTime).ForEach(End);
        if (CountBegun() > MaxDisplaced)
        {
            _node.MessageLog.Sessions.TooManySessions(_peer, MaxDisplaced + 1);
            return;
        }
        var session = new SessionRecord(nonce, process, this) { Proof = proof, Alias = alias };
        if (!_index.TryAdd((_provenName, nonce), session))
            return;
        _records.Add(session);
        Forget(Oldest(SessionState.Proposed, keep: MaxProposals).Contains);
    }

    /// <summary>Makes a session the active one. A circuit has one session, so its earlier one ends.</summary>
    public void Activate(SessionRecord session)
    {
        if (Active == session)
            return;
        if (Active is { } previous)
        {
            FirstDelivery = previous.Link?.NextDelivery ?? FirstDelivery;
            previous.Link?.OnDisplaced();
            Enter(previous, SessionState.Displaced);
        }
        Enter(session, SessionState.Active);
        _latest = session;
        _records.FindAll(
            other => other.State == SessionState.Displaced && (other.HasCircuitOf(session) || other.Link is null))
            .ForEach(End);
        Count = CountBegun();
        Forget(Oldest(SessionState.Ended, keep: MaxEnded).Contains);
    }

    /// <summary>Ends sessions, and removes them from the table.</summary>
    public void Forget(Predicate<SessionRecord> which)
    {
        foreach (var session in _records.FindAll(which))
        {
            End(session);
            _records.Remove(session);
            _index.TryRemove((_provenName, session.Nonce), out _);
        }
    }

    /// <summary>Records a confirmation, and returns whether it only repeats the last one. Thread-safe.</summary>
    public bool IsRepeated(long delivery) => Interlocked.Exchange(ref _lastConfirmed, delivery) == delivery;

    /// <summary>Handles the confirmation that the target has processed a delivery. Thread-safe.</summary>
    public void Confirm(long delivery, TimeSpan now)
    {
        SessionRecord? moved;
        lock (Lock)
        {
            foreach (var session in _records)
                session.Link?.Confirm(delivery, now);
            moved = _latest?.Owner == this ? null : _latest;
        }
        while (moved?.Owner is { } owner)
        {
            lock (owner.Lock)
            {
                if (moved.Owner != owner)
                    continue; // It has moved again.
                moved.Link?.Confirm(delivery, now);
                return;
            }
        }
    }

    private int CountBegun() =>
        _records.Count(session => session.State is SessionState.Active or SessionState.Displaced);

    private List<SessionRecord> Oldest(SessionState state, int keep) =>
        [.. _records.Where(session => session.State == state).SkipLast(keep)];

    private void Enter(SessionRecord session, SessionState state)
    {
        session.Owner._records.Remove(session);
        _records.Add(session);
        session.Owner = this;
        session.State = state;
        session.Since = _node.Clock.Now;
    }

    private void End(SessionRecord session)
    {
        Enter(session, SessionState.Ended);
        session.Link?.Close();
        session.Link = null;
        session.Proof = null;
    }
}
