namespace CretoAkka.Sessions;

/// <summary>
/// What this node has received in the sessions of one peer. Use it only under its <see cref="Lock"/>.
/// </summary>
/// <remarks>The actor of a removed peer may still be working when the actor of the same peer's return starts.</remarks>
internal sealed class InboundState(InboundHandshake? handshake)
{
    private const int MaxPast = 16;

    // The nonces of earlier sessions. A delayed hello of one of them must not begin it again.
    private readonly Queue<ulong> _past = [];
    private ulong _active;
    private ulong? _proposed;

    public Lock Lock { get; } = new();

    /// <summary>Null if this node has no authenticator.</summary>
    public InboundHandshake? Handshake => handshake;

    /// <summary>The messages of the active session; null before the first frame.</summary>
    public Inbox? Inbox { get; private set; }

    public bool IsActive(ulong nonce) => Inbox is not null && nonce == _active;

    public bool IsPast(ulong nonce) => _past.Contains(nonce);

    /// <summary>Returns whether a session is active or proposed.</summary>
    public bool Knows(ulong nonce) => IsActive(nonce) || nonce == _proposed;

    /// <summary>
    /// Records a hello. It may be a delayed one, so only a frame ends the active session. Otherwise the peer would
    /// begin another, and send messages again that have arrived.
    /// </summary>
    public void Propose(ulong nonce)
    {
        if (!IsActive(nonce))
            _proposed = nonce;
    }

    public void Activate(ulong nonce, Inbox inbox)
    {
        if (Inbox is not null)
        {
            if (_past.Count == MaxPast)
                _past.Dequeue();
            _past.Enqueue(_active);
            Inbox.Close();
        }
        (_active, _proposed, Inbox) = (nonce, null, inbox);
    }
}

/// <summary>
/// The <see cref="InboundState"/> of each peer. It outlives the removal of its peer for a while. Otherwise a peer that
/// is added again would deliver a second time what it had received but not yet acknowledged. Thread-safe.
/// </summary>
/// <param name="retain">How long the state of a removed peer is kept.</param>
/// <param name="maxRetired">How many such states are kept. The oldest are removed first.</param>
internal sealed class InboundStates(TimeSpan retain, int maxRetired)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, Entry> _entries = [];
    private readonly LinkedList<(PeerId Peer, TimeSpan Until)> _retired = [];

    /// <summary>Returns the state of a peer. A kept session ends if the peer's key has changed meanwhile.</summary>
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

    /// <summary>Records that a peer was removed.</summary>
    public void Release(PeerId peer, TimeSpan now)
    {
        lock (_lock)
        {
            var entry = _entries[peer];
            if (--entry.Users == 0)
                entry.Retired = _retired.AddLast((peer, now + retain));
            while (_retired.First?.Value is var (oldest, until) && (until <= now || _retired.Count > maxRetired))
            {
                _retired.RemoveFirst();
                _entries.Remove(oldest, out var removed);
                removed!.State.Inbox?.Close();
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
            state.Inbox?.Close();
            return false;
        }
    }

    private sealed class Entry
    {
        public required InboundState State { get; set; }

        public int Users { get; set; }

        public LinkedListNode<(PeerId Peer, TimeSpan Until)>? Retired { get; set; }
    }
}
