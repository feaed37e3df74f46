using Akka.Actor;
using static ActorRaft.RaftProtocol;

namespace ActorRaft;

/// <summary>Sends a leader's log to one follower, with a bound on the entries in flight.</summary>
internal sealed class Follower(IActorRef peer, RaftLog log, long term)
{
    // Without this bound, a burst or a hung follower would fill the network with entries.
    private const int MaxBatchesInFlight = 32;

    private readonly Queue<int> _inFlight = []; // The last index of each batch that the follower has not confirmed.
    private int _sentIndex = log.LastIndex;
    private bool _isProbing;

    /// <summary>The follower has confirmed the entries up to this index.</summary>
    public int MatchIndex { get; private set; }

    /// <summary>The number of heartbeats since the follower's last reply.</summary>
    public int MissedHeartbeats { get; private set; }

    /// <summary>Does not wait for replies. If a message is lost, the follower rejects the next one.</summary>
    public void SendEntries()
    {
        while (!_isProbing && _sentIndex < log.LastIndex && _inFlight.Count < MaxBatchesInFlight)
        {
            Send(log.BatchAfter(_sentIndex));
            _inFlight.Enqueue(_sentIndex);
        }
    }

    public void SendHeartbeat()
    {
        MissedHeartbeats++;
        Send([]);
    }

    // The follower rejects every batch behind a lost one. The leader goes back only once, and sends no more entries
    // until the follower has accepted a heartbeat.
    public void OnReply(AppendReply reply)
    {
        MissedHeartbeats = 0;
        MatchIndex = Math.Max(MatchIndex, reply.MatchIndex);
        if (!reply.IsAccepted && !_isProbing)
        {
            _sentIndex = MatchIndex;
            _inFlight.Clear();
            Send([]);
        }
        _isProbing = !reply.IsAccepted;
        while (_inFlight.TryPeek(out var last) && last <= MatchIndex)
            _inFlight.Dequeue();
        SendEntries();
    }

    private void Send(Entry[] entries)
    {
        peer.Tell(new Append(term, _sentIndex, log.TermAt(_sentIndex), entries, log.CommitIndex));
        _sentIndex += entries.Length;
    }
}
