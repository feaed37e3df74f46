using System.Collections.Concurrent;

namespace CretoAkka.Sessions;

/// <summary>The receive state of one peer's sessions. Use the state only under its <see cref="Lock"/>.</summary>
/// <remarks>
/// The lock is needed when a peer is removed and added again: the old circuit actor may still be running when the new
/// actor starts, and both share this state.
/// </remarks>
internal sealed class InboundState(InboundHandshake? handshake)
{
    /// <summary>The most sessions of other processes that are kept beside the active one.</summary>
    public const int MaxDisplaced = 7;

    private const int MaxPast = 16;

    // The nonces of ended sessions. They are remembered so that a delayed hello cannot restart an old session.
    private readonly Queue<ulong> _past = [];

    // Oldest first, at most one for each process.
    private readonly List<(ulong Nonce, long Process, Inbox Inbox)> _displaced = [];
    private ulong _active;
    private long _process;
    private long _lastConfirmed = -1;
    private (ulong Nonce, long Incarnation)? _proposed;

    public Lock Lock { get; } = new();

    /// <summary>The handshake that authenticates the peer's sessions. Null if this node has no authenticator.</summary>
    public InboundHandshake? Handshake => handshake;

    /// <summary>The inbox of the active session. Null before the first frame.</summary>
    public Inbox? Inbox { get; private set; }

    /// <summary>The state that has taken over the last session. Null if none has.</summary>
    public InboundState? Heir { get; private set; }

    public bool IsActive(ulong nonce) => Inbox is not null && nonce == _active;

    public bool IsPast(ulong nonce) => _past.Contains(nonce) && !IsActive(nonce);

    /// <summary>Returns the inbox of a session if that session is displaced.</summary>
    public Inbox? Displaced(ulong nonce) => _displaced.Find(session => session.Nonce == nonce).Inbox;

    /// <summary>Makes a displaced session of a peer with keys the active one again.</summary>
    public void Resume(ulong nonce)
    {
        handshake!.Resume(nonce);
        Activate(nonce, TakeDisplaced(nonce)!);
    }

    /// <summary>Returns whether a session is active or proposed.</summary>
    public bool Knows(ulong nonce) => IsActive(nonce) || nonce == _proposed?.Nonce;

    /// <summary>
    /// Records the session of a hello as proposed. The active session continues until a frame of the proposed session
    /// arrives, because the hello may be an old, delayed message. If such a hello ended the active session, the peer
    /// would begin a new session and resend messages that have already arrived.
    /// </summary>
    public void Propose(ulong nonce, long incarnation)
    {
        if (!IsActive(nonce))
            _proposed = (nonce, incarnation);
    }

    /// <summary>Takes the lock, and gives up the inbox of a session if this state has it.</summary>
    public Inbox? Surrender(ulong nonce, InboundState heir)
    {
        lock (Lock)
        {
            if (TakeDisplaced(nonce) is { } displaced)
                return displaced;
            if (!IsActive(nonce) || heir == this)
                return null;
            (var inbox, Inbox, Heir) = (Inbox, null, heir);
            return inbox;
        }
    }

    public void Activate(ulong nonce, Inbox inbox)
    {
        if (_proposed is { } proposed && proposed.Nonce == nonce)
            inbox.SenderIncarnation = proposed.Incarnation;
        var process = handshake?.Incarnation ?? inbox.SenderIncarnation;
        Inbox?.OnDisplaced();
        if (Inbox is not null)
            _displaced.Add((_active, _process, Inbox));
        foreach (var outdated in _displaced.FindAll(session => session.Process == process))
            EndDisplaced(outdated.Nonce);
        if (_displaced.Count > MaxDisplaced)
            EndDisplaced(_displaced[0].Nonce);
        if (_proposed?.Nonce == nonce) // Otherwise a session has resumed, and must not keep a new one from opening.
            _proposed = null;
        (_active, _process, Inbox, Heir) = (nonce, process, inbox, null);
    }

    /// <summary>Records a confirmation, and returns whether it only repeats the last one. Thread-safe.</summary>
    public bool IsRepeated(long delivery) => Interlocked.Exchange(ref _lastConfirmed, delivery) == delivery;

    /// <summary>Takes the lock, and handles the confirmation that the target has processed a delivery.</summary>
    public void Confirm(long delivery, TimeSpan now)
    {
        // The session may go on under another name, whose circuit sends the acknowledgement. The chain has an end,
        // because a state that takes over a session has no heir.
        InboundState? heir;
        for (var state = this; state is not null; state = heir)
        {
            lock (state.Lock)
            {
                state.Inbox?.Confirm(delivery, now);
                foreach (var displaced in state._displaced)
                    displaced.Inbox.Confirm(delivery, now);
                heir = state.Heir;
            }
        }
    }

    /// <summary>Releases the memory that the sessions have reserved.</summary>
    public void Close()
    {
        Inbox?.Close();
        foreach (var displaced in _displaced)
            displaced.Inbox.Close();
    }

    private Inbox? TakeDisplaced(ulong nonce)
    {
        var inbox = Displaced(nonce);
        _displaced.RemoveAll(session => session.Nonce == nonce);
        return inbox;
    }

    private void EndDisplaced(ulong nonce)
    {
        if (_past.Count == MaxPast)
            _past.Dequeue();
        _past.Enqueue(nonce);
        TakeDisplaced(nonce)?.Close();
        handshake?.EndDisplaced(nonce);
    }
}

/// <summary>
/// Holds the <see cref="InboundState"/> of each peer. The state of a removed peer is retained, in case the peer comes
/// back. The peer then retransmits its unacknowledged messages, however long it was away, and this node needs the state
/// to recognize those that it has already delivered. Thread-safe.
/// </summary>
/// <param name="maxRetired">
/// The maximum number of removed peers whose state is kept. Beyond that, the oldest state is discarded.
/// </param>
internal sealed class InboundStates(int maxRetired)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<PeerId, Entry> _entries = [];
    private readonly LinkedList<PeerId> _retired = [];

    /// <summary>
    /// Returns the state of a peer. A retained state is replaced with a new state if the peer's key has changed in the
    /// meantime.
    /// </summary>
    public InboundState Acquire(PeerId peer, NodeContext node)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(peer, out var entry))
                _entries[peer] = entry = new() { State = Create(peer, node) };
            else if (!IsStillValid(entry.State))
                entry.State = Create(peer, node);
            if (entry.Retired is { } retired)
                _retired.Remove(retired);
            (entry.Users, entry.Retired) = (entry.Users + 1, null);
            return entry.State;
        }
    }

    /// <summary>Returns the state of a peer, also of a removed one. Null if there is none.</summary>
    /// <remarks>Takes no lock, because <see cref="WithSession"/> holds it while a message is deserialized.</remarks>
    public InboundState? Find(PeerId peer) => _entries.GetValueOrDefault(peer)?.State;

    /// <summary>
    /// Moves a session to a state if another peer's state has it, and then calls a function before the session can move
    /// again. The name under which this node knows a sender changes when the application adds or removes a peer at the
    /// sender's address. The session must go on, or the sender would resend messages that have already arrived.
    /// </summary>
    public T WithSession<T>(ulong nonce, InboundState state, Func<T> handle)
    {
        lock (_lock)
        {
            var inbox = _entries.Select(entry => entry.Value.State.Surrender(nonce, state))
                .FirstOrDefault(found => found is not null);
            lock (state.Lock)
            {
                if (inbox is not null)
                    state.Activate(nonce, inbox);
                return handle();
            }
        }
    }

    /// <summary>Records that a peer was removed.</summary>
    public void Release(PeerId peer)
    {
        lock (_lock)
        {
            var entry = _entries[peer];
            if (--entry.Users == 0)
                entry.Retired = _retired.AddLast(peer);
            while (_retired.Count > maxRetired && _retired.First!.Value is var oldest)
            {
                _retired.RemoveFirst();
                _entries.Remove(oldest, out var removed);
                removed!.State.Close();
            }
        }
    }

    private static InboundState Create(PeerId peer, NodeContext node) =>
        new(node.Authentication.Authenticator is { } by ? new InboundHandshake(by, peer, node) : null);

    private static bool IsStillValid(InboundState state)
    {
        lock (state.Lock)
        {
            if (state.Handshake?.IsStillValid() != false)
                return true;
            state.Close();
            return false;
        }
    }

    private sealed class Entry
    {
        public required InboundState State { get; set; }

        public int Users { get; set; }

        public LinkedListNode<PeerId>? Retired { get; set; }
    }
}
