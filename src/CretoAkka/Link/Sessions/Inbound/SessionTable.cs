using System.Collections.Concurrent;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Payloads;
using CretoAkka.References;

namespace CretoAkka.Sessions.Inbound;

/// <summary>The sessions that other nodes have opened to this one. Thread-safe.</summary>
/// <remarks>
/// Without keys, a session is found by its nonce alone. The name under which this node knows its sender changes when
/// the application adds or removes a peer, and the session must go on, or its messages would arrive twice. With keys,
/// the proven name is part of the index, because a carrier can read the nonce of another node.
/// </remarks>
/// <param name="maxRemoved">
/// How many removed peers keep their sessions. A peer that comes back sends its unacknowledged messages again, however
/// long it was away.
/// </param>
internal sealed class SessionTable(int maxRemoved)
{
    // Taken before the lock of any name. Only its holder may take the locks of two names.
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<(string? ProvenName, ulong Nonce), SessionRecord> _index = [];
    private readonly ConcurrentDictionary<PeerId, Name> _names = [];
    private readonly LinkedList<PeerId> _removed = [];

    /// <summary>Returns the sessions of a peer. They carry nothing if its key has changed in the meantime.</summary>
    public PeerSessions Acquire(PeerId peer, NodeContext node)
    {
        lock (_lock)
        {
            var name = _names.GetOrAdd(peer, id => new(new(id, node, _index)));
            if (name.Removed is { } removed)
                _removed.Remove(removed);
            name.Removed = null;
            name.Circuits++;
            lock (name.Sessions.Lock)
                name.Sessions.Handshake?.Revalidate();
            return name.Sessions;
        }
    }

    /// <summary>Returns the sessions of a peer, also of a removed one. Null if it never had any.</summary>
    public PeerSessions? Find(PeerId peer) => _names.GetValueOrDefault(peer)?.Sessions;

    /// <summary>Makes a session the active one of another name. The caller must hold no lock.</summary>
    public void Move(SessionRecord session, PeerSessions to)
    {
        lock (_lock)
        lock (session.Owner.Lock)
        lock (to.Lock)
        {
            if (session.State != SessionState.Ended)
                to.Activate(session);
        }
    }

    /// <summary>Records that a peer was removed.</summary>
    public void Release(PeerId peer)
    {
        lock (_lock)
        {
            var name = _names[peer];
            if (--name.Circuits == 0)
                name.Removed = _removed.AddLast(peer);
            while (_removed.Count > maxRemoved && _names.Remove(_removed.First!.Value, out var oldest))
            {
                _removed.RemoveFirst();
                lock (oldest.Sessions.Lock)
                    oldest.Sessions.Forget(static _ => true);
            }
        }
    }

    private sealed class Name(PeerSessions sessions)
    {
        public PeerSessions Sessions => sessions;

        // The circuit of a removed peer may still be running when the peer is added again.
        public int Circuits { get; set; }

        public LinkedListNode<PeerId>? Removed { get; set; }
    }
}

/// <summary>One inbound session. Change it only under the lock of its <see cref="Owner"/>.</summary>
internal sealed class SessionRecord(ulong nonce, long process, PeerSessions owner)
{
    private long _lastReport;

    public ulong Nonce => nonce;

    /// <summary>The incarnation of the sender, as its hello said.</summary>
    public long Process => process;

    /// <summary>The name under which the session's frames come.</summary>
    public PeerSessions Owner { get; set; } = owner;

    public SessionState State { get; set; }

    /// <summary>When the session entered its <see cref="State"/>.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>
    /// The name under which the sender has added this node, if that is not its own name. Empty with keys.
    /// </summary>
    public string Alias { get; init; } = "";

    /// <summary>The actor that the latest frame was for. Null with keys.</summary>
    public string? Target { get; set; }

    public AckRecipients Recipients { get; } = new();

    /// <summary>The keys. Null if this node has no authenticator, or the session has ended.</summary>
    public AgreedKeys? Proof { get; set; }

    /// <summary>What the senders of its messages know of it. Null before the first frame.</summary>
    public SenderSession? Senders { get; set; }

    /// <summary>Null before the first frame, and after the end.</summary>
    public InboundLink<Payload, ReadMessage>? Link { get; set; }

    /// <summary>The highest marker of an authenticated frame, by which replays are recognized.</summary>
    public long HighestMarker { get; set; }

    /// <summary>Returns whether two sessions come from one circuit. A process may have several to this node.</summary>
    public bool HasCircuitOf(SessionRecord other) =>
        (Process, Alias, Target) == (other.Process, other.Alias, other.Target);

    /// <summary>Returns whether a report is well-formed, and newer than all that this session has accepted.</summary>
    public bool TryAccept(SessionProtocol.PrimaryReport report)
    {
        if (report.Number <= _lastReport
            || report.Primary.Length > PeerId.MaxLength
            || report.Failing.Length > SessionProtocol.PrimaryReport.MaxFailing)
            return false;
        _lastReport = report.Number;
        return true;
    }
}

/// <summary>The states of an inbound session.</summary>
internal enum SessionState
{
    /// <summary>Only its hello has come. That may be delayed or replayed, so it ends no other session.</summary>
    Proposed,

    /// <summary>The latest frame under its name belongs to it.</summary>
    Active,

    /// <summary>Another session of the same name has sent since. This one may still go on.</summary>
    Displaced,

    /// <summary>It is remembered only so that a delayed hello cannot start it again.</summary>
    Ended,
}
